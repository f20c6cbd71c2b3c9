"""Packages that a runner may have before it gets a job that needs them, so that a problem's first submission waits for no download.

A runner is told of a package from the start of the contest on, and only if it could be given that problem's submissions now. By then the
teams read the problem, and any submission would bring the runner the package. Before the start nobody but the jury's machines, which judge
the jury's own submissions, gets one.
"""

from django.db.models import BooleanField, Exists, Func, OuterRef, QuerySet
from django.http import HttpResponseBase
from drf_spectacular.utils import extend_schema, extend_schema_serializer
from rest_framework import serializers
from rest_framework.request import Request
from rest_framework.response import Response

from config.shared.prepared import Parameter, prepared
from contests.models import Assignment
from contests.visibility.access import ended_now, started_now
from judging.api.base import ProtocolViewSet, path_id
from judging.api.fields import Sha256
from judging.api.files import DOWNLOAD, sent
from judging.models import ProblemVersion, present_versions
from judging.models.facts import lacks_tests
from runners.models import Runner

MOST = 50
"""A runner is told of so many packages, those of the latest contests: practice contests may have thousands."""


class PackageSerializer(serializers.Serializer):
    """A package, and the problem type by which it is read."""

    problemType = serializers.CharField(source="type")
    problemVersionId = serializers.UUIDField(source="version")
    fileId = serializers.UUIDField(source="file.id")
    sha256 = Sha256(source="file.sha256")
    sizeBytes = serializers.IntegerField(source="file.size_bytes")


@extend_schema_serializer(many=False)
class PackageListSerializer(serializers.Serializer):
    """Packages that the caller may fetch now."""

    packages = PackageSerializer(many=True)


class PackageViewSet(ProtocolViewSet):
    """The packages of the contests that are on."""

    lookup_url_kwarg = "file"

    @extend_schema(operation_id="listPackages", responses=PackageListSerializer)
    def list(self, request: Request) -> Response:
        """List the packages that this runner may fetch without a job."""
        runner = self.caller.runner
        packages = [{"type": each.problem.problem_type, "version": each.id, "file": each.package} for each in versions_for(runner)]
        return Response(PackageListSerializer({"packages": packages}).data)

    @extend_schema(operation_id="downloadPackage", responses=DOWNLOAD)
    def retrieve(self, request: Request, file: str) -> HttpResponseBase:
        """Send one of the listed packages. Any other id is a 404."""
        wanted = path_id(file)
        listed = {version.package_id: version.package for version in versions_for(self.caller.runner)}
        return sent(request, listed.get(wanted))


def versions_for(runner: Runner) -> list[ProblemVersion]:
    """Return the versions in open contests that have a package, and whose submissions this runner may judge now."""
    if runner.external:
        return []
    assignments = _open_assignments(runner.id, most=MOST)
    versions = {version.id: version for version in present_versions(assignments).values()}
    usable = [version for version in versions.values() if not lacks_tests(version)]
    return [version for version in usable if version.package]


@prepared
def _open_assignments(runner: Parameter, *, most: int) -> QuerySet[Assignment]:
    of_lane = (OuterRef(f"lane__{name}") for name in ("problem_type", "external", "pools"))
    matches = Func(*of_lane, "problem_types", "external", "tags", function="judge_matches", output_field=BooleanField())
    is_mine = Exists(Runner.objects.filter(matches, id=runner, paused_at=None))
    is_open = (started_now(path) & ~ended_now(path) for path in ("round__", "round__activity__"))
    assignments = Assignment.objects.filter(is_mine, *is_open, lane__paused_at=None).only("problem", "version")
    return assignments.order_by("-round__activity__created_at", "round__position", "position")[:most]
