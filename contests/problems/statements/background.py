"""Convert statements in a thread of whichever process needs them, so that it works under every kind of server."""

import threading
import time
from collections import deque
from dataclasses import dataclass, field

import structlog
from django.conf import settings
from django.core.files.storage import default_storage

from contests.problems.statements import cache
from contests.problems.statements.cache import Download
from contests.problems.statements.contents import KEPT, Statement, extract_again
from contests.problems.statements.conversion import Page, Pages, convert, pages_folder

log = structlog.get_logger()
RETRY_SECONDS = 60


@dataclass
class Conversion:
    """The work on one package's statements. Readers wait for it until `deadline`."""

    sources: Download
    statement: Statement
    pages: Pages | None = None
    deadline: float = 0
    expires: float = float("inf")
    done: threading.Event = field(default_factory=threading.Event)


_lock = threading.Lock()
_known: dict[str, Conversion] = {}
_queue: deque[Conversion] = deque()


def pages_of(statement: Statement, *, wait: bool = True) -> Pages | None:
    """Return the pages, or None while they are being made."""
    if statement.sources is None:
        return {}
    conversion = _conversion(statement.sources, statement)
    if wait:
        conversion.done.wait(max(0, conversion.deadline - time.monotonic()))
    return conversion.pages


def convert_again(statement: Statement) -> None:
    """Restore pictures that the storage has lost."""
    if statement.sources:
        cache.remove_index(pages_folder(statement.sources))
        with _lock:
            _known.pop(pages_folder(statement.sources), None)
        pages_of(statement)


def _conversion(sources: Download, statement: Statement) -> Conversion:
    folder = pages_folder(sources)
    old = _known.get(folder)
    if old and time.monotonic() < old.expires:
        return old
    stored = cache.read_index(folder, Pages)
    with _lock:
        if (other := _known.get(folder)) and other is not old:
            return other
        if len(_known) >= KEPT:
            del _known[next(iter(_known))]
        new = _known[folder] = Conversion(sources, statement, stored or (old.pages if old else None))
        if not stored:
            _enqueue(new)
    return new


def _enqueue(conversion: Conversion) -> None:
    """All in the queue share one deadline: a page that lists many problems does not wait for each."""
    conversion.deadline = _queue[0].deadline if _queue else time.monotonic() + settings.STATEMENT_WAIT_SECONDS
    if not _queue:
        threading.Thread(target=_work, args=[conversion], name="statements", daemon=True).start()
    _queue.append(conversion)


def _work(conversion: Conversion | None) -> None:
    while conversion:
        conversion.pages = _pages(conversion)
        if any(page.retry for page in conversion.pages.values()):
            conversion.expires = time.monotonic() + RETRY_SECONDS
        with _lock:
            _queue.popleft().done.set()
            conversion = _queue[0] if _queue else None


def _pages(conversion: Conversion) -> Pages:
    try:
        if not default_storage.exists(conversion.sources.path):
            extract_again(conversion.statement)
        return convert(conversion.sources, conversion.statement.texts)
    except Exception:  # each kind of storage has its own exceptions
        log.exception("statement_conversion_failed")
        failed = Page(losses=("The conversion failed and is tried again in a minute. The server's log says why.",), retry=True)
        return {text.name: failed for text in conversion.statement.texts if text.kind != "pdf"}
