"""The calls with which an idle runner of ours gets a program, and gives its opinion."""

import time
from http import HTTPStatus
from typing import Any
from uuid import UUID

from django.conf import settings
from django.http import HttpResponseBase
from drf_spectacular.utils import extend_schema
from rest_framework import serializers
from rest_framework.decorators import action
from rest_framework.request import Request
from rest_framework.response import Response

from config.shared.database import Clock
from contests.features.opinions.checking import Case, add_opinion
from contests.features.opinions.choosing import asked_of, choose_for
from contests.models.opinions import Opinion
from judging.api.base import ProtocolViewSet, path_id
from judging.api.fields import Flag, Id, Number, Opaque, StorableText, Text, finite
from judging.api.files import DOWNLOAD, sent
from judging.api.serializers import AnswerSerializer, ClaimedFileSerializer, RequestSerializer
from judging.errors import NotFound
from judging.models import Maintenance, Result, StoredFile, Submission
from runners.agent.rules.language_versions import by_leading_language, language_and_version
from runners.models import Runner

IDLE_PAUSE_SECONDS = 10
SHARE_OF_A_THREAD, ASKS_A_SECOND = 0.2, 2
"""All runners together may keep the server so busy with choosing, and may always ask so often."""


class JudgedProgramSerializer(AnswerSerializer):
    """A program to judge, with the members of a claimed job. It has no lease, and does not tell the first verdict."""

    resultId = serializers.UUIDField(source="result.id")
    submissionId = serializers.UUIDField(source="submission.id")
    problemType = Text(source="result.job.lane.problem_type")
    problemVersionId = serializers.UUIDField(source="result.job.version_id")
    packageFileId = Text(source="result.job.version.package.id", default="")
    packageSha256 = Text(source="result.job.version.package.sha256", default="")
    files = ClaimedFileSerializer(many=True)
    props = Opaque(source="submission.props")
    config = Opaque(source="result.job.lane.config")
    languageVersions = serializers.SerializerMethodField("versions_for", help_text="The contest's, but the verdict's own for its language.")

    def versions_for(self, asked: dict[str, Any]) -> dict[str, str] | None:
        versions = by_leading_language(asked["result"].job.lane.language_versions)
        language, version = language_and_version(asked["result"].compiler)
        return (versions | {language: version} if version else versions) or None


class OpinionSerializer(RequestSerializer):
    """The result of one run."""

    submissionId = Id(source="submission")
    verdict = StorableText(
        max_length=settings.LIMITS.verdict_length,
        default="",
        help_text="None if it could not be judged.",
    )
    score = Number(default=None, validators=[finite], help_text="The points of this run, as in a report.")
    maxScore = Number(source="max_score", default=None, validators=[finite])
    nearLimit = Flag(source="is_near_limit", default=False)
    timeLimitMs = Number(source="time_limit", default=None)
    memoryLimitBytes = Number(source="memory_limit", default=None)


class OpinionViewSet(ProtocolViewSet):
    """Second opinions on the verdicts of other runners."""

    lookup_url_kwarg = "result"
    shut_at = frozenset({Maintenance.DRAINING, Maintenance.CLOSED})

    @extend_schema(
        operation_id="askForOpinion",
        request=None,
        responses={200: JudgedProgramSerializer, 204: None},
    )
    @action(detail=False, methods=["post"])
    def ask(self, request: Request) -> Response:
        """Hand a judged program to a runner that has nothing to do. `Retry-After` says when to ask again."""
        began = time.monotonic()
        chosen = choose_for(self.caller.runner)
        pause = _pause_after(time.monotonic() - began)
        if chosen is None:
            headers = {"Retry-After": str(max(pause, IDLE_PAUSE_SECONDS))}
            return Response(status=HTTPStatus.NO_CONTENT, headers=headers)

        submission = Submission.objects.get(id=chosen.submission)
        answer = {"result": chosen.result, "submission": submission, "files": _files_of(submission)}
        # Few runners repeat a disagreement, and the alert waits for them.
        headers = {"Retry-After": str(0 if chosen.is_repeat else pause)}
        return Response(JudgedProgramSerializer(answer).data, headers=headers)

    @extend_schema(operation_id="downloadForOpinion", responses=DOWNLOAD)
    @action(detail=True, url_path="files/<str:file>")
    def files(self, request: Request, result: str, file: str) -> HttpResponseBase:
        """Send the package, or a file of the program."""
        checked = self._result(result)
        version = checked.job.version
        if version.package_id == path_id(file):
            return sent(request, version.package)
        of_programs = Submission.objects.filter(id__in=_programs_of(checked)).values("files__file")
        return sent(request, StoredFile.objects.filter(id__in=of_programs, id=path_id(file)).first())

    @extend_schema(operation_id="giveOpinion", responses={204: None})
    @action(detail=True, methods=["post"], serializer_class=OpinionSerializer)
    def report(self, request: Request, result: str) -> Response:
        """Store an opinion. Each call counts as one run, so do not repeat it."""
        checked = self._result(result)
        validated_data = self.validated(request.data)
        submission = validated_data.pop("submission")
        if submission not in _programs_of(checked):
            raise NotFound
        limits = {
            "timeMs": validated_data.pop("time_limit"),
            "memoryBytes": validated_data.pop("memory_limit"),
        }
        opinion = Opinion(result=checked, runner_id=self.caller.runner.id, **validated_data)
        if submission != checked.submission_id:
            opinion.solution_id = submission
        add_opinion(opinion, limits=limits)
        return Response(status=HTTPStatus.NO_CONTENT)

    def _result(self, text: str) -> Result:
        """Raises NotFound, also once the submission was deleted or judged again."""
        result = asked_of(self.caller.runner, path_id(text))
        if result is None:
            raise NotFound
        return result


def _pause_after(seconds: float) -> int:
    """Return the pause after a choice that took so long. It grows with the site, and when the server is busy."""
    seen_since = Clock() - settings.LIMITS.connected_within
    runners = Runner.objects.filter(paused_at=None, last_seen_at__gt=seen_since).count()
    return int(runners * min(seconds / SHARE_OF_A_THREAD, 1 / ASKS_A_SECOND))


def _programs_of(result: Result) -> list[UUID]:
    """Return the team's submission, and the jury's solutions that can break a tie about it."""
    return [result.submission_id, *Case(result).solutions]


def _files_of(submission: Submission) -> list[dict[str, Any]]:
    return [
        {
            "name": item.name,
            "fileName": item.file_name,
            "fileId": item.file_id,
            "sha256": item.file.sha256,
            "sizeBytes": item.file.size_bytes,
        }
        for item in submission.files.select_related("file")
    ]
