"""Packages that a runner may have before it gets a job that needs them, so that a problem's first submission waits for no download.

A runner is told of a package from the start of the contest on, and only if it could be given that problem's submissions now. By then the
teams read the problem, and any submission would bring the runner the package. Before the start nobody but the jury's machines, which judge
the jury's own submissions, gets one.
"""

from uuid import UUID

from django.db.models import Q
from django.http import HttpResponse, HttpResponseBase
from rest_framework.request import Request

from contests.access import ended_now, started_now
from contests.models import Assignment
from judging.api.base import RunnerView, caller, document, path_id
from judging.api.files import sent
from judging.api.openapi import AUTHENTICATED, BYTES, NOT_MODIFIED, described
from judging.api.responses import Document, Sha256
from judging.models import StoredFile, present_versions
from judging.models.facts import lacks_tests
from judging.notify import Concerns, announce
from runners.models import Runner
from runners.registration import note_second_generation

MOST = 50
"""A runner is told of so many packages, those of the latest contests: practice contests may have thousands."""


class Package(Document, frozen=True, kw_only=True):
    """A package, and the problem type by which it is read."""

    problem_type: str
    file_id: UUID
    sha256: Sha256
    size_bytes: int


class PackageList(Document, frozen=True, kw_only=True):
    """Packages that the caller may fetch now."""

    packages: list[Package]


class Packages(RunnerView):
    """The packages of the contests that are on."""

    @described("listPackages", answers={200: PackageList}, problems=AUTHENTICATED)
    def browse(self, request: Request) -> HttpResponse:
        """List the packages that this runner may fetch without a job."""
        runner = caller(request).runner
        if note_second_generation(runner):
            announce(Concerns(runner.id))
        found = packages_for(runner)
        return document(PackageList(packages=[_described(problem_type, file) for problem_type, file in found]))

    @described("downloadPackage", answers={**BYTES, **NOT_MODIFIED}, problems=(401, 403, 404, 405, 416, 500, 503), path_ids=["file"])
    def download(self, request: Request, file: str) -> HttpResponseBase:
        """Send one of the listed packages. Any other id is a 404."""
        wanted = path_id(file)
        return sent(request, next((found for _, found in packages_for(caller(request).runner) if found.id == wanted), None))


def _described(problem_type: str, file: StoredFile) -> Package:
    return Package(problem_type=problem_type, file_id=file.id, sha256=file.sha256, size_bytes=file.size_bytes)


def packages_for(runner: Runner) -> list[tuple[str, StoredFile]]:
    """Return the packages of open contests whose submissions this runner may judge now, each with its problem's type."""
    if runner.external or runner.paused_at is not None:
        return []
    mine = Q(
        lane__problem_type__in=runner.problem_types, lane__pools__overlap=list(runner.pools), lane__external=False, lane__paused_at=None
    )
    assignments = Assignment.objects.filter(mine, *(started_now(path) & ~ended_now(path) for path in ("round__", "round__activity__")))
    latest = assignments.order_by("-round__activity__created_at", "round__position", "position")
    versions = {version.id: version for version in present_versions(latest[:MOST]).values()}
    usable = [version for version in versions.values() if not lacks_tests(version)]
    return [(version.problem.problem_type, version.package) for version in usable if version.package]
