"""Run each webhook in a thread of its own in one server process, so that a receiver that hangs delays nothing else.

The worker of background tasks would not do: it has few places, and forks a process for each task.
"""

import threading
import time
from contextlib import suppress
from datetime import timedelta
from uuid import UUID, uuid4

import structlog
from django.db import connections
from django.db.models import Exists, Q, QuerySet

from config.shared.database import CLOCK_SLACK, Clock
from config.shared.errors import Refusal
from config.shared.loop import Loop
from config.shared.prepared import prepared
from contests.features.webhooks.news import note_news
from contests.features.webhooks.scores import contests_to_recheck, recheck
from contests.features.webhooks.sending import AT_ONCE, send_due
from contests.models import Webhook
from judging.models import Installation, Maintenance
from judging.transactions import one_read, one_transaction

log = structlog.get_logger()

SEARCH_SECONDS = 2
POLL_SECONDS = 0.4
"""A little less than an open scoreboard waits between its looks."""
LEASE = timedelta(seconds=25)
"""Longer than an attempt. If two processes ever send at once, a message arrives twice, which receivers must expect."""
RENEW_SECONDS = 5
RECHECK_SECONDS = 10
STOP_SECONDS = 1


class Sender:
    """Takes the webhooks that no process holds."""

    def __init__(self) -> None:
        self._stopped = threading.Event()
        self._search = Loop("webhooks", SEARCH_SECONDS, self._take_free)
        self._threads: dict[UUID, threading.Thread] = {}

    def start(self) -> None:
        self._stopped.clear()
        self._search.start()

    def stop(self) -> None:
        """Give the threads a moment to hand their webhooks back, so that the next process need not wait for the leases."""
        self._stopped.set()
        self._search.stop()
        until = time.monotonic() + STOP_SECONDS
        for thread in list(self._threads.values()):
            thread.join(max(0, until - time.monotonic()))

    def _take_free(self) -> None:
        self._threads = {id_: thread for id_, thread in self._threads.items() if thread.is_alive()}
        with one_read():
            found = [webhook for (webhook,) in _free_ids() if webhook not in self._threads]
        for webhook in found:
            sender = uuid4()
            with one_transaction():
                is_taken = _free().filter(id=webhook).update(sender=sender, held_until=Clock() + LEASE)
            if is_taken:
                thread = threading.Thread(target=_serve, args=[webhook, sender, self._stopped], name="webhook", daemon=True)
                thread.start()
                self._threads[webhook] = thread


def _free() -> QuerySet[Webhook]:
    # A lease that ends later than any can is from before the clock was set back.
    is_held = Q(held_until__gt=Clock(), held_until__lte=Clock() + LEASE + CLOCK_SLACK)
    return _while_open().exclude(is_held)


@prepared
def _free_ids() -> QuerySet[Webhook, tuple[UUID]]:
    return _free().values_list("id")


def _while_open() -> QuerySet[Webhook]:
    """Return all webhooks, or none while the site is closed: a migration or a restore may be under way."""
    return Webhook.objects.exclude(Exists(Installation.objects.filter(level=Maintenance.CLOSED)))


def _serve(webhook_id: UUID, sender: UUID, stopped: threading.Event) -> None:
    try:
        _work_while_held(webhook_id, sender, stopped)
    except Exception as error:
        log.warning("webhook_interrupted", webhook=str(webhook_id), error=repr(error))
    finally:
        # The next search takes the webhook again. Without the database, it waits for the end of the lease.
        with suppress(Refusal), one_transaction():
            Webhook.objects.filter(id=webhook_id, sender=sender).update(sender=None, held_until=Clock())
        connections.close_all()


def _work_while_held(webhook_id: UUID, sender: UUID, stopped: threading.Event) -> None:
    held = _while_open().filter(id=webhook_id, sender=sender)
    renewed = time.monotonic()
    unchecked: list[UUID] = []
    next_round = renewed
    while not stopped.is_set():
        with one_read():
            webhook = held.first()
        if webhook is None:
            return
        note_news(webhook)
        if not unchecked and time.monotonic() >= next_round:
            unchecked = contests_to_recheck(webhook)
            next_round = time.monotonic() + RECHECK_SECONDS
        # One contest at a time, so that new verdicts never wait long.
        if unchecked:
            recheck(webhook, unchecked.pop())
        if time.monotonic() - renewed > RENEW_SECONDS:
            renewed = time.monotonic()
            with one_transaction():
                held.update(held_until=Clock() + LEASE, followed_at=Clock())
        if send_due(webhook) < AT_ONCE:
            connections.close_all()
            stopped.wait(POLL_SECONDS)
