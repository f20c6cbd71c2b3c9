"""What an app can add to the site as a whole. `contests/registry.py` has what it can add to contests."""

from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass
from enum import Enum, auto
from typing import TYPE_CHECKING, Any, Protocol

from django.http import HttpRequest
from django.template import Context

from config.shared.hooks import Hook, StartupHook

if TYPE_CHECKING:
    from prometheus_client.registry import Collector

    from config.shared.errors import Refusal


@dataclass(frozen=True, slots=True)
class Panel:
    """A template that is included wherever a page says `{% panels "PLACE" %}`.

    It sees that page's variables, and those that `facts` returns for them.
    """

    place: str
    template: str
    facts: Callable[[Context], Mapping[str, Any]] | None = None


PANELS = Hook[Panel]()


class Every(Enum):
    """How often periodic work runs."""

    SWEEP = auto()
    """Every few seconds in a server, and with `reap`. It must be short, because the next sweep waits for it.

    It must find its work by queries alone. If they have all found nothing, a server calls it again only when one finds a row.
    """
    MINUTE = auto()
    """Every minute in a server, and with `reap`."""
    DAY = auto()
    """With `prune`."""
    REAP = auto()
    """Only with `reap`."""
    WATCH = auto()
    """Every ten seconds in a server, and at the end of `reap`."""


@dataclass(frozen=True, slots=True)
class JobsRemoved:
    """What daily work returns if it removes jobs of the queue. `prune` prints their sum."""

    count: int


@dataclass(frozen=True, slots=True)
class Periodic:
    """A step that must be safe to run in several processes at once. It can return a sentence on what it did.

    `name` completes "The reaper failed at …".
    """

    every: Every
    work: Callable[[], object]
    name: str = ""

    def __str__(self) -> str:
        return self.name or f"{self.work.__module__}.{getattr(self.work, '__name__', 'work')}"


PERIODIC = StartupHook[Periodic]()
"""The one table of periodic work. Servers and cron both follow it."""

HASH_RENEWED = StartupHook[Callable[[Any, str], None]]()
"""Called with an account and its old hash, in the transaction that hashes its password anew."""

AFTER_RESTORE = StartupHook[Callable[[], str]]()
"""Each runs when `restore` has migrated, and returns a sentence for it to print, or none."""


@dataclass(frozen=True, slots=True)
class Uploader:
    """Addresses with credentials of their own. The server must know the sender before it takes a long body.

    `identify` returns a name for the sender and the most bytes that it may send; None without good credentials.
    """

    prefixes: tuple[str, ...]
    identify: Callable[[HttpRequest], tuple[str, int] | None]
    advice: str = ""
    """What an operator reads after sending more than that."""


UPLOADERS = Hook[Uploader]()


class Companion(Protocol):
    """Something that runs for as long as a server process does."""

    def start(self) -> None:
        """Begin, unless it runs already."""

    def stop(self) -> None: ...


COMPANIONS = Hook[Companion]()

EXPLANATIONS: Hook[Callable[[Exception], Refusal | None]] = Hook()
"""Each gets the unexpected error of a page, and returns a refusal if it knows the cause."""

WARM_UP = Hook[Callable[[], object]]()
"""Functions that fill the memory of a new server process before it serves readers."""

METRICS: Hook[Collector] = Hook()
"""Further figures for /metrics."""

SERVICES = Hook[Callable[[Any], Callable[..., Awaitable[bool]]]]()
"""Answer requests on the server's event loop, without a thread.

Each is called once with the `ServerProcess`, and returns an ASGI application that returns whether it has answered.
"""

HELD_ANSWER = "assize.subscriptions"
"""The key of a list in a request's scope, if the server can keep an answer open. A view appends a subscription to it.

The server makes one `subscription.holder(hub, call)` for each process, where `call` runs a function in a thread. Its method
`serve(subscription, start, send, line=line)` then sends the answer, beginning with the ASGI message `start`.
"""
