"""Every refusal: its stable code, its status and its sentence.

Some are in `runners.errors` and `config.shared.errors`; APIs and pages import all of them from here. One list, however long: whoever
writes a client reads it whole.
"""

from http import HTTPStatus

from config.shared.errors import Refusal, ServerBusy, StorageBusy, StorageUnavailable
from runners.errors import (
    FleetDecides,
    FleetForeign,
    FleetFull,
    FleetNameUnusable,
    FleetRevoked,
    FleetSizeUnusable,
    FleetTokenWrong,
    KeyLength,
    KeyMalformed,
    MalformedRequest,
    NonceExpired,
    NonceMismatch,
    NonceUnknown,
    NotAMember,
    NotFound,
    RunnerNotApproved,
    RunnerNotRevoked,
    RunnerRevoked,
    SignatureWrong,
    TagsCount,
    TagsLength,
    TagsMalformed,
    Unauthenticated,
    Unprocessable,
)


class NotAllowed(Refusal, code="forbidden", status=HTTPStatus.FORBIDDEN):
    """This account may not do that."""


class CrossSite(Refusal, code="request.crossSite", status=HTTPStatus.FORBIDDEN):
    """Another site's page may not do this in your name."""


class MalformedJson(Refusal, code="malformed_json", status=HTTPStatus.BAD_REQUEST):
    """The body is not JSON."""


class PayloadTooLarge(Refusal, code="payload_too_large", status=HTTPStatus.REQUEST_ENTITY_TOO_LARGE):
    """The body is larger than this endpoint takes."""


class ImageUnusable(Refusal, code="image.unusable", status=HTTPStatus.BAD_REQUEST):
    """This container image cannot judge a problem."""


class LeaseStale(Refusal, code="runner.lease.stale", status=HTTPStatus.FORBIDDEN):
    """This lease is not held any more: the job was taken back, cancelled, or its result is in already."""


class LeaseForeign(Refusal, code="runner.lease.foreign", status=HTTPStatus.FORBIDDEN):
    """This lease belongs to another runner."""


class LeaseMalformed(Unprocessable, code="runner.lease.malformed"):
    """The lease token cannot be a token; the report was not taken."""


class JobStateWrong(Refusal, code="job.state"):
    """The job is not in a state that allows this."""


class NotStarted(Refusal, code="channel.notStarted"):
    """The run is said to be complete, and was never said to be running."""


class BatchSize(Unprocessable, code="runner.batch.size"):
    """A batch call names too many jobs."""


class VerdictMissing(Unprocessable, code="result.verdict.missing"):
    """A judged result needs a verdict that is not blank."""


class VerdictTooLong(Unprocessable, code="result.verdict.tooLong"):
    """The verdict is too long."""


class OpaqueTooLarge(Unprocessable, code="opaque.tooLarge"):
    """The document is larger than allowed, measured as compact UTF-8 JSON."""


class OpaqueNotJson(Unprocessable, code="opaque.notJson"):
    """The document is not JSON."""


class OpaqueNotAnObject(Unprocessable, code="opaque.notAnObject"):
    """The document is not a JSON object."""


class JobAdmitted(Refusal, code="job.admitted"):
    """This job was handed to an outside judge under another id; resume that one."""


class AttemptFileDuplicate(Refusal, code="attempt.file.duplicate"):
    """This delivery already has a file of that name."""


class FileMissing(Unprocessable, code="file.missing"):
    """This runner has no unused upload with that id."""


class FileRequired(Unprocessable, code="file.required"):
    """A file that is not empty is required."""


class FileTooMany(Unprocessable, code="file.tooMany"):
    """Only one file may be sent."""


class NotMultipart(Unprocessable, code="request.notMultipart"):
    """The body must be multipart/form-data."""


class RequestMalformed(Unprocessable, code="request.malformed"):
    """The multipart body cannot be read."""


class RequestTooSlow(Refusal, code="request.tooSlow", status=HTTPStatus.REQUEST_TIMEOUT):
    """The request did not arrive: it must go on by 64 KiB every 30 seconds."""


class ChecksumMismatch(Unprocessable, code="checksum_mismatch"):
    """The bytes do not have the SHA-256 that was named; nothing was kept."""


class StillUsed(Refusal, code="row.stillUsed"):
    """Something depends on this, so it stays."""


class KeyReused(Refusal, code="submission.key.reused"):
    """This idempotency key was used for something else."""


class SubmissionBusy(Refusal, code="submission.busy"):
    """Something is already being judged here."""


class SubmissionLimit(Refusal, code="submission.limit"):
    """You have sent as many submissions here as are allowed."""


class ServerMaintenance(Refusal, code="server.maintenance", status=HTTPStatus.SERVICE_UNAVAILABLE):
    """The server is in maintenance; try again later."""

    retry_after = 30


class JudgingStopped(Refusal, code="judging.stopped", status=HTTPStatus.SERVICE_UNAVAILABLE):
    """Teams cannot submit, or a running contest cannot be judged."""

    retry_after = 30


class ServerStopping(Refusal, code="server.stopping", status=HTTPStatus.SERVICE_UNAVAILABLE):
    """The server is stopping and cut this request off. It may have taken effect or not; send it again."""

    retry_after = 1


class RateLimited(Refusal, code="rate.limited", status=HTTPStatus.TOO_MANY_REQUESTS):
    """Too many requests; slow down."""

    retry_after = 30
