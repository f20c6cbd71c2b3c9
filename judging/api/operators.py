"""Operators' decisions about jobs and maintenance."""

from functools import partial
from http import HTTPStatus
from uuid import UUID

from drf_spectacular.utils import extend_schema
from rest_framework import serializers
from rest_framework.decorators import action
from rest_framework.request import Request
from rest_framework.response import Response

from config.shared.contests import contests
from config.shared.limit import is_for_single_contests
from judging import queue
from judging.api.base import PeopleViewSet, actor, note_commit
from judging.api.documents import AttemptDocument, JobOpened, LevelSerializer, MaintenanceDocument, WithReasonSerializer
from judging.api.permissions import IsOperator, IsOperatorOfSite
from judging.api.strict import ConfirmMember
from judging.errors import NotAllowed, NotFound
from judging.models import Job, Maintenance, Submission


class CancelSerializer(WithReasonSerializer):
    """An act whose reason is kept with it."""

    confirm = ConfirmMember()


class RejudgeSerializer(CancelSerializer):
    """`urgent` puts it before everything else."""

    urgent = serializers.BooleanField(default=False)


class AttemptViewSet(PeopleViewSet):
    """The attempts at judging a submission."""

    permission_classes = [IsOperator]
    lookup_url_kwarg = "submission"
    lookup_value_converter = "uuid"
    creating_actions = ("rejudge",)

    def check_rights(self) -> None:
        if not contests().reaches_submission(self.request.user, self.kwargs["submission"]):
            raise NotFound

    def contests_in(self, answer: object) -> list[UUID]:
        """It holds only a job's id, which the ledger keeps anyway."""
        return []

    @extend_schema(responses={201: JobOpened})
    @action(detail=True, methods=["post"], serializer_class=RejudgeSerializer, required_permission="judging.rejudge_submission")
    def rejudge(self, request: Request, submission: UUID) -> Response:
        """Open another attempt; one that waits gives way to it, one that is held goes on."""
        self.check_rights()
        asked = self.validated(request.data)
        if asked["urgent"] and is_for_single_contests(contests().limit_of(request.user)):
            raise NotAllowed("An urgent rejudging goes before every running contest. Only the site's operators can ask for one.")
        row = Submission.objects.filter(id=submission).first()
        if row is None:
            raise NotFound
        change = partial(queue.rejudge, submission, by=actor(request), reason=asked["reason"], urgent=asked["urgent"])
        job = contests().change_for_program(request.user, row, change, confirmed=asked.get("confirm", ""))
        return Response(JobOpened({"jobId": job}).data, status=HTTPStatus.CREATED)

    @extend_schema(responses=AttemptDocument)
    @action(
        detail=True,
        methods=["post"],
        url_path="attempts/<uuid:job>/cancel",
        serializer_class=CancelSerializer,
        required_permission="judging.cancel_job",
    )
    def cancel(self, request: Request, submission: UUID, job: UUID) -> Response:
        """End an open attempt; who holds it is told that its lease is stale."""
        attempt = Job.objects.filter(id=job, submission=submission)
        if not contests().reaches_submission(request.user, submission) or not attempt.exists():
            raise NotFound
        asked = self.validated(request.data)
        change = partial(queue.cancel, job, by=actor(request), note=asked["reason"])
        contests().change_for_program(request.user, attempt.get(), change, confirmed=asked.get("confirm", ""))
        note_commit(request)
        return Response(AttemptDocument(attempt.get()).data)


class MaintenanceViewSet(PeopleViewSet):
    permission_classes = [IsOperatorOfSite]
    required_permission = "judging.maintain_installation"
    serializer_class = LevelSerializer
    shut_at = frozenset()
    creating_actions = ()

    @extend_schema(responses={200: MaintenanceDocument})
    def create(self, request: Request) -> Response:
        """Open, drain or close the installation; saying it again keeps the first time and reason."""
        said = self.validated(request.data)
        installation = queue.switch_maintenance(Maintenance(said["level"]), reason=said["reason"])
        return Response(MaintenanceDocument(installation).data)
