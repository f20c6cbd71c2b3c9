"""The contest, its state, and what it offers: verdicts, languages and problems."""

import shlex
from dataclasses import replace
from datetime import datetime
from functools import lru_cache
from urllib.parse import quote

from django.conf import settings

from contests import publishing
from contests.features.contest_api.formats import SIMPLIFIED, VERDICTS, Document, abstime, color_name, max_score_of, reltime, without_nulls
from contests.features.contest_api.setup import ProblemEntry
from contests.features.contest_api.view import View
from contests.models import Activity, ContestSubmission, Publication, countdown_pause_of
from contests.models.external_ids import MAIN_GROUP_ID, VALID_ID
from contests.problems.offered import ANSWERS, offered
from contests.scoreboard.board import balloon, board_of
from contests.standings.compute import NO_TIME, Rules, Scoring
from contests.visibility.access import EVERYTHING, clock_start, is_frozen
from runners.agent.rules.language_table import find_language
from runners.agent.rules.languages import Language, memory_sizes

OTHER_LANGUAGE = "other"


def contest(view: View) -> Document:
    return contest_document(view.contest, view.setup.rules, has_guests=view.has_guests)


def contest_document(row: Activity, rules: Rules, *, has_guests: bool) -> Document:
    start, pause, is_pass_fail = clock_start(row), countdown_pause_of(row), rules.scoring is Scoring.ICPC
    duration = max(rules.played(rules.duration or NO_TIME), NO_TIME)
    freeze = min(max(duration - rules.played(row.freeze_at - start), NO_TIME), duration) if row.freeze_at else None
    return without_nulls(
        id=row.slug,
        name=row.title,
        formal_name=row.title,
        countdown_pause_time=reltime(pause.remaining) if pause and pause.remaining is not None else None,
        duration=reltime(duration),
        scoreboard_freeze_duration=None if freeze is None else reltime(freeze),
        scoreboard_thaw_time=abstime(row.thaw_at) if row.freeze_at and not pause else None,
        scoreboard_type="pass-fail" if is_pass_fail else "score",
        penalty_time=reltime(rules.penalty) if is_pass_fail else None,
        main_scoreboard_group_id=MAIN_GROUP_ID if has_guests else None,
    ) | {"start_time": None if pause else abstime(start)}


def passed_moments(view: View) -> dict[str, datetime | None]:
    """Return the scheduled moments that have come. The contest ends when the last team's extra time does."""
    row, times = view.contest, view.setup.timetable
    end = row.closes_at and max([row.closes_at, *filter(None, (times.whole(part).end for part in times.parts))])
    thaw = row.freeze_at and row.thaw_at and max(row.freeze_at, row.thaw_at)
    if thaw and is_frozen(row, at=thaw, timetable=times):
        thaw = end
    moments = {"started": view.setup.start, "frozen": row.freeze_at, "ended": end, "thawed": thaw}
    return {name: moment if moment and moment <= view.now else None for name, moment in moments.items()}


def state(view: View) -> Document:
    moments = passed_moments(view)
    finalized = _finalized(view, moments["ended"])
    last = finalized and (moments["thawed"] if moments["frozen"] else finalized)
    if not view.access.scoreboard:
        # The jury can still show a hidden scoreboard, and the feed must then send it.
        last = None
    moments |= {"finalized": finalized, "end_of_updates": max(last, finalized) if last and finalized else None}
    return {name: abstime(moment) for name, moment in moments.items()}


def _finalized(view: View, ended: datetime | None) -> datetime | None:
    published = publishing.newest(view.contest) if ended else None
    if ended is None or published is None or published.despite:
        return None
    return max(published.at, ended) if _still_counts(published, board_of(view.contest, EVERYTHING, now=view.now).facts) else None


@lru_cache(maxsize=16)
def _still_counts(published: Publication, facts: str) -> bool:
    """`confirmed` also says no while another reader is comparing. A feed would store that, and take back the final state."""
    return bool(publishing.confirmed(published.activity, facts=facts)) or not publishing.superseded(published)


def judgement_types(view: View) -> list[Document]:
    return [
        without_nulls(
            id=code,
            name=str(verdict),
            solved=code == "AC",
            penalty=(code != "AC" and verdict not in view.setup.rules.free_verdicts) if view.setup.is_pass_fail else None,
            simplified_judgement_type_id=SIMPLIFIED.get(code, code),
        )
        for code, verdict in VERDICTS.items()
    ]


def language_id(name: str) -> str:
    """Return the language of a submission. Teams can put any word there, which must not reach other teams."""
    language = ANSWERS if name == ANSWERS.id else find_language(name)
    return language.id if language and VALID_ID.fullmatch(language.id) else OTHER_LANGUAGE


def languages(view: View) -> list[Document]:
    """Return the languages that teams can choose, then any other that a submission has."""
    used = ContestSubmission.objects.filter(lane__in=view.problems).exclude(team=None).values_list("language", flat=True).distinct()
    ids = [language.id for language in offered(view.contest)]
    if any(problem.limits.wants_answers for problem in view.problems.values()):
        # If the first submission added it, readers would learn of one that they may not see.
        ids.append(ANSWERS.id)
    ids += sorted(map(language_id, used))
    return [_language(code) for code in dict.fromkeys(ids) if VALID_ID.fullmatch(code)]


def _language(code: str) -> Document:
    known = find_language(code)
    # DOMjudge's submit client refuses the whole list if one language has no extension.
    extensions = [ending.removeprefix(".") for ending in known.extensions] if known else [code]
    commands = {"compiler": _command(known, known.compile), "runner": _command(known, known.run)} if known else {}
    return {"id": code, "name": (known and known.title) or code, "entry_point_required": False, "extensions": extensions, **commands}


def _command(language: Language, words: tuple[str, ...]) -> Document:
    """The standard's `{files}` stands for the sources. What depends on the problem or the program keeps its own placeholder."""
    values = {name: f"{{{name}}}" for name in ("main", *memory_sizes(0))} | {"source": "{files}", "program": language.keep or "{files}"}
    command, *arguments = (word.format(**values) for word in words)
    return {"command": command, "args": " ".join(shlex.quote(word) if " " in word else word for word in arguments)}


def problems(view: View) -> list[Document]:
    return [_problem(view, problem) for problem in view.problems.values()]


def _problem(view: View, problem: ProblemEntry) -> Document:
    task, limits, rgb = problem.task, problem.limits, balloon(problem.task, problem.ordinal).color
    attachments = [
        view.file(f"problems/{problem.id}/attachments/{quote(file.name)}", file.name.replace("/", "_"), "application/octet-stream")
        for file in problem.statement.attachments
    ]
    code_bytes = min(filter(None, (settings.LIMITS.submission_bytes, problem.statement.code_bytes)))
    if limits.wants_answers:
        # No program runs, but the standard requires both limits.
        limits = replace(limits, time_ms=0, memory_bytes=0)
    return without_nulls(
        id=problem.id,
        label=task.slug,
        name=task.problem.title,
        ordinal=problem.ordinal,
        rgb=rgb,
        color=color_name(rgb),
        time_limit=limits.time_ms and limits.time_ms / 1000,
        memory_limit=limits.memory_bytes and limits.memory_bytes >> 20,
        code_limit=code_bytes >> 10,
        test_data_count=problem.tests,
        max_score=max_score_of(view.shown_worth[task.lane_id], view.setup.rules.scoring),
        statement=[view.file(f"problems/{problem.id}/{name}", name, "application/pdf") for name in problem.pdfs] or None,
        attachments=attachments or None,
    )
