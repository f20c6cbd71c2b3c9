"""Choosing an opinion reads about as much on an old and busy site as on a small one."""

import pytest
from django.db import connection, transaction
from django.test.utils import CaptureQueriesContext

from config.db_backend.call import unlimited
from tests import factories
from tests.benchmarks import population

DRAWN = """
CREATE TEMPORARY TABLE drawn AS
SELECT g, now() - CASE WHEN g > %(old)s THEN interval '1 hour' ELSE interval '9 days' END + g * interval '10 ms' AS at,
    gen_random_uuid() AS submission, gen_random_uuid() AS thread, gen_random_uuid() AS job, %(author)s::uuid AS author,
    'completed' AS state, %(runner)s::uuid AS runner, %(lane)s::uuid AS lane, 'Accepted' AS verdict
FROM generate_series(1, %(count)s) g
"""
CONFIRMED = """
INSERT INTO contests_verdictcheck (result_id, asked_at, finding, found_at, suspects, finished)
SELECT job, at, 'confirmed', at, '{}', '{}' FROM drawn WHERE g <= %(old)s
"""


def add_verdicts(lesson, runner, *, old, unchecked):
    values = {"old": old, "count": old + unchecked, "author": lesson.ada.id, "runner": runner.id, "lane": lesson.problem.lane_id}
    values |= {"version": lesson.problem.problem.versions.get().id, "source": factories.stored_file().id}
    with unlimited(), transaction.atomic(), connection.cursor() as cursor:
        cursor.execute("SET LOCAL session_replication_role = replica; SET LOCAL statement_timeout = 0")
        for statement in (DRAWN, *population.FROM_DRAWN, CONFIRMED, "DROP TABLE drawn", "ANALYZE"):
            cursor.execute(statement, values)


def rows_read(plan):
    own = (plan["Actual Rows"] + plan.get("Rows Removed by Filter", 0)) * plan["Actual Loops"]
    return own + sum(map(rows_read, plan.get("Plans", [])))


def cost_of_an_ask(runner, *, finds_work=True):
    """Return the rows that pass through all steps of its queries."""
    with CaptureQueriesContext(connection) as queries:
        assert bool(runner.ask()) is finds_work
    rows = 0
    for statement in [query["sql"] for query in queries if query["sql"].lstrip().startswith("SELECT")]:
        with connection.cursor() as cursor:
            cursor.execute(f"EXPLAIN (ANALYZE, FORMAT JSON) {statement}")
            rows += rows_read(cursor.fetchone()[0][0]["Plan"])

    return rows


@pytest.mark.exhaustive
@pytest.mark.timeout(600)
def test_a_hundred_times_the_verdicts_cost_at_most_three_times_as_much(opinion_site):
    busy, idle = opinion_site.runner("busy"), opinion_site.runner("idle")
    add_verdicts(opinion_site.lesson, busy, old=1000, unchecked=200)
    small = cost_of_an_ask(idle)

    add_verdicts(opinion_site.lesson, busy, old=99_000, unchecked=19_800)

    assert cost_of_an_ask(idle) <= 3 * small


@pytest.mark.exhaustive
def test_a_runner_that_found_nothing_does_not_walk_those_jobs_again(opinion_site):
    busy = opinion_site.runner("busy")
    add_verdicts(opinion_site.lesson, busy, old=1000, unchecked=200)
    first = cost_of_an_ask(busy, finds_work=False)

    assert cost_of_an_ask(busy, finds_work=False) < first / 10
    opinion_site.judged(opinion_site.runner("other"))
    assert busy.ask()
