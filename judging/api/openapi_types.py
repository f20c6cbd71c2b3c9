"""The requests of runners, declared for the OpenAPI schema.

`requests.Reading` reads it, three times as fast; a test holds the two together.
"""

from rest_framework import serializers

NAME_LENGTH = 128
PRODUCT_LENGTH = 128
VERSION_LENGTH = 64
PROBLEM_TYPES = 256
PROBLEM_TYPE_LENGTH = 128


class Problem(serializers.Serializer[object]):
    """An error (RFC 9457). Clients switch on `code`."""

    status = serializers.IntegerField()
    title = serializers.CharField()
    detail = serializers.CharField()
    code = serializers.CharField()
    errors = serializers.DictField(child=serializers.ListField(child=serializers.CharField()), required=False)  # type: ignore[assignment]


class Registration(serializers.Serializer[object]):
    """A machine introduces itself; a known key must sign a challenge."""

    name = serializers.CharField(min_length=1, max_length=NAME_LENGTH)
    product = serializers.CharField(max_length=PRODUCT_LENGTH, required=False, allow_blank=True, allow_null=True)
    version = serializers.CharField(max_length=VERSION_LENGTH, required=False, allow_blank=True, allow_null=True)
    publicKey = serializers.CharField(help_text="Base64 of the raw 32-byte Ed25519 key.", allow_blank=True)
    problemTypes = serializers.ListField(
        child=serializers.CharField(max_length=PROBLEM_TYPE_LENGTH, allow_blank=True), max_length=PROBLEM_TYPES
    )
    external = serializers.BooleanField(required=False, allow_null=True)
    tags = serializers.ListField(child=serializers.CharField(allow_blank=True), required=False, allow_null=True)
    machine = serializers.DictField(required=False, allow_null=True, help_text="At most 16 kB; shown to operators.")
    nonce = serializers.CharField(required=False, allow_blank=True, allow_null=True)
    signature = serializers.CharField(required=False, allow_blank=True, allow_null=True, help_text="Base64.")
    fleetToken = serializers.CharField(required=False, allow_blank=True, allow_null=True, help_text="Joins that fleet; `tags` are ignored.")
    channel = serializers.BooleanField(required=False, allow_null=True, help_text="With `fleetToken`: asks for a new `channelKey`.")


class Fingerprint(serializers.Serializer[object]):
    """The key that will sign the challenge."""

    fingerprint = serializers.CharField(allow_blank=True)


class SignedNonce(serializers.Serializer[object]):
    """A signed challenge."""

    fingerprint = serializers.CharField(allow_blank=True)
    nonce = serializers.CharField(allow_blank=True)
    signature = serializers.CharField(allow_blank=True, help_text="Base64 Ed25519 over the UTF-8 bytes of the nonce.")


class Claim(serializers.Serializer[object]):
    """The wanted length of the lease, and of waiting for work. Numbers out of range are clamped, never refused."""

    leaseSeconds = serializers.FloatField(required=False, allow_null=True)
    waitSeconds = serializers.FloatField(required=False, allow_null=True)


class HeldLease(serializers.Serializer[object]):
    """The lease a runner believes it holds."""

    leaseToken = serializers.CharField(allow_blank=True)


class GivingWay(HeldLease):
    """The wanted length of the second job's lease, and for how long the runner has paused the held job."""

    leaseSeconds = serializers.FloatField(required=False, allow_null=True)
    pausedSeconds = serializers.FloatField(required=False, allow_null=True)


class Progress(HeldLease):
    """Still working; a runner that forwards the work says once under which id. Pages show which test it is at."""

    outsideId = serializers.CharField(required=False, allow_blank=True, allow_null=True, max_length=200)
    testsDone = serializers.IntegerField(required=False, allow_null=True, help_text="0 to `tests`; other numbers are left out.")
    tests = serializers.IntegerField(required=False, allow_null=True, help_text="The number of all tests.")
    runs = serializers.ListField(
        required=False,
        allow_null=True,
        help_text="With `testsDone`: new results of tests 1 to 2,000, each with `no`, `status` and `timeMs`.",
    )


class Renewal(HeldLease):
    """The wanted length of a held lease from now on; without one, the length that was granted before."""

    leaseSeconds = serializers.FloatField(required=False, allow_null=True)


class Report(HeldLease):
    """A result, or an infrastructure failure. A judged result needs a verdict."""

    infrastructureFailure = serializers.BooleanField(required=False, allow_null=True)
    unjudgeable = serializers.BooleanField(
        required=False,
        allow_null=True,
        help_text="No runner can ever judge this job as it is: it is not handed out again, and its author reads failureReason.",
    )
    failureReason = serializers.CharField(required=False, allow_blank=True, allow_null=True)
    score = serializers.FloatField(required=False, allow_null=True)
    maxScore = serializers.FloatField(required=False, allow_null=True)
    verdict = serializers.CharField(required=False, allow_blank=True, allow_null=True)
    runnerVersion = serializers.CharField(max_length=VERSION_LENGTH, required=False, allow_blank=True, allow_null=True)
    extra = serializers.JSONField(required=False, help_text="An object of at most 2 KiB, public on boards.")
    props = serializers.JSONField(required=False, help_text="An object of at most 256 KiB, for this participant.")
    files = serializers.ListField(required=False, allow_null=True, help_text="{name, fileId}; none can fail the report.")


class Releases(serializers.Serializer[object]):
    """Many held jobs, {jobId, leaseToken} each; a bad item never fails the rest."""

    jobs = serializers.ListField(max_length=512)


class Renewals(Releases):
    """Many held jobs with the wanted length of their leases."""

    leaseSeconds = serializers.FloatField(required=False, allow_null=True)


class Upload(serializers.Serializer[object]):
    """One file and its SHA-256, in either order."""

    file = serializers.FileField()
    sha256 = serializers.CharField(help_text="64 hexadecimal digits.")


class RunnerAttachment(serializers.Serializer[object]):
    """An upload and the role it gets."""

    fileId = serializers.CharField(allow_blank=True)
    name = serializers.CharField(max_length=128)


class JobAttachment(RunnerAttachment):
    """An upload and the role it gets on the delivery."""

    leaseToken = serializers.CharField(allow_blank=True)
