"""Try a program through the API. The page's own form decides what can be run."""

from http import HTTPStatus
from typing import Any
from uuid import UUID

from django.http import QueryDict
from django.utils.datastructures import MultiValueDict
from drf_spectacular.utils import OpenApiParameter, extend_schema
from rest_framework import serializers
from rest_framework.request import Request
from rest_framework.response import Response

from contests.api.base import ForTeamViewSet, asked_wait, plain_text
from contests.errors import ProblemUnknown
from contests.features.runs.limits import LIMITS
from contests.features.runs.site.form import OWN_INPUT, SAMPLES, RunForm
from contests.features.runs.site.result import result_of
from contests.features.runs.site.views import own_jobs
from contests.models import Participant
from contests.site.viewer import viewer_as
from contests.submissions.submit import participant_of
from judging.api.base import PeopleViewSet, account
from judging.api.documents import Document
from judging.api.parsers import PeoplesParser
from judging.api.strict import StrictSerializer
from judging.errors import NotFound, Unprocessable
from judging.models import Job, LedgerRecord
from judging.notify import Poll
from judging.rules.states import OPEN, JobState, RecordType
from runners.agent.rules.language_table import find_language

WAIT = OpenApiParameter("waitSeconds", float, description="Wait for the result, this long at most.")
LONGEST_ESCAPE = len(r"\u0000")


class RunRefused(Unprocessable, code="run.refused"):
    """This program cannot be run."""


class RunParser(PeoplesParser):
    most_bytes = LONGEST_ESCAPE * (LIMITS.run_source_bytes + LIMITS.run_input_bytes)


class NewRunSerializer(StrictSerializer):
    """A program, to be run under the limits of a problem."""

    problem = serializers.SlugField(max_length=64, help_text="Its letter.")
    language = serializers.CharField(max_length=64)
    code = serializers.CharField(trim_whitespace=False)
    input = serializers.CharField(
        required=False,
        allow_null=True,
        allow_blank=True,
        trim_whitespace=False,
        help_text="Without it, the program is tried on the samples.",
    )


class ExecutionDocument(Document):
    """One start of the program."""

    sample = serializers.IntegerField(source="execution.sample", help_text="Absent for own input.")
    status = serializers.CharField(source="execution.status")
    explanation = serializers.CharField()
    returned = serializers.CharField(source="call.returned.text", required=False)
    returnedCut = serializers.BooleanField(source="call.returned.is_cut", required=False)
    output = serializers.CharField(source="execution.output.text")
    outputCut = serializers.BooleanField(source="execution.output.is_cut")
    error = serializers.CharField(source="execution.error.text")
    errorCut = serializers.BooleanField(source="execution.error.is_cut")
    timeMs = serializers.IntegerField(source="execution.time_ms")
    memoryMb = serializers.IntegerField(source="megabytes")

    def to_representation(self, instance: Any) -> dict[str, Any]:
        members = super().to_representation(instance)
        # The streams of a function's call are written by its driver, not by the team.
        if call := instance.call:
            members["output"], members["outputCut"] = call.printed
            members["error"] = plain_text(instance.error)
            members["errorCut"] = bool(call.error) and instance.execution.output.is_cut
        return members


class RunDocument(Document):
    """It has no result while it is `queued` or `running`, and no executions unless it compiled."""

    id = serializers.UUIDField()
    state = serializers.CharField()
    summary = serializers.CharField(source="result.summary", required=False)
    notes = serializers.ListField(
        source="result.notes",
        child=serializers.CharField(),
        required=False,
    )
    compilerMessage = serializers.CharField(required=False)
    outputHidden = serializers.BooleanField(source="result.is_output_hidden", required=False)
    executions = ExecutionDocument(source="result.executions", many=True, required=False)


class RunViewSet(PeopleViewSet):
    """Programs that a team tries. They are not submissions, and count for nothing."""

    parser_classes = [RunParser]
    lookup_url_kwarg = "run"
    lookup_value_converter = "uuid"

    @property
    def team(self) -> Participant:
        return participant_of(account(self.request).pk, self.kwargs["slug"])

    def check_rights(self) -> None:
        _ = self.team

    @extend_schema(
        request=NewRunSerializer,
        parameters=[WAIT],
        responses={201: RunDocument, 303: RunDocument, 200: RunDocument},
    )
    def create(self, request: Request, **_: Any) -> Response:
        """Start a run. With `waitSeconds`, it redirects to the call that waits for it."""
        viewer = viewer_as(self.team)
        wait = asked_wait(request)
        asked = self.validated(request.data, NewRunSerializer)
        form = RunForm(viewer, _as_posted(asked), MultiValueDict())
        if asked["problem"] not in form.tasks:
            raise ProblemUnknown
        if not form.is_valid():
            sentences = [str(error) for errors in form.errors.values() for error in errors]
            raise RunRefused(" ".join(sentences))
        run = form.start()
        document = RunDocument({"id": run, "state": JobState.QUEUED.value}).data
        address = f"{request.path}/{run}"
        if wait is None:
            return Response(document, status=HTTPStatus.CREATED, headers={"Location": address})
        # The server can hold only a request that it may repeat (config/operations/server/long_poll.py).
        headers = {"Location": f"{address}?waitSeconds={wait:g}"}
        return Response(document, status=HTTPStatus.SEE_OTHER, headers=headers)

    @extend_schema(parameters=[WAIT], responses=RunDocument)
    def retrieve(self, request: Request, slug: str, run: UUID, **_: Any) -> Response:
        """One run of the team, with its result once it is over."""
        team, wait = self.team, asked_wait(request)
        job = next(iter(own_jobs(run, team.user_id, slug)), None)
        # The result quotes the samples, so it is hidden whenever the problem is.
        shown = [assignment.id for assignment in viewer_as(team).assignments]
        if job is None or job.lane.runs_of.assignment_id not in shown:
            raise NotFound
        reader = account(request).pk
        if reader != team.user_id and not _was_started_by(reader, job):
            raise NotFound
        members: dict[str, Any] = {"id": run, "state": job.state}
        if job.state in OPEN:
            poll = Poll.of(request.META)
            poll.awaiting, poll.wait_seconds = run, wait
        else:
            result = result_of(job)
            members["result"] = result
            members["compilerMessage"] = plain_text(result.compiler_log) or None
        return Response(RunDocument(members).data)


class TeamsRunViewSet(ForTeamViewSet, RunViewSet):
    """The same calls for an operator, within the limits of the team that the address names."""


def _was_started_by(user: int, job: Job) -> bool:
    """Return True if the ledger names this account, or any token of it."""
    starts = LedgerRecord.objects.filter(job=job.id, type=RecordType.SUBMITTED)
    return starts.filter(actor__regex=f"^user:{user}(:|$)").exists()


def _as_posted(asked: dict[str, Any]) -> QueryDict:
    """Return what the page's form would post."""
    known = find_language(asked["language"])
    posted = QueryDict(mutable=True)
    posted.update(asked | {"language": known.id if known else asked["language"]})
    posted["run"] = SAMPLES if asked.get("input") is None else OWN_INPUT
    return posted
