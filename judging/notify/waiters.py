"""The callers that wait, by event, and which of them is next. It has no clock, no task and no thread.

No wake is lost because every wait is at each moment in one of two places. Either it stands here, and an
announcement finds it; or it polls, and `add` refuses it when something it wants was announced since its poll
began. One announcement of work takes out one waiter. That waiter polls. If it finds nothing, the announcement is used up for
all runners with its abilities, and goes on to one with others. If it takes a job (there may be more: announcements are merged)
or leaves without polling, `take` wakes the next.
"""

from collections import OrderedDict
from collections.abc import Hashable, Iterable
from uuid import UUID

from judging.notify.events import Fits, Topic, Work, topics_of

# Past this many remembered topics all are forgotten; a waiter then polls once too often, never once too seldom.
REMEMBERED = 4096


class Index[W: Hashable]:
    """Waiters by topic and abilities, in the order in which they were added. Used from one thread; `heard` may be read from any."""

    def __init__(self) -> None:
        self.heard = 0
        self._latest: dict[Topic, int] = {}
        self._latest_of_all = 0
        self._added = 0
        self._topics: dict[W, tuple[Topic, ...]] = {}
        self._abilities: dict[W, int] = {}
        # Ordered dictionaries because the oldest is asked for and removed: a plain one searches through the entries that were removed.
        self._queues: dict[Topic, dict[int, OrderedDict[W, int]]] = {}

    def __len__(self) -> int:
        return len(self._topics)

    def add(self, waiter: W, wanted: Fits | UUID, *, since: int, runner: UUID | None = None) -> bool:
        """Register, unless what it wants was announced after its poll began at `since`: then False, poll again.

        `runner` is who waits, if one does: what is decided of it is news too.
        """
        topics = (wanted,) if isinstance(wanted, UUID) else topics_of(wanted)
        if runner is not None:
            topics = (*topics, runner)
        if self._announced(topics, since):
            return False
        self._added += 1
        self._topics[waiter] = topics
        abilities = self._abilities[waiter] = 0 if isinstance(wanted, UUID) else wanted.abilities
        for topic in topics:
            self._queues.setdefault(topic, {}).setdefault(abilities, OrderedDict())[waiter] = self._added
        return True

    def leave(self, waiter: W) -> None:
        """Take a waiter out, if it is here."""
        abilities = self._abilities.pop(waiter, 0)
        for topic in self._topics.pop(waiter, ()):
            queues = self._queues[topic]
            del queues[abilities][waiter]
            if not queues[abilities]:
                del queues[abilities]
            if not queues:
                del self._queues[topic]

    def work(self, work: Work) -> W | None:
        """Note the announcement and take out the one it wakes, if any waiter can use it."""
        self._note(work.topics())
        return self.take(work)

    def take(self, work: Work) -> W | None:
        """Take out the waiter that has waited longest and that fits; for a new announcement, and for a wake passed on.

        A runner that failed at this work is woken only when no other fits: the claim may refuse it, and the wake would be lost.
        """
        queues = (each for topic in work.topics() for each in self._queues.get(topic, {}).items())
        heads = [self._head(queue, work.failed) for abilities, queue in queues if abilities not in work.tried]
        if not heads:
            return None
        first, *_ = min(heads, key=lambda head: head[1:])
        self.leave(first)
        return first

    def _head(self, queue: OrderedDict[W, int], failed: frozenset[UUID]) -> tuple[W, bool, int]:
        """Return the next caller of a queue, True if it is one of those that failed, and its place."""
        if failed:
            for waiter, place in queue.items():
                if failed.isdisjoint(self._topics[waiter]):
                    return waiter, False, place
        waiter, place = next(iter(queue.items()))
        return waiter, bool(failed), place

    def about(self, subject: UUID) -> list[W]:
        """Note the announcement and take out everybody who awaits this submission, or is this runner."""
        self._note((subject,))
        awaiting = [waiter for queue in self._queues.get(subject, {}).values() for waiter in queue]
        for waiter in awaiting:
            self.leave(waiter)
        return awaiting

    def everyone(self) -> list[W]:
        """Note that anything may have changed. All callers go on waiting and try again soon; work may wake them before."""
        self.heard += 1
        self._latest_of_all = self.heard
        return list(self._topics)

    def _announced(self, topics: Iterable[Topic], since: int) -> bool:
        if since >= self.heard:
            return False
        return self._latest_of_all > since or any(self._latest.get(topic, 0) > since for topic in topics)

    def _note(self, topics: Iterable[Topic]) -> None:
        self.heard += 1
        if len(self._latest) >= REMEMBERED:
            self._latest.clear()
            self._latest_of_all = self.heard
        for topic in topics:
            self._latest[topic] = self.heard
