"""Two clients that meet wherever one of them may be: nothing is left to how threads happen to run.

The first client is stopped at one line of the store's code after the other, and each time the second does its whole act meanwhile.
A store without locks has no such line to spare. One with locks makes the second wait, and then the first goes on.
"""

from __future__ import annotations

import math
import os
import sys
import sysconfig
import threading
from collections.abc import Iterator
from concurrent.futures import Future, ThreadPoolExecutor, wait
from types import FrameType
from typing import Any

from queue_contract.interface import Act, Refused, Store

MOST_STOPS = 40
"""An act with more lines of code is stopped at so many of them, evenly spread."""

WAITING_SECONDS = 0.02
"""A call that has not finished by then waits for the stopped one."""

_LIBRARIES = tuple({os.path.realpath(sysconfig.get_path(name)) for name in ("stdlib", "platstdlib", "purelib", "platlib")})


Place = tuple[str, int]
"""A file and the number of a line in it."""


class Meeting:
    """One try: call it with the two acts. The first is stopped when it comes `at` this line for the first time; None: nowhere."""

    def __init__(self, store: Store, at: Place | None = None) -> None:
        self.places: dict[Place, None] = {}
        self._store = store
        self._at = at
        self._stopped = threading.Event()
        self._go_on = threading.Event()

    def __call__(self, first: Act, second: Act) -> list[Any]:
        """Return what each act returned, or the Refused it met."""
        with ThreadPoolExecutor(2) as pool:
            answers: list[Future[Any]] = [pool.submit(self._first, first)]
            try:
                self._stopped.wait(60)
                answers.append(pool.submit(self._run, second))
                wait(answers[1:], WAITING_SECONDS)
            finally:
                self._go_on.set()
            return [answer.result(60) for answer in answers]

    def _first(self, act: Act) -> Any:
        try:
            return self._run(lambda client: self._traced(act, client))
        finally:
            self._stopped.set()

    def _run(self, act: Act) -> Any:
        with self._store.client() as client:
            try:
                return act(client)
            except Refused as refused:
                return refused

    def _traced(self, act: Act, client: Any) -> Any:
        before = sys.gettrace()
        sys.settrace(self._trace)
        try:
            return act(client)
        finally:
            sys.settrace(before)

    def _trace(self, frame: FrameType, event: str, _: Any) -> Any:
        """Python calls this for each function and each line. Code of libraries is left alone."""
        if event == "call":
            return None if frame.f_code.co_filename.startswith(_LIBRARIES) else self._trace
        if event == "line":
            place = (frame.f_code.co_filename, frame.f_lineno)
            if place == self._at and place not in self.places:
                self._stopped.set()
                self._go_on.wait(60)
            self.places[place] = None
        return self._trace


def meetings(store: Store) -> Iterator[Meeting]:
    """Yield one meeting after the other, until the first act has been stopped wherever it can be.

    The acts of all of them must do the same, each with a job of its own.
    """
    whole = Meeting(store)
    yield whole
    places = list(whole.places)
    for place in places[:: math.ceil(len(places) / MOST_STOPS)]:
        yield Meeting(store, at=place)
