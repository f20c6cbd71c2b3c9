"""The alerts about the servers themselves: none answers, a disk fills up, or the storage takes no file."""

import socket
from collections.abc import Iterator, Mapping
from datetime import datetime, timedelta

from django.conf import settings

from config.disk import MIB, NEARLY_FULL_BYTES, least_room
from config.shared.database import Clock
from judging.files.uploads import drafts_folder, storage_trouble
from judging.health.alerts import NO_SERVER, Alert, Mend
from judging.models import Incident, Installation
from judging.transactions import one_transaction

SERVER_LATE = timedelta(seconds=45)
"""Each server notes every ten seconds that it lives. Its runners take longer than this to seem dead for sure."""
RELIEF = 2
"""A disk's alert ends at this many times its limit. Free space goes up and down by itself."""
STORAGE_SECONDS = 3


def this_host() -> str:
    return socket.gethostname()


def note_server() -> None:
    """Note that a server lives."""
    with one_transaction():
        Installation.objects.update(last_server_at=Clock())


def no_server(installation: Installation, now: datetime) -> Iterator[Alert]:
    """Only cron and commands find this. Servers without a ticker note nothing."""
    last = installation.last_server_at
    if settings.TICKER_SECONDS and last is not None and now - last > SERVER_LATE:
        remedy = "Start the site. If it runs, read its log and restart it."
        yield Alert(NO_SERVER, "No server answers, so nobody can submit.", remedy, Mend.SERVER, since=last, stops_contest=True)


def of_machines(incidents: Mapping[str, Incident]) -> Iterator[Alert]:
    """Yield what is wrong with this machine, and what the others have last found on theirs."""
    host = this_host()
    yield from disk_alerts(is_known=f"disk {host}" in incidents)

    is_worth_trying = f"storage {host}" in incidents or _was_storage_used()
    if is_worth_trying and (trouble := storage_trouble(within=STORAGE_SECONDS)):
        headline = f"Teams cannot submit to the server {host}."
        remedy = "Make room there, or repair it. The site goes on by itself."
        yield Alert(f"storage {host}", headline, remedy, Mend.SERVER, stops_contest=True, cause=trouble, host=host)

    for incident in incidents.values():
        if incident.host not in {"", host}:
            yield Alert(
                incident.key,
                incident.headline,
                incident.remedy,
                Mend.SERVER,
                red=incident.red,
                stops_contest=incident.stops_contest,
                cause=incident.cause,
                host=incident.host,
            )


def _was_storage_used() -> bool:
    """Trying one that was never used would make its folder, perhaps as the wrong user."""
    try:
        drafts_folder().stat()
    except OSError as error:
        return not isinstance(error, FileNotFoundError)
    return True


def disk_alerts(*, is_known: bool = False) -> Iterator[Alert]:
    """This needs no database."""
    host = this_host()
    try:
        free, folder = least_room(settings.DATA_DIR)
    except OSError:  # A disk that is gone shows as a fault of the storage or the database.
        return
    if free < NEARLY_FULL_BYTES * (RELIEF if is_known else 1):
        yield Alert(
            f"disk {host}",
            f"The disk of {folder} on {host} is nearly full.",
            f"Make room there. “{settings.COMMAND} prune” removes unused uploads.",
            Mend.SERVER,
            cause=f"Only {free // MIB} MB are free.",
            host=host,
        )
