"""watch: note what is wrong now, and tell each receiver what has begun or ended. Any number can run."""

import threading
import time
from collections.abc import Callable
from datetime import timedelta

import structlog
from django.conf import settings
from django.db import connections
from django.db.models import Q

from config.db_backend.call import limited
from config.shared.database import Clock
from judging.errors import StorageBusy, StorageUnavailable
from judging.health import incidents, lost_database, receivers
from judging.health.current_alerts import current_alerts
from judging.health.incidents import News
from judging.health.messages import message_of
from judging.health.ping import ping_if_due
from judging.health.receivers import Address, Reached
from judging.health.server_alerts import note_server
from judging.models import Installation, Receiver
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
    """Raises StorageBusy, StorageUnavailable."""
    note_alerts()
    tell_receivers()
    ping_if_due()


def note_alerts() -> None:
    with one_read():
        alerts = current_alerts()
    incidents.record(alerts)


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


class Watcher:
    """Watches in a server's own thread, so that a slow receiver delays no request and no sweep."""

    def __init__(self) -> None:
        self._stopped = threading.Event()
        self._thread: threading.Thread | None = None
        self._listed_at = time.monotonic()
        self._rest = EVERY

    def start(self) -> None:
        if settings.TICKER_SECONDS and self._thread is None:
            self._stopped = threading.Event()
            self._thread = threading.Thread(target=self._work, args=[self._stopped], name="watcher", daemon=True)
            self._thread.start()

    def stop(self) -> None:
        self._stopped.set()
        self._thread = None

    def _work(self, stopped: threading.Event) -> None:
        # The first sign of life comes at once, or this server's own pages would say that none answers.
        self._guarded(self._show_life)
        while not stopped.wait(EVERY.total_seconds()):
            self._guarded(self.look)

    def _guarded(self, work: Callable[[], None]) -> None:
        try:
            work()
        except Exception as error:
            log.warning("watch_failed", error=repr(error))
        finally:
            connections.close_all()

    def look(self) -> None:
        try:
            self._show_life()
            self._note_if_due()
        except (StorageBusy, StorageUnavailable):
            lost_database.tell_if_lasting()
            raise
        tell_receivers()
        ping_if_due()

    def _show_life(self) -> None:
        # A frozen database would keep this thread waiting for as long as it is frozen.
        with limited(ANSWER_SECONDS):
            note_server()

    def _note_if_due(self) -> None:
        """Note the alerts, unless a process has just done so."""
        began = time.monotonic()
        with one_read():
            is_fresh = Installation.objects.filter(last_watch_at__gt=Clock() - self._rest * 0.9).exists()
        if is_fresh and began - self._listed_at < LONGEST_REST.total_seconds():
            return
        note_alerts()
        self._listed_at = time.monotonic()
        took = timedelta(seconds=self._listed_at - began)
        self._rest = min(max(EVERY, took * REST), LONGEST_REST)
