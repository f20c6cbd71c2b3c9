"""Submissions with their judgements and runs. Their ids are `<number>`, `<number>-<attempt>` and `<number>-<attempt>-<test>`."""

from collections.abc import Iterator, Sequence
from datetime import datetime
from itertools import batched

from django.db.models import QuerySet

from contests.features.contest_api.documents.contest import language_id
from contests.features.contest_api.formats import SIMPLIFIED, Document, abstime, judgement_type, reltime, score_of, without_nulls
from contests.features.contest_api.view import Item, View
from contests.models import ContestSubmission, SubmissionKind
from contests.standings import compute
from contests.standings.points import Judged, Problem
from contests.submissions.attempts import Attempt, attempts_of
from contests.submissions.simplified import team_verdict
from runners.agent.rules.verdicts import SKIPPED

TYPES = ("submissions", "judgements", "runs")
BATCH = 200
MAX_ORDINAL = 10**9
MAX_MILLISECONDS = 10**12


def submissions_in(view: View) -> QuerySet[ContestSubmission]:
    return ContestSubmission.objects.filter(lane__in=view.problems).existing().order_by("number")


def submission_items(view: View, numbers: Sequence[int]) -> Iterator[tuple[int, list[Item]]]:
    """Yield the number of each of these submissions that a team has sent, with all objects about it."""
    for batch in batched(numbers, BATCH, strict=False):
        found = submissions_in(view).filter(number__in=batch).select_related("manual_verdict").defer("subtasks")
        rows = [row for row in found if row.team_id in view.setup.team_ids]
        attempts = attempts_of(rows, view.secrecy)
        for row in rows:
            yield row.number, _items(view, row, attempts[row.id])


def _items(view: View, row: ContestSubmission, attempts: list[Attempt]) -> list[Item]:
    """A submission that does not count is left out. If it came too late, its own team sees that it arrived, and how practice went."""
    timed, own = _timed(view, row), Item("submissions", submission(view, row))
    results = list(_results(view, row, attempts, view.worth[row.lane_id]))
    counts = row.kind == SubmissionKind.COUNTING and view.setup.rules.is_in_time(timed)
    if view.audience.is_jury:
        return [own, *results] if counts else []
    private = [Item(item.type, item.data, row.team_id, is_private=True) for item in (own, *results)]
    if not counts:
        if row.kind == SubmissionKind.PRACTICE:
            return private
        return private[:1] if row.late else []
    if not view.access.scoreboard:
        return private
    # The schema requires `files`.
    shared = [Item("submissions", own.data | {"files": []}, row.team_id)]
    if view.hidden_from is None or view.setup.start + timed.at < view.hidden_from:
        shared += [Item(item.type, item.data, row.team_id) for item in results]
    return [*private, *shared]


def _timed(view: View, row: ContestSubmission) -> compute.Submission:
    team, problem, at = str(row.team_id), str(row.lane_id), row.created_at - view.setup.start
    if row.late and row.kind == SubmissionKind.COUNTING:
        at = view.setup.rules.late_at(team, problem, at)
    return compute.Submission(team, problem, at)


def submission(view: View, row: ContestSubmission) -> Document:
    """Return a submission as its team and the jury see it. Its times are those that the ranking uses."""
    assert row.team_id is not None
    timed = _timed(view, row)
    return {
        "id": str(row.number),
        "language_id": language_id(row.language),
        "problem_id": view.problems[row.lane_id].id,
        "team_id": view.setup.team_ids[row.team_id],
        "time": abstime(view.setup.start + timed.at),
        "contest_time": reltime(view.setup.rules.played_by(timed)),
        "entry_point": None,
        "files": [view.file(f"submissions/{row.number}/files", "files.zip", "application/zip")],
    }


def _results(view: View, row: ContestSubmission, attempts: list[Attempt], problem: Problem) -> Iterator[Item]:
    for attempt in attempts:
        code = f"{row.number}-{attempt.name}"
        is_current = attempt.by_hand if row.by_hand else attempt.job == row.job_id
        begun = {"id": code, "submission_id": str(row.number), "current": is_current}
        yield Item("judgements", begun | _times(view, "start_", attempt.started_at) | _outcome(view, row, attempt, problem))
        yield from _runs(view, code, attempt)


def _outcome(view: View, row: ContestSubmission, attempt: Attempt, problem: Problem) -> Document:
    if attempt.ended_at is None:
        return {}
    code = _type(view, attempt.verdict)
    result = row.judged
    if not attempt.by_hand:
        result = problem.reported(Judged(attempt.verdict, attempt.score, attempt.max_score, version=str(attempt.version)), attempt.ended_at)
    points = problem.points_of(result)
    lateness = row.lateness(view.setup.rules, view.setup.start)
    return without_nulls(
        judgement_type_id=code,
        simplified_judgement_type_id=SIMPLIFIED.get(code, code),
        score=score_of(problem, view.setup.rules.scoring, verdict=attempt.verdict, points=points or 0, lateness=lateness),
        max_run_time=_seconds(attempt.slowest_ms) if view.feedback.tests else None,
        **_times(view, "end_", attempt.ended_at),
    )


def _type(view: View, verdict: str) -> str:
    return judgement_type(verdict if view.audience.is_jury else team_verdict(view.contest, verdict))


def _runs(view: View, judgement: str, attempt: Attempt) -> Iterator[Item]:
    tests = {test.no: test for test in attempt.tests if test.status != SKIPPED and 0 <= test.no < MAX_ORDINAL}
    for ordinal, test in sorted(tests.items()):
        outcome = without_nulls(judgement_type_id=_type(view, test.status), run_time=_seconds(test.time_ms))
        times = _times(view, "", attempt.test_times.get(ordinal) or attempt.ended_at or attempt.started_at)
        yield Item("runs", {"id": f"{judgement}-{ordinal}", "ordinal": ordinal, "judgement_id": judgement, **times, **outcome})


def _times(view: View, prefix: str, moment: datetime) -> Document:
    return {f"{prefix}time": abstime(moment), f"{prefix}contest_time": view.setup.contest_time(moment)}


def _seconds(milliseconds: int | None) -> float | None:
    return milliseconds / 1000 if milliseconds is not None and 0 <= milliseconds < MAX_MILLISECONDS else None
