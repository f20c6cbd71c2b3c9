"""Tell the receivers that the database is away or full, without using the database.

Empty files in the data folder record what was seen and sent, so that a machine's processes and
cron send only one message.
"""

import contextlib
import time
from pathlib import Path

from django.conf import settings

from config.db_backend import availability
from judging.alerts import receivers
from judging.alerts.checks.servers import DATABASE, FULL_DATABASE, PROOF_SECONDS, disk_alerts
from judging.alerts.messages import message_of
from judging.alerts.news import News
from judging.alerts.receivers import Reached
from judging.models import Incident, Receiver
from judging.transactions import one_transaction

HEADLINE = "The database is away, so nobody can submit and nothing is judged."
REMEDY = "Check the database's server, and its log."
PATIENCE_SECONDS = 50
"""Longer than a restart of the database, and shorter than the time until cron's next run."""

_marks_in_memory: dict[str, float] = {}
"""The marks are kept here if the disk is too full for an empty file."""


def tell_if_lasting() -> None:
    """Send a message if the database has been away or full for a while. Call it after a failure."""
    trouble = availability.ask(within=PROOF_SECONDS)
    if trouble is None:
        return
    _mark("seen")
    if _age_of("seen") < PATIENCE_SECONDS:
        return

    headline, remedy = HEADLINE, REMEDY
    if trouble is availability.FULL:
        headline, remedy = FULL_DATABASE.headline, FULL_DATABASE.remedy
        _mark("full")
    cause = " ".join([trouble.sentence, *(alert.words for alert in disk_alerts())])
    incident = Incident(
        key=DATABASE.key(),
        kind=DATABASE.name,
        words=f"{headline} {cause}",
        cause=cause,
        remedy=remedy,
    )
    message = message_of(News([incident], []))
    untold = [address for address in receivers.addresses() if _mark(address.digest)]
    for address, reached in receivers.send_all(dict.fromkeys(untold, message)).items():
        if reached is Reached.NONE:
            _unmark(address.digest)


def note_return() -> None:
    """End an outage if the database takes writes again. The next message then reports that."""
    if _is_marked("seen"):
        # A periodic step also runs after the one before it has failed, so it needs its own proof.
        if availability.ask(within=PROOF_SECONDS) is not None:
            return
        _unmark("seen")
    ending = "The database has room again." if _unmark("full") else "The database answers again."
    for address in receivers.addresses():
        if not _is_marked(address.digest):
            continue
        with one_transaction():
            receiver, _ = Receiver.objects.select_for_update().get_or_create(digest=address.digest)
            if _unmark(address.digest):
                receiver.unsure[DATABASE.key()] = ending
                receiver.facts[DATABASE.key()] = {"kind": DATABASE.name}
                receiver.save(update_fields=["unsure", "facts"])


def _path(name: str) -> Path:
    return settings.DATA_DIR / f"database-away-{name[:16]}"


def _is_marked(name: str) -> bool:
    return name in _marks_in_memory or _path(name).exists()


def _mark(name: str) -> bool:
    """Set a mark, and return True if it is new."""
    if name in _marks_in_memory:
        return False
    try:
        _path(name).touch(exist_ok=False)
    except FileExistsError:
        return False
    except OSError:
        _marks_in_memory[name] = time.time()
    return True


def _age_of(name: str) -> float:
    with contextlib.suppress(OSError):
        return time.time() - _path(name).stat().st_mtime
    return time.time() - _marks_in_memory.get(name, time.time())


def _unmark(name: str) -> bool:
    """Remove a mark, and return True if it was set."""
    with contextlib.suppress(OSError):
        _path(name).unlink()
        return True
    return _marks_in_memory.pop(name, None) is not None
