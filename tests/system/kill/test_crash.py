"""One process of PostgreSQL dies. The server recovers, and gives out transaction numbers that it had given out before."""

import os
import signal
import tempfile
from contextlib import suppress
from pathlib import Path

import psycopg
import pytest
from django.db import connection

from config.dev_postgres import binaries
from config.dev_postgres.os_user import account_for
from config.operations.backup import postgres
from config.shared.database import database_now
from contests.scoreboard.board import board_of
from contests.visibility.access import EVERYTHING
from judging import queue
from judging.errors import StorageUnavailable
from judging.ledger import feed
from judging.ledger.audit import audit, run, shown
from judging.models import Audit
from judging.queue import Report
from tests import factories
from tests.support.apis.contest_api import Tool
from tests.support.harness.patience import until
from tests.support.pages.site import files_apart
from tests.system.kill.standby import Server

__all__ = ["files_apart"]  # The shared storage has the marker of another database.
pytestmark = pytest.mark.exhaustive

SITE_ROLE = """
CREATE ROLE site LOGIN;
REVOKE TEMPORARY ON DATABASE assize FROM PUBLIC;
GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public TO site;
GRANT USAGE ON ALL SEQUENCES IN SCHEMA public TO site;
"""
WAL_WRITER = "SELECT pid FROM pg_stat_activity WHERE backend_type = 'walwriter'"


class Crashing(Server):
    def stop_writing(self):
        """Widen the moment in which the WAL writer sleeps, and use up transaction numbers in it."""
        self.writer = self.ask(WAL_WRITER)
        os.kill(self.writer, signal.SIGSTOP)
        for _ in range(20):
            execute("BEGIN; SELECT pg_current_xact_id(); ROLLBACK")

    def crash(self):
        before = next_transaction()
        os.kill(self.writer, signal.SIGKILL)
        until(self._has_recovered, 60)
        connection.close()
        assert next_transaction() < before

    def _has_recovered(self):
        with suppress(psycopg.OperationalError):
            return self.ask(WAL_WRITER) not in (None, self.writer)


def execute(statement):
    with connection.cursor() as cursor:
        cursor.execute(statement)
        return cursor.fetchone()[0] if cursor.description else None


def next_transaction():
    return int(execute("SELECT pg_snapshot_xmax(pg_current_snapshot())::text"))


def go_on_until(number):
    while next_transaction() < number:
        execute("SELECT pg_current_xact_id()")


@pytest.fixture
def server(transactional_db):
    """A PostgreSQL of this test's own, which Django uses with the site's role."""
    with postgres.session() as database, database.transaction():
        tables = list(postgres.dump(database))
    usual = dict(connection.settings_dict)
    with tempfile.TemporaryDirectory(prefix="assize-test-", dir="/tmp") as name:
        folder = Path(name)
        account = account_for(folder)
        if account.switch:
            os.chown(folder, account.uid, account.gid)
        made = Crashing(folder / "cluster", account, binaries.find(account).folder)
        try:
            made.run("initdb", "-D", made.folder, "-U", "assize", "-E", "UTF8", "--locale=C", "--auth=trust", "--no-sync")
            made.start(autovacuum="off")
            made.ask("CREATE DATABASE assize")
            connection.close()
            connection.settings_dict.update(HOST="127.0.0.1", PORT=str(made.port), NAME="assize", USER="assize")
            with postgres.session() as database:
                postgres.load(database, tables)
                database.execute(SITE_ROLE)
            connection.settings_dict["USER"] = "site"
            yield made
        finally:
            connection.close()
            connection.settings_dict.update(usual)
            made.end()


@pytest.fixture
def running(server, cup):
    cup.at("running")
    return cup


def accept_after_a_crash(server, cup, *, look):
    """Let a reader look just before a crash. The verdict then gets a transaction number that the reader has seen end."""
    cup.sent(cup.ravens)
    box = factories.box()
    job = factories.claimed(box).row
    look()
    server.stop_writing()
    look()
    seen = next_transaction()
    server.crash()
    queue.report(job.id, Report(verdict="Accepted"), token=job.token, runner=box.id)
    go_on_until(seen + 10)


def test_the_scoreboard_shows_the_verdict(server, running):
    def solved():
        board = board_of(running.activity, EVERYTHING, now=database_now())
        return [row.solved for row in board.rows]

    accept_after_a_crash(server, running, look=solved)

    assert solved() == [1, 0]
    rows = Tool(running.activity).get("scoreboard")["rows"]
    assert [row["score"]["num_solved"] for row in rows] == [1, 0]


def test_a_cursor_of_the_ledger_is_outdated(server, running):
    cursors = []

    accept_after_a_crash(server, running, look=lambda: cursors.append(feed.read().cursor))

    with pytest.raises(feed.CursorOutdated):
        feed.read(cursors[-1])
    assert "reported" in {record.type for record in feed.read().records}


def test_a_cursor_of_the_last_release_holds_until_a_restart(running):
    page = feed.read()
    as_released = "judge_server() || '/' || extract(epoch FROM pg_postmaster_start_time())"
    execute(f"UPDATE judging_feedepoch SET server = {as_released}, xid = pg_current_xact_id()")

    assert feed.read(page.cursor).records == ()


def test_the_event_feed_goes_on_from_its_token_and_has_the_verdict(server, running, monkeypatch):
    # The feed stores a stamp of the present minute. That commit would write the WAL which the crash must lose.
    monkeypatch.setattr("contests.features.contest_api.feed.stamps.MINUTE_FORMAT", "always")
    tool = Tool.with_key(running.activity)
    tool.follow()
    accept_after_a_crash(server, running, look=tool.follow)

    tool.follow()

    assert [one["judgement_type_id"] for one in tool.known["judgements"].values()] == ["AC"]


def test_a_token_for_events_that_the_crash_took_back_is_refused(server, running):
    tool = Tool.with_key(running.activity)
    tool.follow()
    server.stop_writing()
    execute("SET synchronous_commit = off; UPDATE judging_problem SET title = 'Lost'")
    assert tool.follow()
    server.crash()
    execute("UPDATE judging_problem SET title = 'Kept'")
    lost, tool.token = tool.token, ""
    tool.follow()

    assert tool.ask("event-feed", since_token=lost).status_code == 400


def test_the_contest_api_forgets_a_commit_that_was_lost(server, running):
    def rename(title):
        execute(f"SET synchronous_commit = off; UPDATE judging_problem SET title = '{title}'")
        return [problem["name"] for problem in Tool(running.activity).get("problems")]

    server.stop_writing()
    lost = next_transaction()
    assert rename("Lost") == ["Lost"]
    server.crash()
    go_on_until(lost)

    assert rename("Kept") == ["Kept"]


def test_an_audit_counts_after_a_crash_but_not_for_later_verdicts(server, running):
    running.judged(running.otters, "Accepted")
    audit()
    server.stop_writing()
    server.crash()
    assert not shown().behind

    running.judged(running.ravens, "Accepted")

    assert shown().behind


def test_an_audit_is_not_kept_if_the_crash_came_between_its_snapshot_and_its_result(server, running, monkeypatch):
    remember = run._remember

    def crash_first(outcome):
        server.crash()  # behind a pooler, the audit's connection would live on
        remember(outcome)

    monkeypatch.setattr(run, "_remember", crash_first)
    server.stop_writing()

    with pytest.raises(StorageUnavailable, match="restarted"):
        audit()
    assert not Audit.objects.exists()
