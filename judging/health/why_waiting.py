"""PURE: why a queued job is not being judged, in words that an operator can act on."""

from collections.abc import Iterable
from dataclasses import dataclass, replace
from enum import StrEnum

from judging.text import many


class Obstacle(StrEnum):
    """The causes of a wait. Several can be true at once, but only one of those about runners."""

    CLOSED = "closed"
    """Maintenance is closed: nothing is handed out. An operator reopens."""
    DRAINING = "draining"
    """Maintenance is draining: what runs is finished, nothing is handed out. An operator reopens."""
    PAUSED = "paused"
    """Its lane is paused. An operator resumes it."""
    EXTERNAL_OFF = "external off"
    """The work is external, and external judging is switched off for the installation."""
    SIBLING_RUNNING = "sibling running"
    """Another job of the same thread is being judged; its report lets this one go."""
    BEHIND_SIBLING = "behind an earlier try"
    """Another waiting job of the same thread goes first."""
    NO_TYPE = "no runner of this type"
    """No approved runner declares this problem type."""
    NO_FLAG = "no runner with this external flag"
    """Runners declare the type, but none with the same external flag."""
    NO_POOL = "no runner in these pools"
    """Runners could judge it, but none of them serves one of its pools. An operator retags."""
    UNFIT = "no runner for its language or package"
    """Runners serve its lane, but they lack its language or are too old for its package."""
    NONE_CONNECTED = "none connected"
    """Approved runners match, but none has been seen lately."""
    ALL_PAUSED = "all paused"
    """Approved runners match, but each that answers is paused. An operator resumes one."""
    ALL_BUSY = "all busy"
    """Every connected runner that matches holds a job."""
    IN_LINE = "in line"
    """Nothing stands in the way: a runner that matches is free, and takes it when its turn comes."""


URGENT = frozenset(
    {
        Obstacle.NO_TYPE,
        Obstacle.NO_FLAG,
        Obstacle.NO_POOL,
        Obstacle.UNFIT,
        Obstacle.NONE_CONNECTED,
        Obstacle.ALL_PAUSED,
        Obstacle.PAUSED,
        Obstacle.EXTERNAL_OFF,
        Obstacle.CLOSED,
    }
)
"""The causes that do not end without a person."""


@dataclass(frozen=True, slots=True)
class Need:
    """The demands of a job on its runner: the problem's type and flag, and the lane's effective pools."""

    problem_type: str
    external: bool
    pools: frozenset[str]


@dataclass(frozen=True, slots=True)
class Squad:
    """Runners that declare the same and serve the same pools, counted.

    `connected` and `idle` are among the approved, of which those that are `paused` are no part; `pending` wait for approval.
    `resumable` are the paused that answer.
    """

    problem_types: frozenset[str]
    external: bool
    pools: frozenset[str]
    approved: int = 0
    connected: int = 0
    idle: int = 0
    pending: int = 0
    paused: int = 0
    resumable: int = 0

    def takes(self, need: Need) -> bool:
        """Return whether these runners may be given this work."""
        return need.problem_type in self.problem_types and need.external == self.external and bool(need.pools & self.pools)


@dataclass(frozen=True, slots=True)
class Strength:
    """The numbers of runners that may judge a kind of work."""

    approved: int = 0
    connected: int = 0
    idle: int = 0
    pending: int = 0
    paused: int = 0
    resumable: int = 0


@dataclass(frozen=True, slots=True)
class Place:
    """The other facts about a waiting job: its thread's next job, the running job of the thread, and the maintenance level."""

    is_head: bool = True
    sibling_running: bool = False
    paused: bool = False
    level: str = "open"
    external_judging: bool = False


def strength(need: Need, squads: Iterable[Squad]) -> Strength:
    """The runners that may take this work, added up over squads."""
    match = [squad for squad in squads if squad.takes(need)]
    return Strength(
        approved=sum(squad.approved for squad in match),
        connected=sum(squad.connected for squad in match),
        idle=sum(squad.idle for squad in match),
        pending=sum(squad.pending for squad in match),
        paused=sum(squad.paused for squad in match),
        resumable=sum(squad.resumable for squad in match),
    )


def obstacles(need: Need, place: Place, squads: Iterable[Squad]) -> tuple[Obstacle, ...]:
    """Everything that keeps this job waiting, what must be mended first in front; IN_LINE when nothing does."""
    own = _of_fleet(need, tuple(squads))
    found = [
        (place.level == "closed", Obstacle.CLOSED),
        (place.level == "draining", Obstacle.DRAINING),
        (place.paused, Obstacle.PAUSED),
        (need.external and not place.external_judging, Obstacle.EXTERNAL_OFF),
        (own in URGENT, own),
        (place.sibling_running, Obstacle.SIBLING_RUNNING),
        (not place.sibling_running and not place.is_head, Obstacle.BEHIND_SIBLING),
        (own is Obstacle.ALL_BUSY, own),
    ]
    return tuple(what for holds, what in found if holds) or (Obstacle.IN_LINE,)


def _of_fleet(need: Need, squads: tuple[Squad, ...]) -> Obstacle:
    """Return what the fleet lacks; each step narrows to the runners that passed the one before."""
    able = strength(need, squads)
    if (able.paused and not able.approved) or (able.resumable and not able.connected):
        return Obstacle.ALL_PAUSED
    approved = [squad for squad in squads if squad.approved]
    declared = [squad for squad in approved if need.problem_type in squad.problem_types]
    flagged = [squad for squad in declared if squad.external == need.external]
    served = strength(need, flagged)
    steps = (
        (not declared, Obstacle.NO_TYPE),
        (not flagged, Obstacle.NO_FLAG),
        (not served.approved, Obstacle.NO_POOL),
        (not served.connected, Obstacle.NONE_CONNECTED),
        (not served.idle, Obstacle.ALL_BUSY),
    )
    return next((what for holds, what in steps if holds), Obstacle.IN_LINE)


def stranded(needs: Iterable[Need], squads: Iterable[Squad]) -> list[Need]:
    """The work that no approved runner may take: what a retag or a revocation must warn of."""
    known = tuple(squads)
    return [need for need in needs if not strength(need, known).approved]


def without(squads: Iterable[Squad], leaving: Iterable[Squad]) -> list[Squad]:
    """The fleet after these runners, each a squad of one, have left it."""
    left = list(squads)
    for one in leaving:
        for place, squad in enumerate(left):
            if (squad.problem_types, squad.external, squad.pools) == (one.problem_types, one.external, one.pools):
                left[place] = replace(squad, approved=squad.approved - one.approved)
                break
    return left


def sentence(obstacle: Obstacle, need: Need, squads: Iterable[Squad]) -> str:
    """The obstacle in one sentence, with the names and numbers of this work."""
    kind = f"{'external ' if need.external else ''}{need.problem_type}"
    pools = ", ".join(sorted(need.pools))
    able = strength(need, squads)
    return _WORDS[obstacle].format(
        kind=kind,
        pools=pools,
        approved=many(able.approved, "runner"),
        connected=many(able.connected, "runner"),
        other="non-external" if need.external else "external",
        idle=many(able.idle, "runner"),
        paused=f"{many(able.paused, 'runner')} {'is' if able.paused == 1 else 'are'}",
    ) + (f" {many(able.pending, 'runner')} waiting for approval would match." if obstacle in _APPROVAL_HELPS and able.pending else "")


_APPROVAL_HELPS = frozenset({Obstacle.NO_TYPE, Obstacle.NO_FLAG, Obstacle.NO_POOL, Obstacle.NONE_CONNECTED, Obstacle.ALL_BUSY})
_WORDS = {
    Obstacle.CLOSED: "The installation is closed for maintenance: no runner gets a job until it is reopened.",
    Obstacle.DRAINING: "The installation is draining: no runner gets another job until it is reopened.",
    Obstacle.PAUSED: "Its queue is paused: no runner gets anything of it until it is resumed.",
    Obstacle.EXTERNAL_OFF: "External judging is switched off for the whole installation.",
    Obstacle.SIBLING_RUNNING: "An earlier try of the same submission or team is being judged; this one follows when that ends.",
    Obstacle.BEHIND_SIBLING: "An earlier try of the same submission or team goes first.",
    Obstacle.NO_TYPE: "No approved runner can judge {kind}.",
    Obstacle.NO_FLAG: "Runners can judge this type, but all of them are {other}.",
    Obstacle.NO_POOL: "No approved runner for {kind} serves the pool {pools}.",
    Obstacle.UNFIT: "No runner both has its language and is new enough.",
    Obstacle.NONE_CONNECTED: "{approved} may judge it, but none is connected.",
    Obstacle.ALL_PAUSED: "{paused} paused, and no other runner that may judge it answers.",
    Obstacle.ALL_BUSY: "All of {connected} connected that may judge it are busy.",
    Obstacle.IN_LINE: "It is in line: {idle} may take it at any moment.",
}
