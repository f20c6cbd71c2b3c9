"""The calls about jobs: claim, renew the lease, tell of progress, release, report."""

from collections.abc import Callable
from datetime import datetime
from http import HTTPStatus
from uuid import UUID

from django.conf import settings
from drf_spectacular.utils import extend_schema
from rest_framework.decorators import action
from rest_framework.request import Request
from rest_framework.response import Response

from judging import queue
from judging.api import serializers
from judging.api.base import ProtocolViewSet, path_id
from judging.api.serializers import reused
from judging.errors import MalformedRequest, Refusal, StorageUnavailable, Unprocessable
from judging.notify import Poll
from judging.queue import Nothing
from judging.queue.claim import waits_for
from judging.queue.finished_tests import Run
from judging.queue.missing_files import set_aside_if_missing
from judging.queue.report import Reported, check_lease
from judging.rules.states import JobState
from judging.text import identifier


class JobViewSet(ProtocolViewSet):
    """Jobs, as the runner that claims and holds them sees them."""

    lookup_url_kwarg = "job"

    @extend_schema(operation_id="claimJob", responses={200: serializers.ClaimedJobSerializer, 204: None})
    @action(detail=False, methods=["post"], serializer_class=serializers.ClaimSerializer)
    def claim(self, request: Request) -> Response:
        """Hand out the next job that this runner may judge. If there is none, the server lets the call wait."""
        asked = reused(serializers.ClaimSerializer).run_validation(request.data)
        runner = self.caller.runner
        poll = self._poll(asked["wait_seconds"])
        answer = queue.claim(runner.id, lease_seconds=asked["lease_seconds"])
        if isinstance(answer, Nothing) and answer is not Nothing.SHUT:
            poll.fits = waits_for(runner, answer)
            poll.passed_by = answer.ends_unannounced
        return _handed_out(answer, poll)

    @extend_schema(operation_id="giveWay", responses={200: serializers.ClaimedJobSerializer, 204: None})
    @action(detail=True, methods=["post"], url_path="give-way", serializer_class=serializers.GivingWaySerializer)
    def give_way(self, request: Request, job: str) -> Response:
        """Hand out a more urgent job to the holder of a long one, which it keeps. This call never waits."""
        answer = queue.give_way(path_id(job), runner=self.caller.runner.id, **self.validated(request.data))
        return _handed_out(answer, self._poll(None))

    @extend_schema(operation_id="renewLease", responses=serializers.LeaseSerializer)
    @action(detail=True, methods=["post"], serializer_class=serializers.RenewalSerializer)
    def lease(self, request: Request, job: str) -> Response:
        """Extend a lease. This never shortens it."""
        lease = queue.renew(path_id(job), runner=self.caller.runner.id, **self.validated(request.data))
        return Response(serializers.LeaseSerializer(lease).data)

    @extend_schema(operation_id="noteProgress", responses={204: None})
    @action(detail=True, methods=["post"], serializer_class=serializers.ProgressSerializer)
    def progress(self, request: Request, job: str) -> Response:
        """Say that the job is still being worked on, and under which outside id it was forwarded, if it was."""
        held = path_id(job)
        said = reused(serializers.ProgressSerializer).run_validation(request.data)
        holder = {"token": said["token"], "runner": self.caller.runner.id}
        is_noted = False
        if said["has_count"]:
            runs = [Run(run["no"], run["status"], int(run["time_ms"])) for run in said["runs"]]
            is_noted = queue.note_tests(held, **holder, done=int(said["done"]), tests=int(said["tests"]), runs=runs)
        if said["outside_id"] or not is_noted:
            queue.progress(held, **holder, outside_id=said["outside_id"] or None)
        return Response(status=HTTPStatus.NO_CONTENT)

    @extend_schema(operation_id="attachFileToJob", responses={204: None, 422: None})
    @action(detail=True, methods=["post"], serializer_class=serializers.JobAttachmentSerializer)
    def files(self, request: Request, job: str) -> Response:
        """Attach an upload to the caller's lease, under a name such as `log`."""
        queue.attach(path_id(job), runner=self.caller.runner.id, **self.validated(request.data))
        return Response(status=HTTPStatus.NO_CONTENT)

    @extend_schema(operation_id="releaseJob", responses={204: None})
    @action(detail=True, methods=["post"], serializer_class=serializers.HeldLeaseSerializer)
    def release(self, request: Request, job: str) -> Response:
        """Hand a job back because this runner is stopping."""
        queue.release(path_id(job), runner=self.caller.runner.id, **self.validated(request.data))
        return Response(status=HTTPStatus.NO_CONTENT)

    @extend_schema(operation_id="reportJob", responses={200: serializers.ReportedSerializer, 422: None})
    @action(detail=True, methods=["post"], serializer_class=serializers.ReportSerializer)
    def report(self, request: Request, job: str) -> Response:
        """End a lease with a result or an infrastructure failure. A repeated call gets the same answer."""
        held, runner = path_id(job), self.caller.runner.id
        try:
            said = reused(serializers.ReportSerializer).run_validation(request.data)
        except Unprocessable:
            # A runner that lost its lease must hear of the lease first, not of errors in its documents.
            lease = serializers.HeldLeaseSerializer().to_internal_value(request.data)
            reported = check_lease(held, token=lease["token"], runner=runner)
            if reported is None:
                raise
        else:
            token = said.pop("token")
            report = queue.Report(**said)
            if not report.judged and set_aside_if_missing(held, token=token, runner=runner):
                reported = Reported(None, JobState.QUEUED, duplicate=False)
            else:
                reported = queue.report(held, report, token=token, runner=runner)
        return Response(reused(serializers.ReportedSerializer).to_representation(reported))

    @extend_schema(operation_id="renewLeases", responses={200: serializers.BatchAnswerSerializer, 422: None})
    @action(detail=False, methods=["post"], serializer_class=serializers.RenewalsSerializer)
    def leases(self, request: Request) -> Response:
        """Renew many leases."""
        asked = self.validated(request.data)

        def renew(job: UUID, token: UUID | None) -> datetime:
            return queue.renew(job, token=token, runner=self.caller.runner.id, lease_seconds=asked["lease_seconds"]).until

        return _for_each(asked["jobs"], renew)

    @extend_schema(operation_id="releaseJobs", responses={200: serializers.BatchAnswerSerializer, 422: None})
    @action(detail=False, methods=["post"], serializer_class=serializers.ReleasesSerializer)
    def releases(self, request: Request) -> Response:
        """Hand many jobs back because this runner is stopping."""

        def release(job: UUID, token: UUID | None) -> None:
            queue.release(job, token=token, runner=self.caller.runner.id)

        return _for_each(self.validated(request.data)["jobs"], release)

    def _poll(self, wait_seconds: float | None) -> Poll:
        """Return what the server must know of this claim if it has to wait."""
        poll = Poll.of(self.request.META)
        poll.runner = self.caller.runner.id
        poll.until = self.caller.seconds_left
        if wait_seconds is not None:
            poll.wait_seconds = min(max(wait_seconds, 0.0), settings.LIMITS.wait_max.total_seconds())
        return poll


def _handed_out(answer: queue.ClaimedJob | Nothing, poll: Poll) -> Response:
    if isinstance(answer, Nothing):
        return Response(status=HTTPStatus.NO_CONTENT)
    assert answer.row.token is not None
    # The server takes the job back if the runner has hung up.
    poll.delivery = (answer.row.id, answer.row.token)
    return Response(reused(serializers.ClaimedJobSerializer).to_representation(answer))


def _for_each(jobs: list[tuple[str, object]], act: Callable[[UUID, UUID | None], datetime | None]) -> Response:
    """Answer a batch. Each job is treated as by its single call, and none fails the rest."""
    results = []
    for name, token in jobs:
        try:
            if not name or not isinstance(token, str):
                raise MalformedRequest
            results.append({"name": name, "until": act(path_id(name), identifier(token))})
        except StorageUnavailable:
            # The database is gone for the others too; what was done may be asked again.
            raise
        except Refusal as refusal:
            results.append({"name": name, "code": refusal.code})
    return Response(serializers.BatchAnswerSerializer({"results": results}).data)
