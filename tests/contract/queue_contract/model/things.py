"""The parts of the queue in memory: mutable objects, and the ways in which a job leaves its runner."""

from __future__ import annotations

import math
from dataclasses import dataclass, field
from typing import NoReturn

from queue_contract.interface import Id, Refused
from queue_contract.needs import RUN_TYPE

Circle = tuple[int, str]
"""A priority, and who takes turns there: "events", or "runs" within the turn of runs."""
RUNS_TURN = math.inf
PATIENCE = 600
"""Seconds in which other runners get a job before one that failed at it."""


class Timed:
    """A thing with a clock that tests move."""

    clock = 0.0


@dataclass(eq=False, frozen=True)
class Version:
    number: int = 1
    has_tests: bool = True
    has_time_limit: bool = True
    features: tuple[str, ...] = ()


@dataclass(eq=False)
class Lane:
    problem_type: str
    external: bool
    pools: frozenset[str]
    priority: int
    cap: int
    timeout: int
    event: int = 0
    paused: bool = False
    has_time_limit: bool = False
    versions: list[Version] = field(default_factory=lambda: [Version()])
    """Those of its problem. The lanes of one problem share this list."""

    @property
    def newest(self) -> Version:
        return self.versions[-1]


@dataclass(eq=False)
class Runner:
    types: frozenset[str]
    external: bool
    pools: frozenset[str]
    standing: str
    seen: float = -math.inf
    paused: bool = False
    languages: tuple[str, ...] | None = None
    features: tuple[str, ...] | None = None
    turns: dict[Circle, float] = field(default_factory=dict)
    """The turn that it took last in each circle."""


@dataclass(eq=False)
class Lease:
    token: str
    runner: Id
    granted: float
    since: float
    until: float
    latest: float
    claimed: int
    moved: int
    """When `until` was set last, as a number: of two equal deadlines the one that was set first comes first."""
    heard: bool = False
    roles: set[str] = field(default_factory=set)
    channel: bool = False
    began: float | None = None


@dataclass(eq=False)
class Thread:
    store: Timed
    lane: Lane
    jobs: list[Entry] = field(default_factory=list)


@dataclass(eq=False)
class Sent:
    thread: Thread
    author: Id | None
    lane: Id
    language: str = ""
    rivals: int = 0
    jobs: list[Entry] = field(default_factory=list)
    attempts: int = 0
    deleted: bool = False


@dataclass(eq=False)
class Outcome:
    """The outcome of a run on the channel, from its arrival on; `verdict` is None when it has none."""

    job: Entry
    token: Id
    runner: Id
    verdict: str | None
    arrived: float
    waits: bool = True


@dataclass(eq=False)
class Entry:
    id: str
    age: int
    thread: Thread
    submission: str
    attempt: int
    priority: int
    urgent: bool
    cap: int
    version: Version
    opened_at: float
    place: int
    """The lower one goes first within a class, and of two equal ones the older job."""
    was_carried_over: bool = False
    state: str = "queued"
    lease: Lease | None = None
    fence: int = 0
    deliveries: int = 0
    releases: int = 0
    refunds: int = 0
    admitted: bool = False
    outside: str | None = None
    cause: str = ""
    replaced_by: str | None = None
    voided: bool = False
    marked: bool = False
    finished_at: float | None = None
    hands: list[tuple[Id, Id]] = field(default_factory=list)
    last_claims: dict[Id, int] = field(default_factory=dict)
    """When each runner last got it, as a number."""
    failures: list[tuple[Id, float]] = field(default_factory=list)
    """The runners that held it without bringing a verdict, and when each ended; without free returns and ends by operators."""
    lost_by: set[Id] = field(default_factory=set)
    """The runners that let its lease run out, and have said nothing since."""
    outcome: Id | None = None
    lost: Id | None = None
    kept: str = ""

    @property
    def open(self) -> bool:
        return self.state in {"queued", "running"}

    @property
    def started(self) -> bool:
        return self.deliveries > 0 or self.admitted

    @property
    def is_run(self) -> bool:
        return self.thread.lane.problem_type == RUN_TYPE

    @property
    def turns(self) -> dict[Circle, float]:
        """Return the turns that a claim of this job takes, the outer one first."""
        event = self.thread.lane.event
        if self.is_run:
            return {(self.priority, "events"): RUNS_TURN, (self.priority, "runs"): event}
        return {(self.priority, "events"): event}

    @property
    def turn_in_thread(self) -> tuple[bool, bool, int]:
        """Started before not started; then urgent; then by place."""
        return not self.started, not self.urgent, self.place

    def held_on_channel(self, token: Id) -> bool:
        return self.lease is not None and self.lease.channel and self.lease.token == token

    def in_hand(self, token: Id) -> bool:
        """Held under this token on the channel, with no outcome yet."""
        return self.held_on_channel(token) and self.outcome is None

    def may_override(self, token: Id) -> bool:
        """Failed because contact with this delivery was lost, and nothing has come since."""
        return self.lost == token and self.outcome is None

    def fail_with_holder(self) -> None:
        """Remember that the runner that holds it brings no verdict."""
        assert self.lease is not None
        self.failures.append((self.lease.runner, self.thread.store.clock))

    def failed_lately(self, runner: Id) -> int:
        """Return how often this runner failed at it in the last ten minutes."""
        return sum(who == runner and at > self.thread.store.clock - PATIENCE for who, at in self.failures)

    def come_back(self, cause: str) -> None:
        self.state, self.lease, self.cause = "queued", None, cause

    def come_back_free(self, cause: str) -> None:
        self.deliveries -= 1
        self.come_back(cause)

    def come_back_counted(self, cause: str) -> None:
        """The cap is applied where a delivery ends."""
        if self.deliveries >= self.cap:
            self.give_up(cause)
        else:
            self.come_back(cause)

    def give_up(self, cause: str) -> None:
        self.end("failed", f"Given up after {self.deliveries} deliveries: {cause}")

    def end(self, state: str, cause: str = "") -> None:
        self.state, self.lease, self.cause = state, None, cause
        self.outcome = self.lost = None
        self.finished_at = self.thread.store.clock


def refuse(code: str) -> NoReturn:
    raise Refused(code)
