"""A contest without its submissions and clarifications. A process reads it again only when it has changed."""

from dataclasses import dataclass
from datetime import datetime
from functools import cached_property, lru_cache
from uuid import UUID

from django.db import connection

from contests.features.contest_api.formats import digest, reltime
from contests.models import Activity, Assignment, Participant, external_ids
from contests.models.problems import HANDOUT
from contests.problems.limits import limits_of
from contests.problems.review import hidden_statements
from contests.problems.statements import Statement, statement_of
from contests.problems.statements.cache import Download
from contests.problems.statements.statement import without_text
from contests.problems.statements.translations import with_handout
from contests.scoreboard.board import assignments_of, rules_of
from contests.standings.compute import Rules, Scoring
from contests.standings.timetable import Timetable
from contests.visibility.access import clock_start
from judging.errors import NotFound
from judging.files import blob_name
from judging.ledger.restarts import SERVER_RUN
from judging.models import ProblemVersion, facts_of, present_versions
from runners.agent.packages.fact_records import Limits

# The contest's thread in the ledger covers times, teams and rulings. For other rows, `xmin` changes with every write,
# until the database restarts.
_STAMP = f"""
SELECT judge_now(), {SERVER_RUN}, c.xmin::text,
    (SELECT encode(t.tail, 'hex') FROM judging_threadtail t WHERE t.thread = c.id),
    (SELECT o.xmin::text FROM contests_contestoptions o WHERE o.activity_id = c.id),
    (SELECT sum(g.xmin::text::bigint) FROM contests_groupprofile g WHERE g.activity_id = c.id),
    (SELECT sum(f.xmin::text::bigint) FROM contests_teamprofile f JOIN contests_participant p ON p.id = f.team_id
        WHERE p.activity_id = c.id),
    (SELECT md5(string_agg(concat_ws(' ', p.xmin, l.config,
            (SELECT concat(max(v.number), '/', count(f.version_id))
                FROM judging_problemversion v LEFT JOIN judging_versionfacts f ON f.version_id = v.id WHERE v.problem_id = p.id),
            (SELECT f.external_id FROM contests_assignmentprofile f WHERE f.assignment_id = a.id),
            (SELECT w.xmin FROM contests_checkedwarnings w WHERE w.assignment_id = a.id),
            (SELECT sum(s.xmin::text::bigint) FROM contests_statementpdf s WHERE s.assignment_id = a.id)), ',' ORDER BY a.id))
        FROM contests_round r JOIN contests_assignment a ON a.round_id = r.id
            JOIN judging_problem p ON p.id = a.problem_id JOIN judging_lane l ON l.id = a.lane_id
        WHERE r.activity_id = c.id)
FROM contests_activity c WHERE c.id = %s
"""


@dataclass(frozen=True, slots=True)
class ProblemEntry:
    """A problem with its id in this API. `pdfs` are its statements by file name."""

    id: str
    ordinal: int
    task: Assignment
    version: ProblemVersion | None
    limits: Limits
    statement: Statement
    pdfs: dict[str, Download]

    @property
    def tests(self) -> int:
        facts = facts_of(self.version)
        return facts.tests if facts else self.statement.tests


@dataclass(frozen=True)
class Setup:
    """Threads share it, so nothing in it may be changed. Disqualified teams are left out."""

    contest: Activity
    stamp: str
    start: datetime
    rules: Rules
    timetable: Timetable
    problems: list[ProblemEntry]
    teams: list[Participant]
    team_ids: dict[UUID, str]
    group_ids: dict[str, str]
    organization_ids: dict[str, str]

    @property
    def is_pass_fail(self) -> bool:
        return self.rules.scoring is Scoring.ICPC

    @cached_property
    def has_guests(self) -> bool:
        return not all(team.ranked for team in self.teams)

    def contest_time(self, moment: datetime) -> str:
        return reltime(self.rules.played(moment - self.start))


def current_setup(contest: UUID) -> tuple[Setup, datetime]:
    """Return the setup and the database's time. Raises NotFound."""
    with connection.cursor() as cursor:
        cursor.execute(_STAMP, [contest])
        row = cursor.fetchone()
    if row is None:
        raise NotFound
    return _cached_setup(contest, digest(*row[1:])), row[0]


@lru_cache(maxsize=8)
def _cached_setup(contest: UUID, stamp: str) -> Setup:
    return read_setup(Activity.objects.select_related("options").get(id=contest), stamp=stamp)


def read_setup(contest: Activity, *, stamp: str = "") -> Setup:
    """Read it from the database. Rows that are added meanwhile are left out; they change the stamp."""
    start, ids = clock_start(contest), external_ids.team_ids(contest)
    rows = contest.participants.filter(disqualification=None).select_related("profile__logo").order_by("joined_at", "id")
    teams = [team for team in rows if team.id in ids]
    return Setup(
        contest=contest,
        stamp=stamp,
        start=start,
        rules=rules_of(contest, start),
        timetable=contest.timetable(),
        problems=_problems(contest),
        teams=teams,
        team_ids={team.id: ids[team.id] for team in teams},
        group_ids=external_ids.group_ids(contest),
        organization_ids=external_ids.organization_ids(contest),
    )


def _problems(contest: Activity) -> list[ProblemEntry]:
    ids = external_ids.problem_ids(contest)
    tasks = assignments_of(contest).filter(id__in=ids).select_related("lane").prefetch_related("statement_pdfs__file")
    versions = present_versions(tasks)
    hidden = hidden_statements(versions)
    found = []
    for ordinal, task in enumerate(tasks):
        version = versions.get(task.id)
        statement, limits = _statement(task, version), limits_of(version, task.lane.config)
        if task.id in hidden:
            statement = without_text(statement)
        found.append(ProblemEntry(ids[task.id], ordinal, task, version, limits, statement, _pdfs(task, statement)))
    return found


def _statement(task: Assignment, version: ProblemVersion | None) -> Statement:
    """A lost package costs the problem's files, not the whole API."""
    try:
        return with_handout(statement_of(version, task.lane.config) if version else Statement(), task)
    except FileNotFoundError:
        return Statement()


def _pdfs(task: Assignment, statement: Statement) -> dict[str, Download]:
    """An uploaded PDF replaces the package's in its language. One without a language replaces all."""
    uploaded = {row.language: Download(row.file.name, blob_name(row.file.sha256), row.file.size_bytes) for row in task.statement_pdfs.all()}
    uploaded.pop(HANDOUT, None)
    found = uploaded if "" in uploaded else statement.pdfs | uploaded
    return {f"statement{language and '.'}{language}.pdf": found[language] for language in sorted(found)}
