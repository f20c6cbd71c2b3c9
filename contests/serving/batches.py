"""Questions that are answered together: one call for everything that was asked while the last call was under way."""

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable, Hashable
from contextlib import asynccontextmanager
from typing import NamedTuple

from config.operations.server.wsgi_request import CallerGone

LONGEST_REST_SECONDS = 0.3
"""An answer should come within half a second. Urgent keys rest half as long: a team's request waits for two of them."""


class Answers[A](NamedTuple):
    """An answer to each question, and how much of a processor they took."""

    found: list[A]
    processor_seconds: float


class Turns:
    """One call at a time. Next is an urgent one, if any waits, and of several the one for which most callers wait.

    In the order of their coming, a stranger who asks for a hundred different pages would hold up everybody else.
    """

    def __init__(self) -> None:
        self._taken = False
        self._waiting: list[tuple[Callable[[], tuple[bool, int]], asyncio.Future[None]]] = []

    @asynccontextmanager
    async def take(self, weight: Callable[[], tuple[bool, int]]) -> AsyncIterator[None]:
        """Wait for a turn. `weight` returns whether the call is urgent, and how many wait for it by then."""
        if self._taken:
            free: asyncio.Future[None] = asyncio.get_running_loop().create_future()
            self._waiting.append((weight, free))
            await free
        self._taken = True
        try:
            yield
        finally:
            self._taken = bool(self._waiting)
            if self._waiting:
                place = max(range(len(self._waiting)), key=lambda place: self._waiting[place][0]())
                self._waiting.pop(place)[1].set_result(None)


class Batches[K: Hashable, Q, A]:
    """One call at a time. A call answers only what was asked before it began, so no answer is older than its question."""

    def __init__(
        self,
        call: Callable[[K, list[Q]], Awaitable[Answers[A]]],
        *,
        rests: int,
        turns: Turns,
        is_urgent: Callable[[K], bool],
        longest_rest: float = LONGEST_REST_SECONDS,
    ) -> None:
        """`call` answers the questions about one key. Then the key rests for `rests` times as long as that took a processor.

        The rest grows with the number of keys that are asked for, so that the calls for all of them together take one part in
        `rests` + 1 of a processor. Batches that share `turns` call one after the other, the urgent ones first.
        """
        self._call = call
        self._rests = rests
        self._longest_rest = longest_rest
        self._turns = turns
        self._is_urgent = is_urgent
        self._waiting: dict[K, list[tuple[Q, Callable[[], bool], asyncio.Future[A]]]] = {}
        self._calling: dict[K, asyncio.Task[None]] = {}

    async def ask(self, key: K, question: Q, *, is_gone: Callable[[], bool]) -> A:
        """Return the answer to a question. Raises what the call raised, and CallerGone if by then `is_gone` says so."""
        loop = asyncio.get_running_loop()
        answer: asyncio.Future[A] = loop.create_future()
        self._waiting.setdefault(key, []).append((question, is_gone, answer))
        if key not in self._calling:
            self._calling[key] = loop.create_task(self._call_while_asked(key))
        return await answer

    async def _call_while_asked(self, key: K) -> None:
        try:
            while key in self._waiting:
                async with self._turns.take(lambda: (self._is_urgent(key), len(self._waiting[key]))):
                    spent = await self._answer(key, self._still_waiting(key))
                longest = self._longest_rest / (2 if self._is_urgent(key) else 1)
                await asyncio.sleep(min(longest, self._rests * len(self._calling) * spent))
        finally:
            del self._calling[key]

    def _still_waiting(self, key: K) -> list[tuple[Q, asyncio.Future[A]]]:
        """Return the questions whose callers have not hung up."""
        waiting = []
        for question, is_gone, answer in self._waiting.pop(key):
            if is_gone() and not answer.done():
                answer.set_exception(CallerGone())
            if not answer.done():
                waiting.append((question, answer))
        return waiting

    async def _answer(self, key: K, waiting: list[tuple[Q, asyncio.Future[A]]]) -> float:
        """Answer everybody who waits. Return how many seconds of a processor that took."""
        if not waiting:
            return 0
        try:
            answers = await self._call(key, [question for question, _ in waiting])
        except Exception as error:
            for _, answer in waiting:
                if not answer.done():
                    answer.set_exception(error)
            return 0
        for (_, answer), found in zip(waiting, answers.found, strict=True):
            if not answer.done():  # the reader may have hung up
                answer.set_result(found)
            # Between two answers the loop sees to other callers: a thousand readers of one page must not hold up a claim.
            await asyncio.sleep(0)
        return answers.processor_seconds
