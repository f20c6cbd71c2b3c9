"""The addresses of ASSIZE_ALERT_URLS, and sending a message to them with Apprise."""

import threading
import time
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, Literal, NamedTuple

import structlog
from django.conf import settings
from django.db.models.functions import Coalesce
from django.utils.crypto import salted_hmac

from config.shared.database import Clock
from judging.models import Receiver
from judging.transactions import one_transaction

log = structlog.get_logger()
SEND_SECONDS = 15
"""For all addresses together. Apprise's own limits are for each step of a connection."""


class Message(NamedTuple):
    """`kind` is one of Apprise's, by which services choose a colour."""

    title: str
    body: str
    kind: Literal["info", "success", "failure"] = "info"


@dataclass(frozen=True, slots=True)
class Address:
    """`number` is its place in the variable, from 1."""

    number: int
    url: str = field(repr=False)

    @property
    def digest(self) -> str:
        return salted_hmac("alert address", self.url, algorithm="sha256").hexdigest()

    @property
    def name(self) -> str:
        """Return the service, and its server if it names one. Empty if Apprise cannot read it.

        Apprise's own hiding leaves paths and topics, which are often the secret.
        """
        service = self._service()
        if service is None:
            return ""
        host = service.host or ""
        # Services without a server of one's own have a token or a topic in this place.
        is_server = "host" in service.template_tokens and ("." in host or host == "localhost")
        return f"{service.service_name} at {host}" if is_server else str(service.service_name)

    def send(self, message: Message) -> bool:
        """Return True if the service took the message."""
        import apprise  # noqa: PLC0415 - slow, and most runs of `reap` send nothing

        service = self._service()
        if service is None:
            return False
        sender = apprise.Apprise(service)
        kind = apprise.NotifyType(message.kind)
        return bool(sender.notify(message.body, message.title, kind, body_format=apprise.NotifyFormat.TEXT))

    def _service(self) -> Any:
        import apprise  # noqa: PLC0415 - as above

        # Without the logo's address, which would make the receiver fetch it from a third party.
        asset = apprise.AppriseAsset(app_id="Assize", app_desc="Assize", image_url_mask="", image_url_logo="")
        return apprise.Apprise.instantiate(self.url, asset=asset)


def addresses() -> list[Address]:
    urls = dict.fromkeys(settings.ALERT_URLS)
    return [Address(number, url) for number, url in enumerate(urls, start=1)]


def with_rows() -> list[tuple[Address, Receiver]]:
    """Return each address with what is stored of it. No query without an address."""
    listed = addresses()
    rows = Receiver.objects.in_bulk([address.digest for address in listed])
    return [(address, rows.get(address.digest, Receiver(address.digest))) for address in listed]


def deliver(messages: Mapping[Address, Message]) -> set[Address]:
    """Send side by side, so that a dead receiver delays no other. Return those that took theirs."""
    reached: set[Address] = set()

    def send(address: Address) -> None:
        if address.send(messages[address]):
            reached.add(address)

    # Daemons, because a receiver can keep a connection open for ever.
    threads = [threading.Thread(target=send, args=[address], daemon=True) for address in messages]
    for thread in threads:
        thread.start()
    deadline = time.monotonic() + SEND_SECONDS
    for thread in threads:
        thread.join(max(deadline - time.monotonic(), 0))
    in_time = set(reached)
    for address in messages:
        _note(address, is_reached=address in in_time)
    return in_time


def send_test() -> list[Address]:
    """Send a test to every address, and return those that it did not reach."""
    message = Message("Assize: a test", "Alerts about judging will arrive here.")
    listed = addresses()
    reached = deliver(dict.fromkeys(listed, message))
    return [address for address in listed if address not in reached]


def _note(address: Address, *, is_reached: bool) -> None:
    failing_since = None
    if not is_reached:
        log.warning("alert_not_sent", address=address.number)
        failing_since = Coalesce("failing_since", Clock())
    with one_transaction():
        Receiver.objects.get_or_create(digest=address.digest)
        Receiver.objects.filter(digest=address.digest).update(tried_at=Clock(), failing_since=failing_since)
