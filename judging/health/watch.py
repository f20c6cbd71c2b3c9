"""watch: note what is wrong now, and tell each receiver what has begun or ended. Any number can run."""

import threading
import time
from datetime import timedelta

import structlog
from django.conf import settings
from django.db import connections
from django.db.models import Q

from config.shared.database import Clock
from judging.health import incidents, receivers
from judging.health.alerts import kind_of
from judging.health.current_alerts import current_alerts
from judging.health.incidents import News
from judging.health.receivers import Address, Message
from judging.health.troubles_page import section_for
from judging.models import Installation, Receiver
from judging.transactions import one_read, one_transaction

log = structlog.get_logger()
EVERY = timedelta(seconds=10)
REST = 30
"""A server rests for this many times as long as the list took, which is long on a huge site."""
LONGEST_REST = timedelta(minutes=1)
RETRY = timedelta(seconds=50)
"""After this time a message that failed is sent again, also if its sender was killed."""
LONGEST_TITLE = 120


def watch() -> None:
    """Raises StorageBusy, StorageUnavailable."""
    note_alerts()
    tell_receivers()


def note_alerts() -> None:
    with one_read():
        alerts = current_alerts()
    incidents.record(alerts)


def tell_receivers() -> None:
    news = {address: found for address in receivers.addresses() if (found := _take_turn(address))}
    reached = receivers.deliver({address: _message(found) for address, found in news.items()})
    for address in reached:
        with one_transaction():
            row = Receiver.objects.filter(digest=address.digest)
            row.update(told=news[address].told, busy_until=None)


def _take_turn(address: Address) -> News | None:
    """Return what this process must send to the address. No other sends to it meanwhile."""
    is_free = Q(busy_until=None) | Q(busy_until__lte=Clock())
    with one_transaction():
        Receiver.objects.get_or_create(digest=address.digest)
        receiver = Receiver.objects.select_for_update().filter(is_free, digest=address.digest).first()
        if receiver is None:
            return None
        news = incidents.news_for(receiver.told)
        if news:
            Receiver.objects.filter(digest=address.digest).update(busy_until=Clock() + RETRY)
        return news


def _message(news: News) -> Message:
    lines = news.lines
    first_sentence = lines[0].partition(". ")[0]
    title = f"Assize: {first_sentence}"[:LONGEST_TITLE]
    if settings.PUBLIC_URL:
        lines.append(f"{settings.PUBLIC_URL}/admin/health/")
        sections = dict.fromkeys(section_for(kind_of(incident.key)) for incident in news.begun)
        lines += [f"Help: {settings.PUBLIC_URL}/manual/{section}" for section in sections]
    return Message(title, "\n\n".join(lines), "failure" if news.begun else "success")


class Watcher:
    """Watches in a server's own thread, so that a slow receiver delays no request and no sweep."""

    def __init__(self) -> None:
        self._stopped = threading.Event()
        self._thread: threading.Thread | None = None

    def start(self) -> None:
        if settings.TICKER_SECONDS and self._thread is None:
            self._stopped = threading.Event()
            self._thread = threading.Thread(target=self._work, args=[self._stopped], name="watcher", daemon=True)
            self._thread.start()

    def stop(self) -> None:
        self._stopped.set()
        self._thread = None

    def _work(self, stopped: threading.Event) -> None:
        rest = EVERY
        while not stopped.wait(rest.total_seconds()):
            try:
                took = _note_if_due()
                rest = min(max(EVERY, took * REST), LONGEST_REST)
                tell_receivers()
            except Exception as error:
                log.warning("watch_failed", error=repr(error))
            finally:
                connections.close_all()


def _note_if_due() -> timedelta:
    """Note the alerts, unless another process has just done so. Return how long that took."""
    began = time.monotonic()
    with one_read():
        is_fresh = Installation.objects.filter(last_watch_at__gt=Clock() - EVERY * 0.9).exists()
    if not is_fresh:
        note_alerts()
    return timedelta(seconds=time.monotonic() - began)
