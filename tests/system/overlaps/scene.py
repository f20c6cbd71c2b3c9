"""A site with something for every action to act on. It is built once, and put back before each run."""

import io
import json
import os
import re
from collections import Counter
from datetime import timedelta

import psycopg
from django.db import connection

from config.shared.database import database_now
from contests.models import Activity, Assignment
from contests.pools.reservation import reserve
from contests.problems import packages
from contests.submissions.submit import submit
from judging import queue
from judging.models import Job
from judging.queue import SourceFile
from runners import channel_keys, keys
from runners.models import Loan, Pool, Runner
from tests import factories
from tests.contests.changes.scene import echo_package
from tests.support.harness.emptying import KEPT
from tests.support.jobs.fleets import Fleet

HOUR = timedelta(hours=1)
PASSWORD = "a long password of the tests"
ICPC = ("icpc@1",)

NOT_COMPARED = {
    # The audit compares these with the rows.
    "judging_ledgerrecord",
    "judging_threadtail",
    # A refused request can leave a file or a token, which is pruned.
    "judging_storedfile",
    "runners_bearertoken",
    "runners_nonce",
    "django_session",
    "procrastinate_events",
    # A process notes a visit only every ten minutes, also if the tables were put back.
    "contests_loginaddress",
}
CHANCE_COLUMNS = {
    # They follow from sequences, which a rollback does not undo.
    *("number", "place", "head_place", "object_id"),
    # A refused call leaves a record in the ledger, and a sign of life.
    *("n", "tail", "last_at", "last_seen_at", "address", "transport", "connected_since"),
    *("active", "kind", "salt"),
}
MADE_ANEW = re.compile(r"<time.*?</time>|[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|\d{4}-\d\d-\d\dT[\d:.+]+|[0-9a-f]{32,}|\b[0-9a-f]{8}\b")
"""Ids, times, digests and the beginnings of fingerprints."""
AFTER_THE_END = """
UNION ALL SELECT 'in time, but after the end', '{}' FROM contests_contestsubmission s JOIN contests_activity a ON a.id = s.contest_id
WHERE NOT s.late AND s.created_at >= a.closes_at AND NOT EXISTS (SELECT FROM contests_personaltime t WHERE t.team_id = s.team_id)
"""
"""Times are blanked, so this stands for their order."""


class Scene:
    """Each attribute is a row that requests name."""

    def __init__(self, clock):
        self.operators = [factories.UserFactory(username=name, superuser=True, password=PASSWORD) for name in ("first", "second")]
        self.browsers = [factories.logged_in(user) for user in self.operators]
        self._add_runners()
        self._add_contests()
        self._hand_out_jobs(clock)

    def _add_runners(self):
        self.hall_1 = factories.box(name="hall-1", tags=("hall",), problem_types=ICPC)
        self.hall_2 = factories.box(name="hall-2", tags=("hall",), problem_types=ICPC)
        self.lent = factories.box(name="lent", tags=("spare", "hall"), problem_types=ICPC)
        Loan.objects.create(runner=self.lent.runner, pool="hall")
        self.paused = factories.box(name="paused", tags=("hall",), problem_types=ICPC)
        queue.pause_runner(self.paused.id, reason="noisy")
        self.reserved = factories.box(name="reserved", tags=("hall",), problem_types=ICPC)
        self.pending = factories.pending_box(name="pending", tags=("hall",))
        self.revoked = factories.box(name="revoked")
        queue.revoke(self.revoked.id, by="user:1", reason="lost")

        self.fleet = Fleet.add(tags=["hall"], max_members=3)
        self.member = self.fleet.join(name="member").box
        # The list of runners shows a member only while something is wrong with it.
        Runner.objects.filter(id=self.member.id).update(fault="no sandbox")
        self.paused_member = self.fleet.join(name="paused member").box
        queue.pause_runner(self.paused_member.id, reason="noisy")
        factories.PoolFactory(name="finals")
        self.helper = factories.box(name="helper", tags=("attic",), problem_types=ICPC)
        queue.name_fallback("hall", "attic")
        self.hall, self.finals, self.attic = (Pool.objects.get(name=name) for name in ("hall", "finals", "attic"))

    def _add_contests(self):
        now = database_now().replace(second=0, microsecond=0)
        self.cup, self.otters = _contest("cup", now - HOUR, now + HOUR, problems="AB", grain="contestant")
        self.voles = factories.ParticipantFactory(activity=self.cup, name="Voles")
        self.later = factories.RoundFactory(activity=self.cup, position=2, opens_at=now + HOUR / 2)
        self.past, self.herons = _contest("past", now - 2 * HOUR, now - HOUR, problems="A", grain="contestant")
        self.storks = factories.ParticipantFactory(activity=self.past, name="Storks")
        self.fresh, self.ravens = _contest("fresh", now - HOUR, now + HOUR, problems="AB")
        reserve(self.past.id, runners=[self.reserved.id], pool="room")
        self.teams = {team: factories.logged_in(team.user) for team in (self.otters, self.voles, self.herons, self.storks, self.ravens)}
        self.problems = {(one.round.activity, one.slug): one for one in Assignment.objects.select_related("round__activity")}
        self.sent(self.herons)

    def _hand_out_jobs(self, clock):
        """hall-2 fell silent on the channel, and its job waits again. hall-1 holds a job with a rejudge behind it."""
        key = queue.replace_channel_key(self.hall_2.id, by="user:1")
        self.on_channel = channel_keys.Caller(self.hall_2.id, keys.digest(key))
        first = self.sent(self.otters)
        self.held = factories.claimed(self.hall_1).row
        queue.rejudge(first.submission, by="user:1", reason="Once more")
        self.sent(factories.ParticipantFactory(activity=self.cup, name="Moles"))
        self.lost = queue.claim_on_channel(self.hall_2.id).row
        queue.start(self.lost.id, token=self.lost.token)
        clock.forward(seconds=101)
        queue.lose(self.lost.id, token=self.lost.token)
        assert Job.objects.get(id=self.lost.id).state == "queued"

    def sent(self, team):
        file = factories.stored_file()
        files = (SourceFile("source", "main.py", file.id, file.sha256),)
        return submit(team, self.problems[team.activity, "A"], files=files, props='{"language":"python3"}', key=None)


def _contest(slug, opens_at, closes_at, *, problems, **more):
    contest = factories.ActivityFactory(slug=slug, pools=["hall"], **more)
    factories.RoundFactory(activity=contest)
    for letter in problems:
        packages.add(contest, io.BytesIO(echo_package(samples=[slug + letter])), name=f"{slug}-{letter}.zip")
    Activity.objects.filter(id=contest.id).update(opens_at=opens_at, closes_at=closes_at)
    contest.refresh_from_db()
    return contest, factories.ParticipantFactory(activity=contest, name=f"Team of {slug}")


class Snapshot:
    """A copy of all tables, in a session that no trigger stops."""

    def __init__(self):
        options = "-c session_replication_role=replica -c lock_timeout=60s"
        self.session = psycopg.connect(
            os.environ["DATABASE_URL"], dbname=connection.settings_dict["NAME"], options=options, autocommit=True
        )
        self._tables = tables = [name for name in connection.introspection.table_names() if name not in KEPT]
        self.session.execute(";".join(f'CREATE TEMP TABLE "was_{name}" AS TABLE "{name}"' for name in tables))
        self._reading = " UNION ALL ".join(f"SELECT '{name}', to_jsonb(t)::text FROM \"{name}\" t" for name in tables)
        self._reading += AFTER_THE_END
        self._rows = self._read()
        self._known = {found[0] for _, row in self._rows for found in MADE_ANEW.finditer(row)}

    def _read(self):
        return Counter(self.session.execute(self._reading, prepare=True).fetchall())

    def restore(self):
        """Put back the tables that differ."""
        now = self._read()
        changed = {table for table, _ in (now - self._rows) + (self._rows - now) if table in self._tables}
        statements = [f'DELETE FROM "{name}"; INSERT INTO "{name}" OVERRIDING SYSTEM VALUE TABLE "was_{name}"' for name in changed]
        if statements:
            self.session.execute(";".join(statements), prepare=False)
        # A runner that first calls, or falls silent between two runs, would change what a dialog asks.
        Runner.objects.filter(state="approved", max_members=None).update(last_seen_at=database_now())

    def changes(self):
        """Return the rows that are new with a +, and those that are gone with a -. What differs from run to run is blanked."""
        now = self._read()
        new, gone = (self._comparable(rows) for rows in (now - self._rows, self._rows - now))
        signed = [f"+ {row}" for row in (new - gone).elements()] + [f"- {row}" for row in (gone - new).elements()]
        return sorted(signed)

    def _comparable(self, rows):
        found = Counter()
        for table, text in rows.elements():
            if table in NOT_COMPARED:
                continue
            row = {name: value for name, value in json.loads(text).items() if name not in CHANCE_COLUMNS}
            if isinstance(row.get("id"), int):
                del row["id"]
            found[f"{table} {self.blanked(json.dumps(row))}"] += 1
        return found

    def blanked(self, text):
        return MADE_ANEW.sub(lambda found: found[0] if found[0] in self._known else "…", text)
