"""watch: note what is wrong now, and tell each receiver what has begun or ended. Any number can run."""

import time
from datetime import timedelta

import structlog
from django.db.models import Q

from config.db_backend import availability
from config.db_backend.call import limited
from config.shared.database import Clock
from config.shared.registry import Every
from judging.alerts import incidents, lost_database, receivers
from judging.alerts.absences import note_absences
from judging.alerts.checks.servers import DATABASE, away_alert, note_server
from judging.alerts.current import current_alerts
from judging.alerts.incidents import News
from judging.alerts.messages import message_of
from judging.alerts.receivers import Address, Reached
from judging.capacity.survey import Survey
from judging.errors import StorageBusy, StorageUnavailable
from judging.files.presence import why_away
from judging.models import Receiver
from judging.periodic.run import FINDING_ALERTS, run_periodic, take_turn
from judging.queue.missing_files import resume_found
from judging.transactions import one_read, one_transaction

log = structlog.get_logger()
EVERY = timedelta(seconds=10)
REST = 50
"""A server makes the list again after this many times as long as it took, which is long on a huge site."""
LONGEST_REST = timedelta(seconds=50)
"""After this time it does so in any case: only it can look at its own disks."""
RETRY = timedelta(seconds=50)
"""After this time a message that failed is sent again, also if its sender was killed."""
ANSWER_SECONDS = 5


def watch() -> None:
    """Watch once, in this thread. Raises StorageUnavailable."""
    run_periodic(Every.WATCH, may_wait=True)


def note_alerts() -> None:
    with one_read():
        survey = Survey()
        alerts = current_alerts(survey)
    # `lost_database` tells of the database, because this write may fail.
    incidents.record([alert for alert in alerts if alert.kind is not DATABASE])
    note_absences(survey, alerts)


def tell_receivers() -> None:
    lost_database.note_return()
    news = {address: found for address in receivers.addresses() if (found := _take_turn(address))}
    messages = {address: message_of(found) for address, found in news.items()}
    for address, reached in receivers.deliver(messages).items():
        # Sending again for one dead mailbox would flood the others.
        if reached is not Reached.NONE:
            _note_as_told(address, news[address])


def _take_turn(address: Address) -> News | None:
    """Return what this process must send to the address. No other sends to it meanwhile."""
    is_free = Q(busy_until=None) | Q(busy_until__lte=Clock())
    with one_transaction():
        Receiver.objects.get_or_create(digest=address.digest)
        receiver = Receiver.objects.select_for_update().filter(is_free, digest=address.digest).first()
        if receiver is None:
            return None
        news = incidents.news_for(receiver.told, receiver.unsure)
        if news:
            # If this process is killed, nobody knows whether the message arrived.
            Receiver.objects.filter(digest=address.digest).update(
                told=news.left_of(receiver.told),
                unsure=receiver.unsure | news.headlines,
                busy_until=Clock() + RETRY,
            )
        return news


def _note_as_told(address: Address, news: News) -> None:
    with one_transaction():
        receiver = Receiver.objects.select_for_update().get(digest=address.digest)
        receiver.told = news.added_to(receiver.told)
        receiver.unsure = news.left_of(receiver.unsure)
        receiver.busy_until = None
        receiver.save()


def show_life() -> None:
    try:
        # A frozen database would keep this thread waiting for as long as it is frozen.
        with limited(ANSWER_SECONDS):
            note_server()
    except (StorageBusy, StorageUnavailable):
        lost_database.tell_if_lasting()
        raise
    # That write needs no new page.
    if availability.is_full(within=ANSWER_SECONDS):
        lost_database.tell_if_lasting()


def check_storage() -> None:
    """Renew what this process's claims know of the storage. The runners' server has no other way to raise its alert."""
    cause = why_away()
    incidents.record_storage(away_alert(cause) if cause else None)
    resume_found()


class Watcher:
    """Watches in a server, unless a process has just done so."""

    def __init__(self) -> None:
        self._looked_at = time.monotonic()
        self._rest = EVERY

    def look(self) -> None:
        is_overdue = time.monotonic() - self._looked_at >= LONGEST_REST.seconds
        if is_overdue or take_turn(FINDING_ALERTS, self._rest * 0.9):
            runs = {run.step.name: run for run in run_periodic(Every.WATCH)}
            listing = runs[FINDING_ALERTS]
            self._looked_at = time.monotonic()
            self._rest = min(max(EVERY, listing.took * REST), LONGEST_REST)
