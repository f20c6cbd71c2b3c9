"""Store what is wrong, and tell each receiver what has changed. Several watches can run at once."""

import time
from datetime import timedelta

import msgspec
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
from judging.alerts.messages import message_of
from judging.alerts.news import Known, News, news_for
from judging.alerts.receivers import Address, Reached
from judging.capacity.survey import Survey
from judging.errors import StorageBusy, StorageUnavailable
from judging.files.presence import why_away
from judging.models import AlertFacts, Receiver
from judging.periodic.run import FINDING_ALERTS, run_periodic, take_turn
from judging.queue.missing_files import resume_found
from judging.transactions import one_read, one_transaction

log = structlog.get_logger()
EVERY = timedelta(seconds=10)
REST = 50
"""A server rests this many times as long as listing the alerts took. A huge site is slow."""
LONGEST_REST = timedelta(seconds=50)
"""A server lists the alerts at least this often, because only it can see its own disks."""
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
    # `lost_database` reports faults of the database, because this write would fail then.
    incidents.record([alert for alert in alerts if alert.kind is not DATABASE])
    note_absences(survey, alerts)


def tell_receivers() -> None:
    lost_database.note_return()
    turns = {address: _take_turn(address) for address in receivers.addresses()}
    news = {address: found for address, found in turns.items() if found}
    messages = {address: message_of(found) for address, found in news.items()}
    for address, reached in receivers.deliver(messages).items():
        # Sending again for one dead mailbox would flood the others.
        if reached is not Reached.NONE:
            _note_as_told(address, news[address])


def _take_turn(address: Address) -> News | None:
    """Return the news for an address, and reserve the address so that no other process sends it."""
    is_free = Q(busy_until=None) | Q(busy_until__lte=Clock())
    with one_transaction():
        Receiver.objects.get_or_create(digest=address.digest)
        receiver = Receiver.objects.select_for_update().filter(is_free, digest=address.digest).first()
        if receiver is None:
            return None
        told, unsure = _known_to(receiver)
        news = news_for(told, unsure)
        if news:
            # If this process is killed, it stays unknown whether the message arrived.
            receiver.busy_until = Clock() + RETRY
            _save(receiver, news.left_of(told), {**unsure, **news.changed})
        return news


def _note_as_told(address: Address, news: News) -> None:
    with one_transaction():
        receiver = Receiver.objects.select_for_update().get(digest=address.digest)
        told, unsure = _known_to(receiver)
        receiver.busy_until = None
        _save(receiver, news.added_to(told), news.left_of(unsure))


def _known_to(receiver: Receiver) -> tuple[Known, Known]:
    """Return the alerts that a receiver was told, and those whose last message may be lost."""

    def with_facts(headlines: dict[str, str]) -> Known:
        # A server that still runs the last release during an upgrade stores no facts.
        stored = {key: receiver.facts.get(key, {}) | {"key": key, "headline": headline} for key, headline in headlines.items()}
        return msgspec.convert(stored, dict[str, AlertFacts])

    return with_facts(receiver.told), with_facts(receiver.unsure)


def _save(receiver: Receiver, told: Known, unsure: Known) -> None:
    receiver.told = {key: facts.headline for key, facts in told.items()}
    receiver.unsure = {key: facts.headline for key, facts in unsure.items()}
    receiver.facts = msgspec.to_builtins({**told, **unsure})
    receiver.save()


def show_life() -> None:
    """Record that this server runs. Tell the receivers if the database stays away or full."""
    try:
        # A frozen database would keep this thread waiting for as long as it is frozen.
        with limited(ANSWER_SECONDS):
            note_server()
    except StorageBusy, StorageUnavailable:
        lost_database.tell_if_lasting()
        raise
    # The write above needs no new page, so it also succeeds in a full database.
    if availability.is_full(within=ANSWER_SECONDS):
        lost_database.tell_if_lasting()


def check_storage() -> None:
    """Check the file storage, and store or end its alert.

    The runners' server has no other way to raise that alert. This process's claims use the result
    too.
    """
    cause = why_away()
    incidents.record_storage(away_alert(cause) if cause else None)
    resume_found()


class Watcher:
    """Runs the watch in a server, unless another process has just run it."""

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
