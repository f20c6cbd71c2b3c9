"""The contract's third part: jobs that need something of a runner, or wait for another job. A store may leave it out.

Every lane is a problem of a contest here. It begins with version 1, which needs nothing.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any, Literal, Protocol

from queue_contract.interface import Client, Delivery, Id, Receipt, Store

RUN_TYPE = "run@1"
GENERATING_TYPE = "generate-tests@1"
GENERATED = "Generated"
"""The verdict of a generating job that has brought the tests."""
LANGUAGES = ("cpp", "java", "python3")
"""Every store knows these. It knows another name only while an approved runner declares it."""
RUN_WAIT = 120
"""Seconds after which a sweep cancels a run that waits."""
LONGEST_PAUSE = 60
"""Seconds for which a generating job gives way to work of its own class."""

Cause = Literal[
    "maintenance",
    "paused",
    "external off",
    "no tests",
    "no runner",
    "no time limit",
    "no feature",
    "no language",
    "runners away",
]
"""Why no runner can claim a job. Where several hold, the first of this list is told.

`no runner`: no approved runner has the job's type, flag and pool. `runners away`: those that fit are paused or silent.
"""
STANDSTILL = frozenset({"maintenance", "paused", "external off", "no runner", "runners away"})
"""With these causes a whole lane waits. A store may still show its jobs a place, which it leaves out here."""


@dataclass(frozen=True, slots=True)
class Wait:
    """What the team reads of a waiting job: a cause, or else its place in line, where 1 is next."""

    cause: Cause | None = None
    place: int | None = None


class NeedsClient(Client, Protocol):
    """A client of a store that knows what jobs need.

    Its `sweep` also opens the attempts of rejudgings, sends and follows generating jobs, carries jobs over to a version that
    can be judged, and cancels runs that have waited too long.
    """

    def submit(self, lane: Id, *, language: str = "", rivals: int = 0, **how: Any) -> Receipt:
        """As in the first part, at the lane's newest version.

        While an earlier submission of the author waits, this one lets `rivals` later ones pass.
        """

    def start_run(self, lane: Id, *, author: Id, language: str = "") -> Receipt:
        """A team tries a program out. Refused as `run.unfinished` while its last run is open."""

    def give_way(self, job: Id, token: Id, runner: Id, *, paused_seconds: float = 0) -> Delivery | None:
        """The holder of long work keeps it, and claims what is more urgent."""

    def publish(self, lane: Id, *, tests: bool = True, time_limit: bool = True, features: tuple[str, ...] = ()) -> int:
        """The lane's problem gets its next version, which may lack its tests or a time limit. Return its number."""

    def set_time_limit(self, lane: Id) -> None:
        """The lane gets a time limit of its own, for all versions."""

    def rejudge_many(self, submissions: tuple[Id, ...], *, priority: int | None = None) -> None:
        """Begin a rejudging. Sweeps open its attempts, but none while the lane's newest version lacks its tests."""

    def generating(self, lane: Id) -> Id | None:
        """Return the latest job that was sent to generate the tests of the lane's newest version."""

    def generate_again(self, lane: Id) -> None:
        """Send a new generating job. Refused as `generating.notFailed` unless a sweep has seen the last one fail."""

    def store_tests(self, lane: Id) -> bool:
        """Make the next version of the tests that a sweep has found generated, and carry over. Return False if there are none."""

    def version(self, job: Id) -> int:
        """Return the number of the version that judges a job."""

    def told_to_team(self, job: Id) -> Wait:
        """Return what the team reads of a queued job."""

    def told_to_operator(self, job: Id) -> Cause | None:
        """Return the cause that an operator reads of a queued job."""


class NeedsStore(Store, Protocol):
    """A store whose clients are `NeedsClient`s."""

    def lane(self, *, event: int = 0, **how: Any) -> Id:
        """As in the first part. Lanes with the same `event` share a turn, and 0 means no event."""

    def runner(self, *, languages: tuple[str, ...] | None = None, features: tuple[str, ...] | None = None, **how: Any) -> Id:
        """As in the first part. Without `languages` it takes every language.

        Without `features` it is of another maker, and takes every version that has its tests.
        """
