"""The queue in memory, written from the documents alone: the second opinion that every other store is compared with.

See docs/develop/queue.md, and queue.md, runner-protocol.md and channel.md in docs/reference/.

This package shares no line with what it judges, keeps mutable things where the store keeps
rows, and has one lock where the store has one a thread. A whole number is its clock.

things      jobs, leases, threads, and how a job leaves a runner's hands
store       what there is, which job is offered, what ends by the clock
holders     the verbs of authors and runners
channel     the verbs of the runner channel, the second part
operators   the verbs of operators, and what anybody may read
needs       the third part: what a job needs, its place, and the class that it lends
causes      why no runner can claim a job
dependent   the third part's verbs: runs, generating, carrying over
"""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from queue_contract.channel import ChannelClient
from queue_contract.interface import Act, Id, Refused
from queue_contract.model.channel import Channel
from queue_contract.model.dependent import ClientWithNeeds
from queue_contract.model.needs import StoreWithNeeds
from queue_contract.model.operators import Operators
from queue_contract.model.store import Store


class ModelClient(Channel, Operators):
    """Every verb. Each checks everything before it changes anything."""


class Model(Store):
    """The queue in memory: `client()` gives the verbs."""

    @contextmanager
    def client(self) -> Iterator[ChannelClient]:
        yield ModelClient(self)

    def in_order(self, job: Id, *acts: Act) -> list[Any]:
        """One lock for everything makes any order one after the other."""
        answers: list[Any] = []
        for act in acts:
            try:
                with self.client() as client:
                    answers.append(act(client))
            except Refused as refused:
                answers.append(refused)
        return answers


class ModelWithNeeds(StoreWithNeeds, Model):
    """The same queue with the rules of the third part too."""

    @contextmanager
    def client(self) -> Iterator[ClientWithNeeds]:
        yield ClientWithNeeds(self)
