"""The contract, kept by Assize on PostgreSQL."""

import pytest

from judging.ledger.audit import audit
from judging.models import AuditResult
from queue_contract.cases import ChannelContract, NeedsContract, QueueContract
from tests.contract.postgres import PostgresStore
from tests.contract.postgres_channel import PostgresChannelStore
from tests.contract.postgres_needs import PostgresNeedsStore


class TestPostgres(QueueContract):
    """The verbs of judging.queue on the test database, its clock moved by the fixture."""

    @pytest.fixture
    def store(self, clock):
        yield PostgresStore(clock)
        _is_explained()


@pytest.mark.slow
class TestPostgresOnTheChannel(ChannelContract):
    """The second part."""

    @pytest.fixture
    def store(self, clock):
        yield PostgresChannelStore(clock)
        _is_explained()


@pytest.mark.slow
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
