"""The alerts about the servers: none answers, a disk fills up, or the file storage fails."""

import socket
from collections.abc import Iterator
from contextlib import suppress
from datetime import timedelta

from django.conf import settings

from config.db_backend import availability
from config.operations.disk import MIB, NEARLY_FULL_BYTES, RELIEF, least_room
from config.shared.database import Clock
from judging.alerts import receivers
from judging.alerts.checks.failing_submissions import SUBMITTING, failure_alerts, forget_failures
from judging.alerts.kinds import Alert, FixPage, Kind, known_alerts, measured_again, source
from judging.capacity.survey import Survey
from judging.files.presence import REMEDY, last_known, this_server, why_away
from judging.files.uploads import drafts_folder, storage_trouble
from judging.models import Installation
from judging.transactions import one_transaction

SERVER_LATE = timedelta(seconds=45)
"""A server records every ten seconds that it runs. Its runners seem dead only after longer."""
STORAGE_SECONDS = PROOF_SECONDS = 3

NO_SERVER = Kind("server", FixPage.SERVER, "the-server-is-in-trouble", measured_again)
DATABASE = Kind("database", FixPage.SERVER, "the-server-is-in-trouble", measured_again)
DISK = Kind("disk", FixPage.SERVER, "the-server-is-in-trouble", measured_again)
STORAGE = Kind("storage", FixPage.SERVER, "the-server-is-in-trouble", measured_again)
RECEIVER = Kind("receiver", FixPage.HEALTH, "alerts-do-not-arrive")
FULL_DATABASE = Alert(
    DATABASE,
    "Submissions are not stored.",
    "Make room for the database, or raise its limit. The site then goes on by itself, and teams must send again what was refused.",
    stops_contest=True,
    cause=availability.FULL.sentence,
)


def this_host() -> str:
    return socket.gethostname()


def note_server() -> None:
    """Note that a server lives."""
    with one_transaction():
        Installation.objects.update(last_server_at=Clock())


def is_without_server(survey: Survey) -> bool:
    """Return True if no server has been running lately. Every runner then seems dead.

    Only cron and commands can find this. A server without a ticker records nothing, so it is not
    missed.
    """
    last = survey.installation.last_server_at
    return bool(settings.TICKER_SECONDS and last and survey.now - last > SERVER_LATE)


@source("the servers", NO_SERVER, DATABASE, DISK, STORAGE, SUBMITTING)
def of_servers(survey: Survey) -> Iterator[Alert]:
    """Yield what is wrong with this machine, and what the others have last found on theirs."""
    if is_without_server(survey):
        remedy = "Start the site. If it runs, read its log and restart it."
        since = survey.installation.last_server_at
        yield Alert(NO_SERVER, "No server answers, so nobody can submit.", remedy, since=since, stops_contest=True)

    if availability.is_full(within=PROOF_SECONDS):
        survey.has_room = False
        yield FULL_DATABASE

    host = this_host()
    yield from disk_alerts(is_known=DISK.key(host) in survey.incidents)
    if alert := _storage_alert(survey):
        survey.has_storage = False
        yield alert
    if not (survey.has_storage and survey.has_room):
        forget_failures()
    yield from failure_alerts(host)
    for alert in known_alerts(survey, DISK, STORAGE, SUBMITTING):
        if alert.host not in {host, this_server()}:
            yield alert


def _storage_alert(survey: Survey) -> Alert | None:
    host = this_host()
    if STORAGE.key(host) in survey.incidents or _was_storage_used():
        trouble = storage_trouble(within=STORAGE_SECONDS)
    else:
        trouble = None
        with suppress(TimeoutError):
            why_away(within=STORAGE_SECONDS)
    if cause := last_known().away:
        return away_alert(cause)
    # A new process, such as cron's, learns nothing from a storage that hangs, so it keeps the
    # server's alert.
    if not last_known().at and (known := survey.incidents.get(STORAGE.key(this_server()))):
        return away_alert(known.cause)
    if trouble is None:
        return None
    remedy = "Make room there, or repair it. Until then, verdicts from runners on the WebSocket channel wait. The site recovers by itself."
    return Alert(STORAGE, f"Teams cannot submit to the server {host}.", remedy, host, stops_contest=True, cause=trouble, host=host)


def away_alert(cause: str) -> Alert:
    server = this_server()
    headline = f"Teams cannot submit to the server {server}, and it hands out no job."
    return Alert(STORAGE, headline, REMEDY, server, stops_contest=True, cause=cause, host=server)


@source("the addresses for alerts", RECEIVER)
def of_receivers(_survey: Survey) -> Iterator[Alert]:
    for address, receiver in receivers.with_rows():
        if receiver.failing_since is not None:
            headline = f"Alerts do not reach address {address.number} of ASSIZE_ALERT_URLS."
            remedy = "Check the address, each of its recipients and its service, then send a test."
            yield Alert(RECEIVER, headline, remedy, address.digest, red=False, since=receiver.failing_since)


def _was_storage_used() -> bool:
    """Return True if the storage has been used.

    Testing an unused storage would create its folder, perhaps as the wrong user.
    """
    try:
        drafts_folder().stat()
    except OSError as error:
        return not isinstance(error, FileNotFoundError)
    return True


def disk_alerts(*, is_known: bool = False) -> Iterator[Alert]:
    """Yield an alert if a disk of this machine is nearly full. This needs no database."""
    host = this_host()
    try:
        free, folder = least_room(settings.DATA_DIR)
    except OSError:  # A disk that is gone shows as a fault of the storage or the database.
        if is_known:
            raise
        return
    if free < NEARLY_FULL_BYTES * (RELIEF if is_known else 1):
        yield Alert(
            DISK,
            f"The disk of {folder} on {host} is nearly full.",
            f"Make room there. “{settings.COMMAND} prune” removes unused uploads.",
            subject=host,
            cause=f"Only {free // MIB} MB are free.",
            host=host,
        )
