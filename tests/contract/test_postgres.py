"""The contract, kept by Assize on PostgreSQL."""

import pytest

from judging.ledger.audit import audit
from judging.models import AuditResult
from queue_contract.cases import ChannelContract, NeedsContract, QueueContract
from tests.contract.postgres import PostgresStore
from tests.contract.postgres_channel import PostgresChannelStore
from tests.contract.postgres_needs import PostgresNeedsStore

CLOSE_TO_A_DEADLINE = {
    "test_after_ten_minutes_it_waits_for_nobody",
    "test_a_runner_that_answers_keeps_its_job_beyond_the_problems_time",
    "test_a_runner_that_never_responds_keeps_its_job_until_the_deadline_it_was_told",
    "test_a_renewed_lease_is_not_taken_at_its_first_deadline",
    "test_at_its_limit_to_the_second_it_goes_on",
    "test_the_deadline_is_written_every_ten_seconds_at_most_and_never_shortened",
}
"""These act seconds before a deadline. With a running clock, a slow machine comes too late."""


@pytest.fixture(autouse=True)
def stop_clock_close_to_a_deadline(request):
    if request.function.__name__ in CLOSE_TO_A_DEADLINE:
        request.getfixturevalue("still_clock")


@pytest.mark.quick
class TestPostgres(QueueContract):
    """The verbs of judging.queue on the test database, its clock moved by the fixture."""

    @pytest.fixture
    def store(self, clock):
        yield PostgresStore(clock)
        _is_explained()


class TestPostgresOnTheChannel(ChannelContract):
    """The second part."""

    @pytest.fixture
    def store(self, clock):
        yield PostgresChannelStore(clock)
        _is_explained()


class TestPostgresWithNeeds(NeedsContract):
    """The third part."""

    @pytest.fixture
    def store(self, clock):
        yield PostgresNeedsStore(clock)
        _is_explained()


def _is_explained() -> None:
    """Whatever a case did, the ledger explains it."""
    outcome = audit()
    assert outcome.result == AuditResult.EQUAL, outcome.words
