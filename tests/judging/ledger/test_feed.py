"""The feed across threads loses nothing, in any order of commits."""

import threading

import pytest
from django.db import connection, connections, transaction

from judging.errors import MalformedRequest
from judging.ledger import feed
from judging.ledger.feed import Cursor, CursorOutdated
from judging.models import FeedEpoch, LedgerRecord
from tests.support.harness.patience import until
from tests.support.jobs.ledger import damage, equal, past_the_triggers
from tests.support.jobs.queue import claimed, report

pytestmark = pytest.mark.quick


def everything(after: Cursor | None = None, **options) -> tuple[list[tuple], Cursor]:
    """All pages from a cursor on: which records, and the last cursor."""
    found = []
    while True:
        page = feed.read(after, **options)
        found += [(record.thread, record.n) for record in page.records]
        after = page.cursor
        if not page.records:
            return found, after


def settle() -> None:
    """Wait until nothing older than what is stored runs on this server, where other databases' work counts too."""

    def is_settled():
        with connection.cursor() as cursor:
            cursor.execute("SELECT pg_snapshot_xmin(pg_current_snapshot()) > max(xid) FROM judging_ledgerrecord WHERE xid < '1000000000'")
            return cursor.fetchone()[0]

    # Another process of the run can be in the middle of a migration.
    until(is_settled, seconds=500, pause=0.02)


def stored() -> set[tuple]:
    return set(LedgerRecord.objects.values_list("thread", "n"))


@pytest.fixture
def under_way(one_problem):
    """A submission whose transaction is still open on another connection: `finish()` commits it, `undo()` does not."""
    feed.read()
    entered, leave = threading.Event(), threading.Event()
    outcome = {"commit": True}

    def late() -> None:
        try:
            with transaction.atomic():
                with connection.cursor() as cursor:
                    cursor.execute(
                        "INSERT INTO judging_ledgerrecord (thread, n, at, v, type, job, actor, data, after, hash) "
                        "VALUES (gen_random_uuid(), 1, now(), 1, 'submitted', gen_random_uuid(), 'x', '{}', '', '')"
                    )
                entered.set()
                leave.wait(20)
                transaction.set_rollback(not outcome["commit"])
        finally:
            connections.close_all()

    thread = threading.Thread(target=late)
    thread.start()
    assert entered.wait(20)

    def end(*, commit: bool) -> None:
        outcome["commit"] = commit
        leave.set()
        thread.join(20)

    yield end
    end(commit=False)


def test_every_record_comes_once_and_each_thread_in_its_order(past):
    settle()
    found, _ = everything(limit=3)

    assert len(found) == len(set(found))
    assert set(found) == stored()
    for thread in {thread for thread, _ in found}:
        assert [n for name, n in found if name == thread] == sorted(n for name, n in found if name == thread)


def test_a_record_is_read_as_it_was_written(past):
    settle()
    record = feed.read(limit=1).records[0]
    row = LedgerRecord.objects.get(thread=record.thread, n=record.n)

    assert (record.at, record.data, record.hash) == (row.at, row.data, bytes(row.hash))


def test_a_transaction_that_commits_late_is_never_passed_over(one_problem, under_way):
    one_problem.submit()
    early, cursor = everything()
    assert early == []

    under_way(commit=True)
    one_problem.submit()
    settle()

    late, _ = everything(cursor)
    assert len(late) == 3
    assert set(late) == stored()


def test_one_that_is_rolled_back_holds_nothing_up_afterwards(one_problem, under_way):
    one_problem.submit()
    _, cursor = everything()
    under_way(commit=False)
    settle()

    found, _ = everything(cursor)

    assert set(found) == stored()


def test_a_reader_by_ids_would_have_lost_the_late_one(one_problem, under_way):
    """Why there is a feed at all: the late record has the lower id."""
    one_problem.submit()
    last = LedgerRecord.objects.latest("id").id
    under_way(commit=True)

    assert LedgerRecord.objects.filter(id__lt=last).count() == 1


def test_an_empty_page_moves_the_cursor_on(past):
    settle()
    _, cursor = everything()

    assert feed.read(cursor).records == ()
    assert feed.read(cursor, lanes=[]).records == ()
    assert Cursor.read(str(cursor)) == cursor


def test_only_the_lanes_that_were_asked_for_come(one_problem, box_1):
    one_problem.submit()
    other = one_problem.other_lane()
    receipt = one_problem.submit(lane=other)
    settle()

    found, cursor = everything(lanes=[other])
    report(claimed(box_1))
    report(claimed(box_1))
    settle()
    more, _ = everything(cursor, lanes=[other])

    thread = LedgerRecord.objects.get(job=receipt.job, n=1).thread
    assert found == [(thread, 1)]
    assert more == [(thread, 2), (thread, 3)]


def test_after_a_restore_old_cursors_are_refused_and_everything_is_read_again(past, one_problem):
    settle()
    before, cursor = everything()
    # Another server: its transaction numbers are below those that came with the dump.
    damage("UPDATE judging_feedepoch SET server = 'another/1'")
    damage("UPDATE judging_ledgerrecord SET xid = (xid::text::bigint + 1000000000)::text::xid8")
    one_problem.submit()

    with pytest.raises(CursorOutdated):
        feed.read(cursor)
    settle()
    found, cursor = everything(limit=4)
    one_problem.submit()
    settle()
    more, _ = everything(cursor)

    assert FeedEpoch.objects.count() == 2
    assert set(before) <= set(found)
    assert set(found) | set(more) == stored()
    assert not set(found) & set(more)


def copied(*tables: str) -> dict[str, bytes]:
    """The rows of these tables, as pg_dump writes them."""
    with connection.cursor() as cursor:
        kept = {}
        for table in tables:
            with cursor.copy(f"COPY {table} TO STDOUT") as copy:
                kept[table] = b"".join(copy)
    return kept


def restore(kept: dict[str, bytes]) -> None:
    """Put the rows back in the place of those that are there, as pg_restore does."""
    with past_the_triggers() as cursor:
        for table, rows in kept.items():
            cursor.execute(f"DELETE FROM {table}")
            with cursor.copy(f"COPY {table} FROM STDIN") as copy:
                copy.write(rows)


def test_a_backup_restored_into_the_same_database_is_noticed_and_its_lost_records_are_taken_back(past, one_problem):
    settle()
    everything()
    backup = copied("judging_feedepoch", "judging_ledgerrecord")
    lost = one_problem.submit().job
    settle()
    read, cursor = everything()
    assert {(record.thread, record.n) for record in LedgerRecord.objects.filter(job=lost)} <= set(read)

    restore(backup)
    one_problem.submit()
    settle()

    with pytest.raises(CursorOutdated):
        feed.read(cursor)
    found, later = everything()
    assert set(found) == stored()
    assert set(read) - set(found)

    restore(backup)
    feed.read()
    with pytest.raises(CursorOutdated):
        feed.read(later)


def test_a_server_that_was_started_again_may_stand_on_restored_files(past):
    _, cursor = everything()
    damage("UPDATE judging_feedepoch SET server = server || '0', xid = pg_current_xact_id()")

    with pytest.raises(CursorOutdated):
        feed.read(cursor)


@pytest.mark.parametrize("text", ["", "1", "1.2", "1.2.x", "1.-2.3", "1.2.3.4", f"1.2.{10**20}", "1.2.³"])
def test_what_is_no_cursor_is_malformed(text):
    with pytest.raises(MalformedRequest):
        Cursor.read(text)


def test_the_transaction_number_is_no_part_of_what_was_sealed(past):
    with past_the_triggers() as cursor:
        cursor.execute("UPDATE judging_ledgerrecord SET xid = '7'")

    equal()
