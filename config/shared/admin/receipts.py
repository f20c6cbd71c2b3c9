"""Tell that a request's form is saved, so that sending it again saves nothing: judging/admin/sent_once.py."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager

import structlog
from django.db import InterfaceError, OperationalError, connection
from django.http import HttpRequest

from config.db_backend.call import afresh

log = structlog.get_logger(__name__)


def note_saved(request: HttpRequest, *, renewal: str = "", teams: Sequence[str] = ()) -> None:
    """Complete the request's receipt, if it has one. Noting a change in a row's history does this too."""
    if receipt := getattr(request, "receipt", None):
        with after_saving():
            receipt.complete(renewal, teams)


@contextmanager
def after_saving() -> Iterator[None]:
    """Do a last, minor step. Inside the change's transaction it fails with the change.

    After the commit its failure is only logged, because the answer must not say that nothing was saved.
    """
    if connection.in_atomic_block:
        yield
        return
    try:
        with afresh():
            yield
    except (OperationalError, InterfaceError) as error:
        log.warning("step_after_saving_failed", error=str(error))
