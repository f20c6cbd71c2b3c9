"""Every refusal about runners: stable code, status, sentence. A class's docstring is its default sentence."""

from http import HTTPStatus

from config.shared.errors import Refusal


class Unauthenticated(Refusal, code="unauthenticated", status=HTTPStatus.UNAUTHORIZED):
    """No valid credentials came with this call."""


class NotFound(Refusal, code="not_found", status=HTTPStatus.NOT_FOUND):
    """There is nothing here under that name."""


class MalformedRequest(Refusal, code="malformed_request", status=HTTPStatus.BAD_REQUEST):
    """A member is missing or of the wrong type."""


class Unprocessable(Refusal, code="unprocessable", status=HTTPStatus.UNPROCESSABLE_ENTITY):
    """The request is well formed and cannot be followed."""


class RunnerNotApproved(Refusal, code="runner.notApproved", status=HTTPStatus.FORBIDDEN):
    """This runner's key is not approved: it waits for an operator, or was revoked."""


class KeyMalformed(Unprocessable, code="runner.key.malformed"):
    """The public key is not base64."""


class KeyLength(Unprocessable, code="runner.key.length"):
    """The public key is not 32 bytes long."""


class RunnerRevoked(Refusal, code="runner.revoked"):
    """This key was revoked, and that is for ever."""


class RunnerNotRevoked(Refusal, code="runner.notRevoked"):
    """Only a revoked runner can be forgotten."""


class TagsCount(Unprocessable, code="runner.tags.count"):
    """There are too many tags."""


class TagsLength(Unprocessable, code="runner.tags.length"):
    """A tag is too long."""


class TagsMalformed(Unprocessable, code="runner.tags.malformed"):
    """A tag, the name of a machine group, cannot contain control characters."""


class NonceUnknown(Refusal, code="runner.nonce.unknown", status=HTTPStatus.FORBIDDEN):
    """This nonce was never issued, or was spent."""


class NonceExpired(Refusal, code="runner.nonce.expired", status=HTTPStatus.FORBIDDEN):
    """This nonce has expired; ask for another challenge."""


class NonceMismatch(Refusal, code="runner.nonce.mismatch", status=HTTPStatus.FORBIDDEN):
    """This nonce was issued to another key."""


class SignatureWrong(Refusal, code="runner.signature", status=HTTPStatus.FORBIDDEN):
    """The signature is not this key's over this nonce."""


class FleetTokenWrong(Refusal, code="runner.fleet.token", status=HTTPStatus.FORBIDDEN):
    """No fleet of this site has this token: it is mistyped, or was replaced."""


class FleetRevoked(Refusal, code="runner.fleet.revoked"):
    """The fleet of this token was revoked."""


class FleetFull(Refusal, code="runner.fleet.full"):
    """The fleet has reached its largest size; try again when a member has left."""

    retry_after = 5


class FleetForeign(Refusal, code="runner.fleet.foreign"):
    """This key is approved already, on its own or in another fleet. Join with a new key."""


class FleetNameUnusable(Unprocessable, code="runner.fleet.name"):
    """A fleet's name has 1 to 63 lowercase letters, digits and hyphens, and neither begins nor ends with a hyphen."""


class FleetSizeUnusable(Unprocessable, code="runner.fleet.size"):
    """A fleet's largest size is from 1 to 10,000."""


class FleetDecides(Refusal, code="runner.fleet.decides"):
    """This runner is a member of a fleet. Change the fleet instead."""


class NotAMember(Refusal, code="runner.fleet.none"):
    """Only a member of a fleet can sign off."""
