"""The threads of a server process: few, fixed, and apart, so that slow work of one kind cannot starve another's."""

import asyncio
import logging
import re
from collections.abc import Callable
from concurrent.futures import Executor, Future, ThreadPoolExecutor
from dataclasses import dataclass, fields
from typing import Any, Self

from django.conf import settings
from django.db import connections
from django.utils.module_loading import import_string

from config.operations.server.wsgi_request import CallerGone

logger = logging.getLogger(__name__)

RUNNER_PREFIXES = ("/api/v1/runner/",)
HEALTH_PREFIX = "/api/v1/health"
JUDGING_HEALTH = "/api/v1/health/judging"
"""It reads much more than the other two, and must not keep a load balancer's probe waiting."""
HEALTH_THREADS = 2
SHARED_THREADS = 4
"""For the shared pages, the answers that stay open, the streams of open pages, and finding their readers: each makes one call at a time."""
FILES_PREFIXES = ("/api/v1/runner/files", "/v2/")
OPENID_PREFIX = "/login/openid"
LOGIN_PREFIXES = ("/api/v1/identity/login", "/admin/login", "/login", "/join", "/register", "/account")
SUBMISSIONS = re.compile(r"/contests/[^/]+/submit|/api/.+/submissions/?")
"""Where the teams' form and the APIs take a submission, by POST."""

# Each thread may hold one connection while it works; settings.SERVER_THREADS says how many there are of each kind.
THREADS = ("calls", "again", "files", "pages", "logins")


class Pool(ThreadPoolExecutor):
    """A pool that can say whether it has work."""

    def __init__(self, size: int, name: str) -> None:
        super().__init__(size, thread_name_prefix=name)
        self._unfinished: set[Future[Any]] = set()

    def submit[T](self, fn: Callable[..., T], /, *args: Any, **kwargs: Any) -> Future[T]:
        job = super().submit(fn, *args, **kwargs)
        self._unfinished.add(job)
        job.add_done_callback(self._unfinished.discard)
        return job

    def is_busy(self) -> bool:
        return bool(self._unfinished)


@dataclass(frozen=True, slots=True)
class Pools:
    """`calls` claims, renews and reports; `again` makes the server's own attempts; `files` streams; `pages` all else.

    `submissions` takes them in, so that none waits for a page. It has as many threads as `pages`.
    `logins` hashes passwords, which takes a processor's time: so many at once, and no page waits for them.
    `health` is apart, so that it answers while all others wait for a database that does not.
    `shared` works for many readers at once. They must not wait in line with a thousand teams' own pages.
    """

    calls: ThreadPoolExecutor
    again: ThreadPoolExecutor
    files: ThreadPoolExecutor
    pages: ThreadPoolExecutor
    submissions: Pool
    logins: ThreadPoolExecutor
    health: ThreadPoolExecutor
    shared: ThreadPoolExecutor

    @classmethod
    def start(cls) -> Self:
        """The pools in the sizes of settings.SERVER_THREADS."""
        sizes = {name: settings.SERVER_THREADS[name] for name in THREADS} | {"health": HEALTH_THREADS, "shared": SHARED_THREADS}
        sizes["submissions"] = sizes["pages"]
        return cls(**{name: Pool(size, name) for name, size in sizes.items()})

    def of(self, method: str, path: str) -> ThreadPoolExecutor:
        """Return where a request runs."""
        if path.startswith(HEALTH_PREFIX) and path != JUDGING_HEALTH:
            return self.health
        if path.startswith(FILES_PREFIXES):
            return self.files
        if path.startswith(LOGIN_PREFIXES if method == "POST" else OPENID_PREFIX):
            return self.logins
        if path.startswith(RUNNER_PREFIXES):
            return self.calls
        return self.submissions if method == "POST" and SUBMISSIONS.fullmatch(path) else self.pages

    def stop(self) -> None:
        """Begin nothing more."""
        for pool in fields(self):
            getattr(self, pool.name).shutdown(wait=False, cancel_futures=True)


async def in_thread[T](pool: Executor, act: Callable[[], T], *, unless: asyncio.Task[None] | None = None) -> T:
    """Call `act` in a thread of the pool and return what it returns.

    Raises CallerGone when the task `unless`, which watches the caller, ended before a thread was free.
    """
    job = asyncio.wrap_future(pool.submit(_and_disconnect, act))

    def drop(_: object) -> None:
        job.cancel()

    if unless is not None:
        unless.add_done_callback(drop)
    try:
        # Not awaited directly: that could not tell a dropped call from the end of this task.
        await asyncio.wait({job})
    except asyncio.CancelledError:
        job.cancel()
        raise
    finally:
        if unless is not None:
            unless.remove_done_callback(drop)
    if job.cancelled():
        raise CallerGone
    return job.result()


def _and_disconnect[T](act: Callable[[], T]) -> T:
    """Give the thread's database connection back after the call: the request may go on in another thread, or end in none."""
    try:
        return act()
    finally:
        connections.close_all()


def run_verb(path: str, *args: Any, **kwargs: Any) -> None:
    """Call a verb of the core outside any request, in a pool thread. What fails is logged, never raised."""
    try:
        verb: Callable[..., Any] = import_string(path)
        verb(*args, **kwargs)
    except Exception:
        logger.exception("%s failed", path)
    finally:
        # No request ends here, so nothing else gives the thread's connection back to the pool.
        connections.close_all()
