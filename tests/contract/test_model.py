"""The contract, kept by the queue in memory: the second opinion is itself examined."""

import inspect
from collections.abc import Callable
from contextlib import nullcontext
from typing import Any

import pytest

from queue_contract.cases import ChannelContract, NeedsContract, QueueContract
from queue_contract.cases.claims import Ordering
from queue_contract.cases.operator_actions import Rejudging
from queue_contract.cases.races import Racing
from queue_contract.cases.returned_jobs import Returning
from queue_contract.cases.submissions import Submitting
from queue_contract.model import Model, ModelWithNeeds


class TestModel(QueueContract):
    """No database."""

    @pytest.fixture
    def store(self):
        return Model()


class TestModelWhoseUrgentJobsEndTheirThread(Submitting, Ordering, Rejudging, Returning):
    """A store may follow the wider rule: the contract says how it tells so, and takes it."""

    urgent_ends_thread = True

    @pytest.fixture
    def store(self):
        return Model(urgent_ends_thread=True)


class TestModelOnTheChannel(ChannelContract):
    """The second part."""

    @pytest.fixture
    def store(self):
        return Model()


class TestModelWithNeeds(NeedsContract):
    """The third part."""

    @pytest.fixture
    def store(self):
        return ModelWithNeeds()


class Unlocked(Model):
    """The same queue for one client at a time."""

    def __init__(self) -> None:
        super().__init__()
        self.lock = nullcontext()  # type: ignore[assignment]


@pytest.mark.parametrize("race", [name for name in vars(Racing) if name.endswith(("wherever_they_meet", "wherever_a_claim_meets_it"))])
def test_a_store_without_a_lock_fails_every_time(race):
    store = Unlocked()
    has: dict[str, Callable[[], Any]] = {"lane": store.lane, "box_1": store.runner, "box_2": store.runner, "store": lambda: store}
    with store.client() as queue:
        case = getattr(Racing(), race)
        given = {name: has[name]() if name in has else queue for name in inspect.signature(case).parameters}

        with pytest.raises(AssertionError):
            case(**given)
