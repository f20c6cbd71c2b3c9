"""Read what a ranking is computed from: a contest's problems, its rules, and teams with their submissions."""

import unicodedata
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import NamedTuple

from django.db.models import QuerySet

from config.shared.database import prepared_cursor
from contests.models import Activity, Assignment
from contests.scoreboard.clocks import late_work_by_lane, team_clocks
from contests.scoreboard.submissions import Reading, StoredSubmission, read_submissions, reported_for
from contests.standings.compute import FREE, MINUTE, Grade, Rules, Scoring, Team
from contests.standings.points import Judged
from contests.standings.timetable import Timetable

_TEAMS = """
SELECT t.id::text, t.name, t.affiliation, t.groups, t.ranked, t.penalty_minutes, t.penalty_reason,
    (SELECT json_agg(json_build_array(a.lane_id, g.points, g.max_score, g.at, g.measure) ORDER BY a.lane_id)
        FROM contests_manualgrade g JOIN contests_assignment a ON a.id = g.assignment_id WHERE g.team_id = t.id)
FROM contests_participant t
WHERE t.id = ANY (string_to_array(%s, ',')::uuid[]) AND t.activity_id = %s
    AND NOT EXISTS (SELECT FROM contests_disqualification d WHERE d.team_id = t.id)
"""
_STROKED = str.maketrans("łøđħŧı", "lodhti")
"""Unicode does not take these apart into a letter and a mark."""


class StoredGrade(NamedTuple):
    """A grade by hand, whatever the contest's times are. `problem` is a lane."""

    problem: str
    points: float | None
    max_score: float | None
    given_at: datetime
    measure: str = ""


@dataclass(frozen=True, slots=True, eq=False)
class StoredTeam:
    """A team and its submissions that count, the oldest first. `alphabetical` is its affiliation, name and id, for sorting."""

    team: Team
    alphabetical: tuple[str, str, str]
    penalty_reason: str
    submissions: Sequence[StoredSubmission]
    grades: Sequence[StoredGrade] = ()
    overruled: Mapping[str, Judged] = field(default_factory=dict)
    """By submission: the judge's result below a verdict by hand. The maximum that it named stays that of the problem."""

    def timed_grades(self, start: datetime) -> list[Grade]:
        """Return its grades on the contest's clock."""
        return [Grade(self.team.id, one.problem, one.given_at - start, one.points, one.max_score, one.measure) for one in self.grades]

    def results(self) -> Iterator[tuple[str, datetime, Judged]]:
        """Yield its verdicts and grades, each with its lane and the moment by which a freeze hides it."""
        for sent in self.submissions:
            if sent.verdict is not None:
                yield sent.problem, sent.created_at, sent.result
            if sent.id in self.overruled:
                yield sent.problem, sent.created_at, self.overruled[sent.id]
        for grade in self.grades:
            if grade.points is not None:
                yield grade.problem, grade.given_at, Judged.of_grade(grade.points, grade.max_score, grade.measure)


def assignments_of(activity: Activity) -> QuerySet[Assignment]:
    """Return a contest's problems in their order."""
    found = Assignment.objects.filter(round__activity=activity).select_related("problem", "round")
    return found.order_by("round__position", "position", "slug")


def rules_of(activity: Activity, start: datetime, *, timetable: Timetable | None = None) -> Rules:
    """Return the rules that an operator chose. With a `timetable`, they have only the clocks of its teams."""
    times = timetable or activity.timetable(of_all=True)
    return Rules(
        duration=None if activity.closes_at is None else activity.closes_at - start,
        scoring=Scoring(activity.scoring),
        penalty=activity.penalty_minutes * MINUTE,
        removed=tuple((cut.starts_at - start, cut.ends_at - start) for cut in activity.interruptions.all()),
        free_verdicts=frozenset() if activity.compile_errors_cost else FREE,
        personal=team_clocks(activity, start, timetable=times),
        first_by_points=True,
        late_work=late_work_by_lane(times, start),
    )


def read_teams(activity: Activity, teams: list[str], reading: Reading) -> dict[str, StoredTeam]:
    """Return those of these teams that take part and are not disqualified."""
    sent = read_submissions(teams, reading)
    with prepared_cursor() as cursor:
        cursor.execute(_TEAMS, [",".join(teams), activity.id])
        rows = cursor.fetchall()
    reported = reported_for([one.id for own in sent.values() for one in own if one.by_hand])
    found = {}
    for id_, name, affiliation, groups, ranked, penalty, reason, graded in rows:
        team = Team(id_, name, frozenset(groups), ranked, penalty * MINUTE)
        grades = tuple(
            StoredGrade(lane, points, most, datetime.fromisoformat(at), measure) for lane, points, most, at, measure in graded or ()
        )
        own = sent.get(id_, ())
        overruled = {one.id: reported[one.id] for one in own if one.id in reported}
        found[id_] = StoredTeam(team, (folded(affiliation), folded(name), id_), reason, own, grades, overruled)
    return found


def folded(text: str) -> str:
    """Return a text without case and accents, so that École stands under E."""
    return "".join(one for one in unicodedata.normalize("NFKD", text).casefold() if not unicodedata.combining(one)).translate(_STROKED)
