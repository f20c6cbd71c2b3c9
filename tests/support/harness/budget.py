"""Keep the gate short: a test fails if it makes too many SQL statements.

Unlike seconds, their number is the same on every machine. pytest loads this file as a plugin.
"""

from contextlib import contextmanager

import pytest

from tests.support.harness.levels import EXHAUSTIVE, level_of

MOST_STATEMENTS = 1200
EXCEPTIONS = (
    # The two promises, and the queue's contract with its races and kills.
    "tests/system/compatibility/",
    "tests/system/upgrade/",
    "tests/contract/",
    "tests/judging/queue/test_at_once.py",
    "tests/judging/queue/test_fallback_fates.py",
    "tests/judging/queue/test_no_event_starves.py",
    "tests/judging/queue/test_races.py",
    "tests/judging/queue/test_shared_pool.py",
    "tests/judging/queue/test_who_can_take.py",
    "tests/judging/machine/test_crowd.py",
    "tests/system/overlaps/",
    "tests/system/secrets_kept/",
    "tests/system/term/",
    "tests/system/kill/test_killed_sessions.py",
    # It opens each page twice, to compare their costs.
    "tests/judging/alerts/test_kinds.py::test_a_thousand_runners",
    # Each case makes one change twice: unconfirmed, and confirmed.
    "tests/contests/changes/test_same_question.py",
    # Each imports a problem, and guards its verdicts.
    "tests/contests/problems/test_holds.py",
    # It guards a verdict, and needs a whole trial for that.
    "tests/contests/problems/test_default_python.py::test_a_solution_that_passes_only_in_pypy",
    "tests/contests/problems/test_default_python.py::test_a_program_that_waits_for_the_first_trial",
    # It opens the overview, Health and three lists.
    "tests/contests/admin/test_waits_are_told.py::test_runs_that_bring_no_result",
    # It adds problems until their drop is too large.
    "tests/system/hostile/test_packages.py::test_problems_that_link_to_the_same_files",
    # They guard the grades.
    "tests/contests/features/gradebook/test_any_corrections.py",
    "tests/contests/features/gradebook/test_settled.py",
    "tests/contests/site/test_points.py",
    "tests/contests/standings/test_own_points.py",
    # It corrects a problem, and answers its doubt.
    "tests/contests/api/test_whole_contest.py::test_warnings_are_checked",
    # The journeys.
    "tests/judging/channel/test_agent.py",
    "tests/system/browser/test_team.py",
    "tests/system/kill/test_killed_runner.py",
    # The sweeps for secrets. The gate has one role and phase of each.
    "tests/contests/admin/test_foreign.py",
    "tests/contests/admin/test_helper_roles.py",
    "tests/contests/admin/test_matrix.py",
    "tests/contests/admin/test_scope.py",
    "tests/contests/admin/test_two_organizers.py",
    "tests/contests/api/test_foreign.py",
    "tests/contests/features/colleagues/test_every_address.py",
    "tests/contests/features/contest_api/test_reading.py",
    "tests/contests/site/test_failed_test.py",
    "tests/contests/problems/test_life_of_a_problem.py",
    "tests/contests/changes/test_hidden_twins.py",
    "tests/contests/site/test_access.py",
    "tests/contests/site/test_confinement.py",
    "tests/contests/site/test_access_in_a_class.py",
    "tests/contests/site/test_api_and_pages.py",
    "tests/contests/standings/test_independence.py",
)
"""How the names of the tests begin that may cost more."""


class Meter:
    """Counts what all threads of this process send through Django."""

    def __init__(self):
        self.statements = 0

    def __call__(self, execute, *arguments):
        self.statements += 1
        return execute(*arguments)

    def attach(self, connection, **_):
        if self not in connection.execute_wrappers:
            # Django takes a test's own wrapper from the end of this list.
            connection.execute_wrappers.insert(0, self)

    @contextmanager
    def paused(self):
        before = self.statements
        try:
            yield
        finally:
            self.statements = before


METER = Meter()
"""tests/conftest.py attaches it to each connection."""


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup():
    METER.statements = 0


@pytest.hookimpl(wrapper=True)
def pytest_fixture_setup(fixturedef):
    if fixturedef.scope == "function":
        return (yield)
    # The order decides which test sets up a shared fixture.
    with METER.paused():
        return (yield)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_call(item):
    result = yield
    has_budget = level_of(item) != EXHAUSTIVE and not item.nodeid.startswith(EXCEPTIONS)
    if has_budget and METER.statements > MOST_STATEMENTS:
        cost = f"{METER.statements} SQL statements, and the gate allows {MOST_STATEMENTS}"
        remedy = "Make it cheaper, or mark it `exhaustive`."
        pytest.fail(f"This test made {cost}. {remedy}", pytrace=False)
    return result
