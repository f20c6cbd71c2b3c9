"""How a machine becomes a runner: registration, challenge, handshake."""

import re
from dataclasses import replace

from django.http import HttpResponse
from msgspec import UNSET
from rest_framework.request import Request

from judging import queue
from judging.api import openapi_types
from judging.api.authentication import standing
from judging.api.base import ApiView, document, reading
from judging.api.openapi import OPEN, described
from judging.api.openapi_types import NAME_LENGTH, PROBLEM_TYPE_LENGTH, PROBLEM_TYPES, PRODUCT_LENGTH, VERSION_LENGTH
from judging.api.responses import Challenge, Registered, Token
from judging.api.throttling import NetworkThrottle
from judging.errors import NotFound
from judging.json_body import Reading
from judging.models import Maintenance
from judging.text import instant
from runners import authentication, registration

MACHINE_BYTES = 16 * 1024

_FINGERPRINT = re.compile(r"[0-9a-f]{64}")


class Handshake(ApiView):
    """A call of a runner that has no token yet. A whole fleet can make these at once."""

    throttle_classes = [NetworkThrottle]

    def maintenance(self, request: Request) -> tuple[str, str]:
        """Return the same by the runners' prepared statement, which costs a fraction of the time."""
        found = standing(request)
        return found.level, found.reason


class Registration(Handshake):
    """A key introduces itself. Closed while the server drains: what it could do next is closed as well."""

    throttle_scope = "register"
    shut_at = frozenset({Maintenance.DRAINING, Maintenance.CLOSED})

    @described(
        "registerRunner",
        request=openapi_types.Registration,
        answers={200: Registered},
        problems=(*OPEN, 403, 409, 422),
    )
    def register(self, request: Request) -> HttpResponse:
        """Enrol a new key, which then waits for an operator, or refresh a known one that signs a challenge.

        With `fleetToken` the key joins that fleet, and is approved at once.
        """
        asked = reading(request)
        fleet_token = asked.sent_text("fleetToken", default="")
        wants_channel = bool(fleet_token) and asked.flag("channel")
        said = _introduction(asked, address=request.META.get("REMOTE_ADDR"))
        runner = queue.join(said, token=fleet_token) if fleet_token else registration.register(said)
        channel_key = queue.replace_channel_key(runner.id, by=f"runner:{runner.id}") if wants_channel else UNSET
        return document(Registered(runner_id=runner.id, fingerprint=runner.fingerprint, state=runner.state, channel_key=channel_key))


class Challenges(Handshake):
    """Something to sign."""

    throttle_scope = "challenge"

    @described(
        "requestChallenge",
        request=openapi_types.Fingerprint,
        answers={200: Challenge},
        problems=(*OPEN, 404),
    )
    def challenge(self, request: Request) -> HttpResponse:
        """Return a nonce for a known key in any state."""
        asked = reading(request)
        fingerprint = asked.sent_text("fingerprint")
        asked.finish()
        if not _FINGERPRINT.fullmatch(fingerprint):
            raise NotFound
        secret = authentication.challenge(fingerprint)
        return document(Challenge(nonce=secret.text, expires_at=instant(secret.expires_at)))


class Tokens(Handshake):
    """The handshake."""

    throttle_scope = "token"

    @described(
        "obtainToken",
        request=openapi_types.SignedNonce,
        answers={200: Token},
        problems=(*OPEN, 403),
    )
    def token(self, request: Request) -> HttpResponse:
        """A bearer token for an approved key that signs its nonce."""
        asked = reading(request)
        fingerprint, nonce, signature = (asked.sent_text(name) for name in ("fingerprint", "nonce", "signature"))
        asked.finish()
        secret = authentication.token(fingerprint, nonce=nonce, signature=signature)
        return document(Token(token=secret.text, expires_at=instant(secret.expires_at)))


def _introduction(asked: Reading, *, address: str | None) -> registration.Introduction:
    """Return what a registration says. Raises MalformedRequest, then OpaqueTooLarge and its like."""
    types = asked.texts("problemTypes", required=True)
    asked.refuse_unless(
        "problemTypes",
        holds=len(types) <= PROBLEM_TYPES and all(len(name) <= PROBLEM_TYPE_LENGTH for name in types),
        why=f"At most {PROBLEM_TYPES} types of at most {PROBLEM_TYPE_LENGTH} characters.",
    )
    said = registration.Introduction(
        public_key=asked.sent_text("publicKey"),
        name=asked.text("name", least=1, most=NAME_LENGTH),
        product=asked.text("product", most=PRODUCT_LENGTH, default=""),
        version=asked.text("version", most=VERSION_LENGTH, default=""),
        problem_types=types,
        external=asked.flag("external"),
        tags=asked.texts("tags"),
        nonce=asked.sent_text("nonce", default="") or None,
        signature=asked.sent_text("signature", default="") or None,
        address=address,
    )
    asked.finish()
    return replace(said, machine=asked.opaque("machine", most_bytes=MACHINE_BYTES))
