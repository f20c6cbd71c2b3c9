"""A contest in its last hour, with many teams and judged submissions. The ledger's hashes are empty: it cannot be audited."""

from dataclasses import dataclass
from datetime import timedelta
from uuid import UUID

from django.db import connection

from config.shared.database import database_now
from contests.features.clarifications import questions as clarifications
from contests.models import Activity, Participant, Round
from contests.pools.routing import assign
from judging import queue
from judging.models import Problem
from tests.benchmarks import load, population
from tests.benchmarks.opening import team_sessions
from tests.benchmarks.scratch import direct, vacuum

LETTERS = "ABCDEFGHIJKLM"
_DRAWN = """
CREATE UNLOGGED TABLE drawn AS
SELECT row_number() OVER () AS g, now() - random() * interval '4 hours' AS at, gen_random_uuid() AS submission,
    gen_random_uuid() AS thread, gen_random_uuid() AS job, team.id AS author, 'completed' AS state, %(runner)s::uuid AS runner,
    (%(lanes)s::uuid[])[1 + floor(random() ^ 1.5 * cardinality(%(lanes)s::uuid[]))] AS lane,
    CASE WHEN random() < 0.45 THEN 'Accepted' ELSE 'Wrong answer' END AS verdict
FROM contests_participant team, generate_series(1, %(each)s) WHERE team.activity_id = %(activity)s
"""


@dataclass(frozen=True, slots=True)
class LargeContest:
    """The contest, its teams with their sessions in the same order, and a runner for it."""

    activity: Activity
    teams: list[UUID]
    sessions: list[str]
    lanes: list[UUID]
    version: UUID
    machine: load.Machine

    def submit(self, team: UUID, lane: UUID) -> UUID:
        """Send a program through the queue. Return the submission's id."""
        sent = queue.NewSubmission(lane=lane, version=self.version, files=(), author=team, organization=None)
        return queue.submit(sent, actor="user:1").submission


def large_contest(address: str, *, teams: int, each: int) -> LargeContest:
    """Fill an empty database. The scoreboard is not frozen, so that every verdict moves it."""
    into, (machine,), now = load.library(lanes=0), load.machines(1), database_now()
    times = {"opens_at": now - timedelta(hours=4), "closes_at": now + timedelta(hours=1)}
    activity = Activity.objects.create(slug="large", title="Large", public=True, **times)
    round_, problem = Round.objects.create(activity=activity, title="Final"), Problem.objects.get()
    lanes = [assign(round_, problem, slug=letter, position=place).lane_id for place, letter in enumerate(LETTERS, start=1)]
    clarifications.announce(activity, "Sums fit into 64 bits.", by="user:1")
    with connection.cursor() as cursor:
        cursor.execute("SET session_replication_role = replica")
        sessions = team_sessions(activity, teams)
        cursor.execute("RESET session_replication_role")
    values = {"activity": activity.id, "lanes": lanes, "each": each, "count": teams * each, "runner": machine.id}
    values |= {"version": into.version, "source": into.source}
    with direct(address) as straight:
        load.give_tokens(straight, [machine])
        straight.execute("SET session_replication_role = replica; SELECT setseed(0.5)")
        for statement in (_DRAWN, *population.FROM_DRAWN):
            straight.execute(statement, values)
        straight.execute("DROP TABLE drawn")
        vacuum(straight, *population.TABLES, "django_session")
    ids = list(Participant.objects.order_by("user").values_list("id", flat=True))
    return LargeContest(activity, ids, sessions, lanes, into.version, machine)
