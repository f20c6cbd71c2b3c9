"""The pages that a claim reads, counted by the database itself, so that a busy machine does not matter."""

import json
from concurrent.futures import ThreadPoolExecutor

import pytest
from django.db import connection, transaction

from judging import queue
from judging.capacity.queries import with_contact
from judging.rules.job_needs import JobNeeds
from judging.transactions import joint_transaction
from runners.models import Runner
from tests.benchmarks.filler import fill
from tests.benchmarks.load import FOREIGN, library, machines
from tests.support.harness.patience import until
from tests.support.jobs.plans import READINGS, pages_read, truncate_tables

LANES = 200
MOST_BUFFERS = 250
# More rows make the indexes deeper, which costs a pick four to six pages.
MOST_GROWTH = 10
PICK = "SELECT answer, thread FROM judge_pick(%s, '45 s', '2 min')"
SCANS = "SELECT relname, seq_scan FROM pg_stat_xact_user_tables WHERE relname = ANY(%s) ORDER BY relname"
# Tables that grow with the queue, its past, or the number of runners.
LARGE = ["judging_thread", "judging_job", "judging_submission", "judging_submissionfile", "judging_ledgerrecord", "judging_delivery"]
# Plans are made for these calls of a connection, and kept from then on.
PLANNED = 8

pytestmark = pytest.mark.django_db(transaction=True)


def run(statement, *values):
    """A statement's rows."""
    with connection.cursor() as cursor:
        cursor.execute(statement, values)
        return cursor.fetchall() if cursor.description else []


def test_what_a_claim_writes_has_at_most_one_check_a_table():
    """Each CHECK is read and compiled anew for each statement that writes: rules of a row belong into its table's one function.

    The result's and the runner's, which a report writes too, have two and four.
    """
    rows = run(
        "SELECT r.relname, count(c.oid) FROM pg_class r LEFT JOIN pg_constraint c ON c.conrelid = r.oid AND c.contype = 'c'"
        " WHERE r.relname = ANY(%s) GROUP BY r.relname",
        ["judging_job", "judging_thread", "judging_delivery", "judging_ledgerrecord", "judging_result", "runners_runner"],
    )

    found = dict(rows)
    assert (found.pop("judging_result"), found.pop("runners_runner")) == (2, 4)
    assert found == {"judging_job": 1, "judging_thread": 1, "judging_delivery": 0, "judging_ledgerrecord": 1}


def queued(count, *, foreign, pool="default", blocked=False, lacking=False):
    """A queue of `count` in 200 lanes, all of them foreign but the last, whose job is the youngest; the runner of that one."""
    truncate_tables()
    into, runner = library(lanes=LANES), machines(1)[0].id
    run("UPDATE judging_lane SET problem_type = %s, pools = %s WHERE id = ANY(%s)", foreign, [pool], into.lanes[:-1])
    fill(connection.connection, into, count, lanes=into.lanes[-1:] if lacking else into.lanes[:-1], start="2020-01-01", blocked=blocked)
    fill(connection.connection, into, 20, lanes=into.lanes[-1:], start="2021-01-01")
    if lacking:
        run(
            "UPDATE judging_thread SET head_needs = %s WHERE head_created_at < '2021-01-01'",
            JobNeeds(str(into.version), "java", is_of_team=True).to_json(),
        )
        run("UPDATE runners_runner SET languages = '{python3}', missing_languages = '{java}'")
    grow_old()
    # While another session has an older snapshot, VACUUM keeps the old versions of updated rows, and a pick would read them.
    until(vacuum_leaves_no_dead_rows, pause=0.2)
    return runner


def vacuum_leaves_no_dead_rows():
    run(f"VACUUM (ANALYZE, INDEX_CLEANUP ON) judging_installation, runners_runner, judging_lane, {', '.join(LARGE)}")
    return not any(counted("n_dead_tup").values())


def grow_old():
    """A source for each submission, a past delivery and a record for each job: of an empty table every plan is a scan."""
    with transaction.atomic():
        run("SET LOCAL session_replication_role = replica")
        run(
            "INSERT INTO judging_submissionfile (submission_id, position, name, file_name, file_id)"
            " SELECT id, 0, 'source', 'main.py', gen_random_uuid() FROM judging_submission"
        )
        run(
            "INSERT INTO judging_delivery (token, job_id, fence, runner_id, claimed_at, ended_at, ending)"
            " SELECT gen_random_uuid(), id, 1000, gen_random_uuid(), now(), now(), 'released' FROM judging_job"
        )
        run(
            "INSERT INTO judging_ledgerrecord (thread, n, at, v, type, job, actor, data, after, hash)"
            " SELECT gen_random_uuid(), 1, now(), 1, 'heard', id, 'system', '{}', '', '' FROM judging_job"
        )


def buffers(runner):
    """Count the database pages that a pick touches, once its plans are kept."""
    for _ in range(PLANNED):
        (answer, _thread) = run(PICK, runner)[0]
        assert answer == "ready"
    return pages_read(PICK, runner)


CASES = {
    "all of it mine": {"foreign": "bench@1"},
    "of a foreign type": {"foreign": FOREIGN},
    "of a foreign pool": {"foreign": "bench@1", "pool": "elsewhere"},
    "all blocked by siblings": {"foreign": "bench@1", "blocked": True},
}


def scans_nothing(runner):
    with joint_transaction():
        before = run(SCANS, LARGE)
        for _ in range(PLANNED):
            queue.claim(runner)
        return run(SCANS, LARGE) == before


def judge_some(runner):
    for _ in range(PLANNED):
        job = queue.claim(runner)
        assert isinstance(job, queue.ClaimedJob)
        row = job.row
        queue.renew(row.id, token=row.token, runner=runner, lease_seconds=900)
        queue.report(row.id, queue.Report(verdict="Accepted"), token=row.token, runner=runner)


def counted(column):
    run("SELECT pg_stat_force_next_flush()")
    return dict(run(f"SELECT relname, {column} FROM pg_stat_user_tables WHERE relname = ANY(%s)", LARGE))


def test_a_whole_claim_and_its_report_scan_no_table_that_grows():
    runner = queued(3_000, foreign=FOREIGN)
    before = counted("seq_scan")

    judge_some(runner)

    assert counted("seq_scan") == before


def test_a_claim_that_finds_no_job_plans_nothing_anew():
    """Each waiting runner repeats this claim, and planning it takes longer than running it."""
    library(lanes=1)
    runner = machines(1)[0].id
    for _ in range(PLANNED):
        queue.claim(runner)

    # Autovacuum can drop a kept plan at any time.
    plans = [plans_made(lambda: queue.claim(runner)) for _ in range(READINGS)]

    assert min(plans) == 0
    assert plans_made(lambda: run("SELECT 1")) == 1


def plans_made(act):
    """Count the plans that PostgreSQL makes meanwhile, also inside functions."""
    messages = []

    def note(notice):
        messages.append(notice.message_primary)

    run("SET log_planner_stats = on; SET client_min_messages = log")
    connection.connection.add_notice_handler(note)
    try:
        act()
    finally:
        connection.connection.remove_notice_handler(note)
        run("RESET log_planner_stats; RESET client_min_messages")
    return messages.count("PLANNER STATISTICS")


@pytest.mark.exhaustive
@pytest.mark.parametrize("foreign", [20, 0], ids=["by the full search", "by the shortcut"])
def test_plans_that_were_made_on_a_new_site_read_few_rows_of_its_first_burst(foreign):
    truncate_tables()
    into, runner = library(lanes=2), machines(1)[0].id
    run("UPDATE judging_lane SET problem_type = %s WHERE id = %s", FOREIGN, into.lanes[1])
    fill(connection.connection, into, foreign, lanes=into.lanes[1:], start="2019-01-01")
    fill(connection.connection, into, PLANNED, lanes=into.lanes[:1], start="2020-01-01")
    run(f"VACUUM ANALYZE {', '.join(LARGE)}")
    judge_some(runner)

    assert_a_burst_is_not_read_whole(into, runner)


@pytest.mark.exhaustive
@pytest.mark.parametrize("past", [0, 3_000])
def test_plans_that_were_made_on_an_idle_site_read_few_rows_of_a_burst(past):
    truncate_tables()
    into, runner = library(lanes=1), machines(1)[0].id
    fill(connection.connection, into, past, lanes=into.lanes, start="2020-01-01", blocked=True)
    until(vacuum_leaves_no_dead_rows, pause=0.2)
    for _ in range(PLANNED):
        assert queue.claim(runner) is queue.Nothing.WANT_OF_WORK

    assert_a_burst_is_not_read_whole(into, runner)


def assert_a_burst_is_not_read_whole(into, runner):
    burst = 2_000

    def grow():
        connection.ensure_connection()
        fill(connection.connection, into, burst, lanes=into.lanes[:1], start="2021-01-01")
        grow_old()
        run("SELECT pg_stat_force_next_flush()")
        connection.close()

    # On another connection: switching the triggers off would make this one forget its plans.
    with ThreadPoolExecutor() as other:
        other.submit(grow).result()
    before = counted("seq_tup_read + idx_tup_fetch")

    judge_some(runner)

    read = {table: rows - before[table] for table, rows in counted("seq_tup_read + idx_tup_fetch").items()}
    assert max(read.values()) < burst, read


@pytest.mark.exhaustive
@pytest.mark.parametrize("case", CASES.values(), ids=CASES)
def test_a_claim_scans_no_large_table_and_what_it_reads_does_not_grow_with_the_queue(case):
    runner = queued(3_000, **case)
    few = buffers(runner)
    assert scans_nothing(runner)
    many = buffers(queued(20_000, **case))

    assert many <= MOST_BUFFERS
    assert many <= few + MOST_GROWTH


@pytest.mark.exhaustive
def test_a_claim_steps_over_all_jobs_in_a_language_that_the_runner_lacks():
    assert buffers(queued(10_000, foreign=FOREIGN, lacking=True)) <= MOST_BUFFERS


def test_a_claim_steps_over_a_short_queue_in_a_language_that_the_runner_lacks():
    """With fewer than 100 jobs, the pick asks whether any of them is for the runner."""
    # It reads 250 or 260 pages, by chance. To ask for each job would take over 800.
    assert buffers(queued(70, foreign=FOREIGN, lacking=True)) <= 300


@pytest.mark.exhaustive
def test_a_claim_does_not_read_the_waiting_jobs_of_each_event():
    runner = queued(10_000, foreign="bench@1")
    in_one = buffers(runner)
    run("UPDATE judging_lane SET event = id; UPDATE judging_thread SET head_turn = lane_id")
    # Only a runner's first claim looks at all events.
    queue.claim(runner)
    until(vacuum_leaves_no_dead_rows, pause=0.2)

    assert buffers(runner) < 2 * in_one


def test_a_hall_with_new_keys_is_not_searched_once_for_each_runner():
    truncate_tables()
    machines(500)
    machines(500)
    run("UPDATE runners_runner SET last_seen_at = registered_at; ANALYZE runners_runner")

    plan = with_contact(Runner.objects.all()).explain(analyze=True, buffers=True, format="json")

    pages_a_runner = json.loads(plan)[0]["Plan"]["Shared Hit Blocks"] / 1000
    # It is 10 to 18, by the plans that earlier tests have left in this session.
    with connection.cursor() as cursor:
        cursor.execute("SELECT relpages FROM pg_class WHERE relname = 'runners_runner'")
        [pages_of_table] = cursor.fetchone()
    assert pages_a_runner < pages_of_table / 2
