"""Start and end a server process: its pools, its waiting requests, its ticker, its signals."""

import asyncio
import gc
import signal
import sys
import threading
from collections.abc import Callable, Iterable
from contextlib import suppress
from functools import partial
from types import FrameType
from typing import Any

from django.conf import settings
from django.db import connections
from django.urls import get_resolver
from django.utils.module_loading import import_string

from config.operations.server import ticker
from config.operations.server.admission import Admission
from config.operations.server.long_poll import LongPoll
from config.operations.server.mass_writing import Updates
from config.operations.server.threads import Pools, in_thread, run_verb
from config.operations.server.transfers import Transfers
from config.operations.server.wsgi_request import Wsgi
from config.shared.registry import COMPANIONS, SERVICES, WARM_UP, Companion
from judging.notify import Event, Hub, Listener, attach

COLLECTING = (5_000, 2, 200)
"""When the collector runs: more seldom than it would. A full run walks through all waiting requests and all teams of the scoreboards,
which stops the process for a third of a second at 10,000 teams."""

TURN_SECONDS = 0.0005
"""How long a thread may keep Python's interpreter from the others. Python's own 5 ms are for programs with one busy thread. A call of
a runner changes between loop, thread and database half a dozen times; each time it would wait that long for a page that is being
rendered, or for a sweep."""

WARM_UP_SECONDS = 45
"""Then a process serves its readers anyway."""

ENDING = (signal.SIGTERM, signal.SIGINT, signal.SIGQUIT)


class OverheardHub(Hub):
    """A hub that also tells its `overhearers` what is announced, and when the process ends. Each has `hear` and `stop`."""

    def __init__(self, loop: asyncio.AbstractEventLoop) -> None:
        super().__init__(loop)
        self.overhearers: list[Any] = []

    def hear(self, events: Iterable[Event]) -> None:
        heard = list(events)
        super().hear(heard)
        for overhearer in self.overhearers:
            overhearer.hear(heard)

    def stop(self) -> None:
        super().stop()
        for overhearer in self.overhearers:
            overhearer.stop()


class ServerProcess:
    """One server process. `client_of`, `sweep` and `undo` are dotted paths: the site's, or a test's."""

    def __init__(self, app: Wsgi, *, client_of: str, sweep: str, undo: str) -> None:
        self.app = app
        self._companions: list[Companion] = [*ticker.loops(sweep), *COMPANIONS]
        self.pools = Pools.start()
        self.admission = Admission(settings.SERVER_THREADS["pages"], self.pools.submissions.is_busy)
        self.transfers = Transfers(import_string(client_of), disk=self.pools.files)
        self.updates = Updates()
        self._holders: dict[type, Any] = {}
        self.hub = OverheardHub(asyncio.get_running_loop())
        self.listener = Listener(self.hub, listen_parameters)
        self.long_poll = LongPoll(
            app,
            self.hub,
            again=self.pools.again,
            undo=lambda job, token: run_verb(undo, job, token=token),
        )
        self.services = [make(self) for make in SERVICES]
        self.warming_up = self.hub.loop.create_task(self.warm_up())

    def holder_of(self, subscription: Any) -> Any:
        """Return what keeps answers of this kind open in this process: see HELD_ANSWER in config/shared/registry.py."""
        kind = subscription.holder
        if kind not in self._holders:
            self._holders[kind] = kind(self.hub, partial(in_thread, self.pools.shared))
        return self._holders[kind]

    def begin(self) -> None:
        """Listen to the other processes and to the signals that end this one."""
        settle()
        take_turns()
        attach(self.hub)
        self.listener.start()
        for companion in self._companions:
            companion.start()
        _heed(lambda: self.hub.loop.call_soon_threadsafe(self.hub.stop))

    async def warm_up(self) -> None:
        """Return when pages can be served at once."""
        if settings.FOR_RUNNERS:
            return
        reading = self.hub.loop.run_in_executor(self.pools.shared, run_verb, "config.operations.server.process.warm_up")
        await asyncio.wait({reading}, timeout=WARM_UP_SECONDS)

    async def end(self) -> None:
        """Let go of everything; waits have been answered by now."""
        self.hub.stop()
        self.warming_up.cancel()
        await self.listener.close()
        attach(None)
        for companion in self._companions:
            await asyncio.to_thread(companion.stop)
        self.pools.stop()


def warm_up() -> None:
    for read in WARM_UP:
        read()


def take_turns() -> None:
    """Share the interpreter in short turns, for as long as this process lives."""
    sys.setswitchinterval(TURN_SECONDS)


def settle() -> None:
    """Load what the first request would, and let the collector never walk any of it again.

    A hundred thousand objects that live as long as the process made each full collection a pause of 70 ms for everybody.
    """
    assert get_resolver().url_patterns
    gc.collect()
    gc.freeze()
    gc.set_threshold(*COLLECTING)


def listen_parameters() -> dict[str, Any]:
    """psycopg's parameters for the listening connection: the server itself, where the site goes through a pooler."""
    parameters: dict[str, Any] = getattr(settings, "DATABASE_LISTEN", None) or connections["default"].get_connection_params()
    # Django's own: they make cursors and adapt values for sync connections.
    ours = {name: value for name, value in parameters.items() if name not in ("context", "cursor_factory")}
    return ours | {"application_name": "assize listener"}


def _heed(then: Callable[[], object]) -> None:
    """Do this at the first sign of the end, before what the server does: it would wait for requests that wait themselves."""
    if threading.current_thread() is not threading.main_thread():
        return
    for number in ENDING:
        before = signal.getsignal(number)

        def heard(number: int, frame: FrameType | None, before: Any = before) -> None:
            with suppress(RuntimeError):  # the loop has closed: everything has ended already
                then()
            if callable(before):
                before(number, frame)

        signal.signal(number, heard)
