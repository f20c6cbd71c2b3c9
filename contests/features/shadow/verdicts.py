"""Compare the primary's verdicts with ours."""

from collections import defaultdict
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass
from datetime import UTC, datetime
from uuid import UUID

from contests.features.contest_api.formats import judgement_type, score_of
from contests.features.shadow.errors import Unusable
from contests.features.shadow.events import number_of, readable_moment
from contests.features.shadow.mirror import objects_of
from contests.features.shadow.setup import problems_of
from contests.features.shadow.submissions import sent_at
from contests.importing.documents import Record, is_set, text_of
from contests.models import Activity, Assignment, ContestSubmission, Participant, Shadow, ShadowObject
from contests.scoreboard import worth
from contests.standings.compute import Scoring
from contests.standings.points import DIGITS, Problem, format_points
from judging.models import Result

FAMILIES = {
    "AC": "APE",
    "WA": "OLE PE IOF EO IO NO",
    "TLE": "WTL ILE TCO TWA TPE TEO TIO TNO",
    "RTE": "MLE SV IF RCO RWA RPE REO RIO RNO",
    "CE": "CTL",
}
SIMPLIFIED = {code: family for family, codes in FAMILIES.items() for code in codes.split()}
JUDGING_ERROR, REJECTED = "JE", "RE"


@dataclass(frozen=True, slots=True)
class Outcome:
    """One system's judgement. `code` is the simplified verdict, empty while there is none."""

    code: str = ""
    has_penalty: bool = False
    score: float | None = None
    seconds: float | None = None
    ended_at: datetime | None = None

    @property
    def effect(self) -> tuple[bool, bool, float | None]:
        """Return what a ranking depends on."""
        return self.code == "AC", self.has_penalty, self.score

    def __str__(self) -> str:
        return self.code if self.score is None else f"{self.code} {format_points(self.score)}"


@dataclass(frozen=True, slots=True)
class Comparison:
    """One submission in both systems."""

    row: ShadowObject
    team: Participant
    task: Assignment
    at: datetime
    theirs: Outcome
    ours: Outcome

    @property
    def is_waiting(self) -> bool:
        return not (self.theirs.code and self.ours.code)

    @property
    def affects_score(self) -> bool:
        return not self.is_waiting and self.theirs.effect != self.ours.effect

    @property
    def differs(self) -> bool:
        """A rejection without a cause agrees with any other."""
        return self.affects_score or (not self.is_waiting and len({self.theirs.code, self.ours.code} - {REJECTED}) > 1)

    @property
    def verdicts(self) -> str:
        return f"{self.theirs} / {self.ours}"

    @property
    def is_checked(self) -> bool:
        return self.row.checked_verdicts == self.verdicts


def compare_verdicts(shadow: Shadow) -> list[Comparison]:
    """Return the submissions that count, the oldest first. What we could not take is waiting."""
    contest, theirs = shadow.activity, _their_outcomes(shadow)
    problems = worth.problems_of(problems_of(shadow).values())
    times: dict[UUID | None, int | None] = {
        result.job_id: result.slowest_ms for result in Result.objects.filter(submission__in=shadow.mirror.values("submission"))
    }
    of_result = ("verdict", "score", "max_score", "by_hand", "by_own_judge", "measure", "version")
    copies = contest.submissions.only("job", "contest", "team", *of_result).in_bulk()
    found = []
    for row, team, task, at in _submissions(shadow):
        copy = copies.get(row.submission_id) if row.submission_id else None
        ours = _our_outcome(contest, copy, problems[task.lane_id], times.get(copy.job_id)) if copy else Outcome()
        found.append(Comparison(row, team, task, at, theirs.get(row.external_id, Outcome()), ours))
    return sorted(found, key=lambda one: (one.at, one.row.id))


def teams_of(shadow: Shadow) -> dict[str, Participant]:
    """Return our teams by the primary's ids."""
    return {row.external_id: row.team for row in shadow.mirror.filter(type="teams").select_related("team").defer("data") if row.team}


def _submissions(shadow: Shadow) -> Iterator[tuple[ShadowObject, Participant, Assignment, datetime]]:
    teams, tasks = teams_of(shadow), problems_of(shadow)
    for row in shadow.mirror.filter(type="submissions", data__isnull=False, submission__deleted_at=None):
        data = row.data or {}
        team, task = teams.get(text_of(data, "team_id")), tasks.get(text_of(data, "problem_id"))
        with suppress(Unusable):  # it has a warning
            if team and task and (at := sent_at(shadow.activity, data)):
                yield row, team, task, at


def _our_outcome(contest: Activity, copy: ContestSubmission, problem: Problem, milliseconds: int | None) -> Outcome:
    if not copy.verdict:
        return Outcome()
    code = SIMPLIFIED.get(code := judgement_type(copy.verdict), code)
    seconds = None if milliseconds is None else milliseconds / 1000
    if contest.scoring == Scoring.ICPC:
        return Outcome(code, code != "AC" and (code != "CE" or contest.compile_errors_cost), seconds=seconds)
    score = score_of(problem, Scoring(contest.scoring), verdict=copy.verdict, points=copy.points(problem))
    return Outcome(code, score=score, seconds=seconds)


def _their_outcomes(shadow: Shadow) -> dict[str, Outcome]:
    """Return the current judgement of each submission. Older versions do not say which that is: there the latest counts."""
    types, current = objects_of(shadow, "judgement-types"), defaultdict(list)
    for judgement in objects_of(shadow, "judgements").values():
        if judgement.get("current") is not False and judgement.get("valid") is not False:
            current[text_of(judgement, "submission_id")].append(judgement)
    return {key: _their_outcome(shadow.activity, max(reversed(some), key=_precedence), types) for key, some in current.items()}


def _precedence(judgement: Record) -> tuple[bool, bool, datetime]:
    started = readable_moment(judgement, "start_time") or datetime.min.replace(tzinfo=UTC)
    return is_set(judgement, "current"), bool(judgement.get("judgement_type_id")), started


def _their_outcome(contest: Activity, judgement: Record, types: Mapping[str, Record]) -> Outcome:
    code = text_of(judgement, "judgement_type_id", "simplified_judgement_type_id")
    if code in {"", JUDGING_ERROR}:
        return Outcome()
    kind, seconds, ended = types.get(code, {}), number_of(judgement, "max_run_time"), readable_moment(judgement, "end_time")
    code = "AC" if is_set(kind, "solved") else SIMPLIFIED.get(code, code)
    if contest.scoring != Scoring.ICPC:
        return Outcome(code, score=round(number_of(judgement, "score") or 0, DIGITS), seconds=seconds, ended_at=ended)
    return Outcome(code, code != "AC" and (is_set(kind, "penalty") if "penalty" in kind else code != "CE"), seconds=seconds, ended_at=ended)
