"""Get the pages of a statement. A server has its worker convert them; a command converts them itself."""

import threading
import time
from dataclasses import dataclass
from math import inf

import structlog
from django.conf import settings
from django.core.files.storage import default_storage

from contests.problems.statements import cache
from contests.problems.statements.contents import KEPT, extract_again, extracted
from contests.problems.statements.conversion import Page, Pages, convert, pages_folder
from contests.problems.statements.statement import Statement
from contests.tasks import Queue, supervisor, task

log = structlog.get_logger()
RETRY_SECONDS = 60
ASK_AGAIN_SECONDS = 10
POLL_SECONDS = 0.1


@dataclass(frozen=True, slots=True)
class Result:
    """The result of a conversion. If the machine may be to blame for a loss, it is provisional, and `retry_at` is a Unix time."""

    pages: Pages
    retry_at: float = inf
    failure: str = ""
    """The reason why the whole conversion failed."""

    @property
    def is_current(self) -> bool:
        return time.time() < self.retry_at


@dataclass(frozen=True, slots=True)
class Request:
    """This process has asked the worker for a conversion. Readers wait for it until `deadline`."""

    asked_at: float
    deadline: float


_lock = threading.Lock()
_known: dict[str, Result] = {}
_requests: dict[str, Request] = {}
"""Both by the folder of the pages."""


def pages_of(statement: Statement, *, wait: bool = True) -> Pages | None:
    """Return the pages, or None while they are being made."""
    if statement.sources is None:
        return {}
    folder = pages_folder(statement.sources)
    result = _result_in(folder)
    if result is None or not result.is_current:
        if not supervisor.is_started():
            result = _convert_here(folder, statement)
        else:
            deadline = _request(folder, statement)
            # Provisional pages are shown while better ones are made.
            while wait and result is None and time.monotonic() < deadline:
                time.sleep(POLL_SECONDS)
                result = _result_in(folder)
    if result and result.failure:
        failed = Page(losses=(f"The conversion failed and is tried again in a minute. {result.failure}",), retry=True)
        return {text.name: failed for text in statement.texts if text.kind != "pdf"}
    return result.pages if result else None


def ask_for_pages(statement: Statement) -> None:
    """Have a worker make the pages, unless they are there. It never converts by itself, also in a command."""
    if statement.sources is None:
        return
    folder = pages_folder(statement.sources)
    result = _result_in(folder)
    if result is None or not result.is_current:
        _request(folder, statement)


def convert_again(statement: Statement) -> None:
    """Restore pictures that the storage has lost."""
    if statement.sources:
        folder = pages_folder(statement.sources)
        cache.remove_index(folder)
        cache.remove_index(_provisional(folder))
        with _lock:
            _known.pop(folder, None)
        pages_of(statement)


def _provisional(folder: str) -> str:
    return f"{folder}-provisional"


def _result_in(folder: str) -> Result | None:
    known = _known.get(folder)
    if known and known.is_current:
        return known
    pages = cache.read_index(folder, Pages)
    result = cache.read_index(_provisional(folder), Result) if pages is None else Result(pages)
    if result is None:
        return known
    with _lock:
        if len(_known) >= KEPT:
            del _known[next(iter(_known))]
        _known[folder] = result
        if result.is_current:
            _requests.pop(folder, None)
    return result


def _request(folder: str, statement: Statement) -> float:
    """Defer the conversion, unless it is pending. Return until when a reader waits for it."""
    now = time.monotonic()
    with _lock:
        earlier = _requests.get(folder)
        if earlier and now - earlier.asked_at < ASK_AGAIN_SECONDS:
            return earlier.deadline
        # Open requests share one deadline: a page that lists many problems does not wait for each.
        deadlines = [other.deadline for other in _requests.values() if now - other.asked_at < RETRY_SECONDS]
        deadline = min(deadlines, default=now + settings.STATEMENT_WAIT_SECONDS)
        _requests[folder] = Request(now, deadline)
    sha256, problem_type = statement.package
    arguments = {"folder": folder, "sha256": sha256, "problem_type": problem_type}
    if not convert_statements.is_pending(**arguments):
        convert_statements.defer(**arguments)
    supervisor.hurry()
    return deadline


def _note_failure(reason: str, *, folder: str, **_: str) -> None:
    cache.write_index(_provisional(folder), Result({}, time.time() + RETRY_SECONDS, reason))


@task(Queue.STATEMENTS, on_failure=_note_failure)
def convert_statements(*, folder: str, sha256: str, problem_type: str) -> None:
    """Store a package's pages where the server that asked will look. On another machine that folder could have another name."""
    _convert(folder, extracted(sha256, problem_type))


def _convert_here(folder: str, statement: Statement) -> Result:
    try:
        return _convert(folder, statement)
    except Exception:  # each kind of storage has its own exceptions
        log.exception("statement_conversion_failed")
        return Result({}, failure="The log says why.")


def _convert(folder: str, statement: Statement) -> Result:
    assert statement.sources is not None
    if not default_storage.exists(statement.sources.path):
        extract_again(statement)
    pages = convert(statement.sources, statement.texts, folder)
    if not any(page.retry for page in pages.values()):
        return Result(pages)
    result = Result(pages, time.time() + RETRY_SECONDS)
    cache.write_index(_provisional(folder), result)
    return result
