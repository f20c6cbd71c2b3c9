"""The number of queries in the frequent calls of runners and teams: each is a round trip that holds a thread."""

import pytest
from django.db import connection
from django.db.models.sql.compiler import SQLCompiler
from django.test.utils import CaptureQueriesContext

from contests.visibility.access import Role
from judging import queue
from judging.queue import Report
from tests.factories import STANDARD_IO, box, claimed, submission, work
from tests.support.jobs.plans import JIT_ABOVE_COST, estimated_cost

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.quick]


@pytest.fixture
def asked():
    """The statements of a block, each by its first function, table or word."""
    return lambda: CaptureQueriesContext(connection)


def functions(context):
    """Return the queries of a block: the functions of the queue by name, transactions by their words, the rest as `other`."""
    names = ("judge_authenticate", "judge_pick", "jobs_done", "judge_lock", "judge_write", "pg_notify", "BEGIN", "COMMIT")
    return [next((name for name in names if name in query["sql"]), query["sql"].strip()[:60]) for query in context.captured_queries]


def test_a_claim_reads_once_and_writes_once(asked):
    submission()
    machine = box()

    with asked() as context:
        queue.claim(machine.id)

    assert functions(context) == ["BEGIN", "judge_pick", "judge_write", "COMMIT"]


def test_a_claim_in_vain_asks_once(asked):
    machine = box()

    with asked() as context:
        queue.claim(machine.id)

    assert functions(context) == ["BEGIN", "judge_pick", "COMMIT"]


def test_no_statement_of_a_runners_calls_looks_worth_jit(asked):
    """Behind a pooler JIT can be on. To compile a claim takes over a hundred times as long as to run it."""
    submission()
    machine = box()

    with asked() as context:
        row = claimed(machine).row
        queue.renew(row.id, token=row.token, runner=machine.id, lease_seconds=3000)
        queue.report(row.id, Report(verdict="Accepted"), token=row.token, runner=machine.id)

    statements = [query["sql"] for query in context.captured_queries if query["sql"] not in ("BEGIN", "COMMIT")]
    assert max(map(estimated_cost, statements)) < JIT_ABOVE_COST / 10


def test_a_renewal_reads_once_and_writes_once(asked):
    submission()
    machine = box()
    row = claimed(machine).row

    with asked() as context:
        queue.renew(row.id, token=row.token, runner=machine.id, lease_seconds=3000)

    assert functions(context) == ["BEGIN", "judge_lock", "judge_write", "COMMIT"]


def test_a_report_reads_once_and_writes_twice(asked):
    submission()
    machine = box()
    row = claimed(machine).row

    with asked() as context:
        queue.report(row.id, Report(verdict="Accepted"), token=row.token, runner=machine.id)

    # Outside a server the word to those who wait is a statement of its own; a server gathers many into one.
    assert functions(context) == ["BEGIN", "judge_lock", "jobs_done", "judge_write", "COMMIT", "pg_notify"]


def test_a_runners_call_asks_who_it_is_and_whether_the_doors_are_open_at_once(asked, client):
    submission()
    machine = box()

    with asked() as context:
        answer = client.post("/api/v1/runner/jobs/claim", data="{}", content_type="application/json", headers=machine.bearer)

    assert answer.status_code == 200
    # The other one notes, every half minute, that the runner was seen.
    assert [name for name in functions(context) if not name.startswith("UPDATE")] == [
        "judge_authenticate",
        "BEGIN",
        "judge_pick",
        "judge_write",
        "COMMIT",
    ]


@pytest.mark.parametrize("problem_type", [STANDARD_IO, "riddle@1"])
def test_a_runners_claim_builds_no_query_anew(client, monkeypatch, problem_type):
    """To build and plan a join takes several times as long as the whole claim."""
    into = work(problem_type=problem_type)
    for _ in range(2):
        submission(into)
    machine = box(problem_types=(problem_type,))

    def claim():
        return client.post("/api/v1/runner/jobs/claim", data="{}", content_type="application/json", headers=machine.bearer)

    assert claim().status_code == 200
    monkeypatch.setattr(SQLCompiler, "execute_sql", lambda *_, **__: pytest.fail("A queryset was run."))

    assert claim().status_code == 200


@pytest.mark.gate
def test_the_form_takes_a_submission_with_17_statements_and_builds_no_query_anew(asked, cup, monkeypatch):
    cup.at("running")
    team = cup.browser(Role.TEAM)

    def send(number):
        form = {"key": "one", "problem": "A", "language": "python3", "code": f"print({number})"}
        return team.post("/contests/cup/submit", form, headers={"X-Requested-With": "fetch"})

    # The first one also notes the visit, and reads the problems.
    assert send(1).status_code == 201
    with monkeypatch.context() as patch, asked() as context:
        patch.setattr(SQLCompiler, "execute_sql", lambda *_, **__: pytest.fail("A queryset was run."))
        answer = send(2)

    assert answer.status_code == 201
    assert len([name for name in functions(context) if name not in ("BEGIN", "COMMIT", "pg_notify")]) == 17
