"""Judge the primary's submissions here, each once. The primary has admitted them, so our limits on tries do not apply."""

import json
import re
import time
from collections.abc import Callable
from dataclasses import dataclass
from datetime import datetime, timedelta
from pathlib import PurePath
from uuid import UUID

from config.shared.database import database_now
from contests.features.contest_api.archives import unzipped
from contests.features.shadow.errors import Unusable
from contests.features.shadow.events import length_of, moment_of
from contests.features.shadow.mirror import objects_of
from contests.features.shadow.setup import problems_of
from contests.importing.documents import Record, is_set, text_of
from contests.models import Activity, Assignment, ContestSubmission, Participant, Shadow, ShadowObject
from contests.submissions.locks import hold_problem
from contests.submissions.sources import Source, main_first, store_sources
from contests.visibility.access import Phase, clock_start, window_of
from judging.models import present_version
from judging.queue.exclude import exclude, include
from judging.queue.submit import NewSubmission, submit_within
from judging.transactions import one_transaction
from runners.agent.packages.output_only import LANGUAGE
from runners.agent.rules.language_table import find_language

WITHDRAWN = "The primary has deleted or changed it."
ROUNDING = timedelta(milliseconds=2)
MAX_WAIT = timedelta(seconds=5)


@dataclass(frozen=True, slots=True)
class Target:
    """A submission of the primary in our terms."""

    team: UUID
    task: Assignment
    language: str
    at: datetime

    def matches(self, submission: UUID) -> bool:
        """Return True if our submission with this id is still the primary's."""
        same = ContestSubmission.objects.filter(id=submission, team=self.team, lane=self.task.lane_id, language=self.language)
        return same.filter(created_at__range=(self.at - ROUNDING, self.at + ROUNDING)).exists()


def sent_at(contest: Activity, submission: Record) -> datetime | None:
    """Return when it counts as sent here; None outside the contest. Raises Unusable.

    The contest time comes first: it decides the primary's ranking, and leaves out interruptions that the feed does not name.
    """
    played = length_of(submission, "contest_time")
    at = moment_of(submission, "time") if played is None else clock_start(contest) + played
    if at is None:
        raise Unusable("It has no time.")
    return at if window_of(contest).phase(at) is Phase.OPEN else None


class SubmissionFollower:
    """Follows submissions with the problems and languages of one moment."""

    def __init__(self, shadow: Shadow, files_of: Callable[[Record], bytes]) -> None:
        self.shadow, self.files_of = shadow, files_of
        self.problems, self.languages = problems_of(shadow), objects_of(shadow, "languages")
        self.has_times = not shadow.mirror.filter(type="contest").exclude(warning="").exists()

    def follow(self, row: ShadowObject) -> None:
        """Submit it. If the primary deletes or changes it, ours no longer counts. Raises a Refusal, Disconnected."""
        ours = row.submission
        if ours and ours.deleted_at:
            return
        target = self._target(row.data) if row.data else None
        if ours and target and target.matches(ours.id):
            if ours.excluded_reason == WITHDRAWN:
                include(ours.id, by="system", reason="The primary has it again.")
            return
        if ours and not ours.excluded_at:
            exclude(ours.id, by="system", reason=WITHDRAWN)
        if target and row.data:
            self._submit(row, target, _entry_first(unzipped(self.files_of(row.data)), text_of(row.data, "entry_point")))

    def _target(self, submission: Record) -> Target | None:
        """Return None for what counts in no ranking: it is from the jury or a hidden team, or outside the contest."""
        if not self.has_times:
            raise Unusable("The contest's times are not known.")
        at, team_id, problem_id = (
            sent_at(self.shadow.activity, submission),
            text_of(submission, "team_id"),
            text_of(submission, "problem_id"),
        )
        team = self.shadow.mirror.filter(type="teams", external_id=team_id).first()
        if at is None or not team_id or (team and not team.team_id and (team.data is None or is_set(team.data, "hidden"))):
            return None
        if team is None or team.team_id is None:
            raise Unusable(f"Team {team_id!r} is not known here.")
        if problem_id not in self.problems:
            raise Unusable(f"Problem {problem_id!r} is not known here.")
        return Target(team.team_id, self.problems[problem_id], self._language(text_of(submission, "language_id")), at)

    def _language(self, key: str) -> str:
        if not key:
            raise Unusable("It names no language. The feed must be the jury's, not the public one.")
        names = (self.shadow.languages.get(key, ""), key, text_of(self.languages.get(key, {}), "name"))
        found = next(filter(None, (find_language(name.lower().replace(" ", "")) for name in names if name)), None)
        if found is None and key != LANGUAGE:
            raise Unusable(f"Language {key!r} is not known here. Map it with --language THEIRS=OURS.")
        return found.id if found else key

    def _submit(self, row: ShadowObject, target: Target, sources: list[Source]) -> None:
        _wait_for(target.at)
        files = store_sources(sources, team=target.team)
        with one_transaction():
            # The lock keeps the team from being erased meanwhile. The guard keeps a second process from submitting it too.
            team = Participant.objects.select_for_update(no_key=True).filter(id=target.team).order_by("id").first()
            new = NewSubmission(
                lane=target.task.lane_id,
                version=_version_of(hold_problem(target.task)),
                files=files,
                organization=self.shadow.activity.organization_id,
                author=target.team,
                props=json.dumps({"type": target.task.problem.problem_type, "language": target.language}, separators=(",", ":")),
                arrived_at=target.at,
            )
            if team and self.shadow.mirror.filter(id=row.id, submission=row.submission_id).update(submission=new.id):
                submit_within(new, actor="system")


def _version_of(problem: Assignment) -> UUID:
    version = present_version(problem)
    if version is None:
        raise Unusable(f"Problem {problem.slug} has no package.")
    return version.id


def _wait_for(moment: datetime) -> None:
    """The queue takes no time from the future."""
    ahead = moment - database_now()
    if ahead > MAX_WAIT:
        raise Unusable("Its time has not come here. Check the clocks of both systems.")
    time.sleep(max(0, ahead.total_seconds()))


def _entry_first(sources: list[Source], entry_point: str) -> list[Source]:
    """Put first the file that the entry point names, as main.py, pack.Main or MainKt does. Runners start the first file."""
    names = {entry_point.lower(), re.sub(r"^.*\.|Kt$", "", entry_point).lower()}
    return sorted(main_first(sources), key=lambda source: not names & {source.name.lower(), PurePath(source.name).stem.lower()})
