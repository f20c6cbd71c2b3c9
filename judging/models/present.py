"""Find the present version of a problem in a lane or a contest: the pinned one, else the newest. It judges what is sent now."""

from collections.abc import Iterable
from typing import Protocol
from uuid import UUID

from django.db.models import BooleanField, Exists, F, Func, OuterRef, Q, QuerySet, Subquery, UUIDField
from django.db.models.functions import Coalesce

from config.shared.prepared import InArray, Parameter, prepared
from judging.models.facts import lacks_tests, versions_without_tests
from judging.models.problems import ProblemVersion
from judging.models.submissions import Lane

HAS_TIME_LIMIT = Func("config", function="judge_has_time_limit", output_field=BooleanField())
"""For a query of lanes. The limit then serves every version."""


class ProblemUse(Protocol):
    """A lane, or an assignment of a contest."""

    @property
    def id(self) -> UUID: ...

    @property
    def problem_id(self) -> UUID: ...

    @property
    def version_id(self) -> UUID | None: ...


def present_versions(uses: Iterable[ProblemUse]) -> dict[UUID, ProblemVersion]:
    """Return the present version of each, by its id, with problem, package and facts. One query for any number.

    A problem without a version is left out.
    """
    uses = list(uses)
    if not uses:
        return {}
    pinned = [use.version_id for use in uses if use.version_id]
    versions = _versions(pinned, [use.problem_id for use in uses if not use.version_id])
    by_id = {version.id: version for version in versions}
    # In the order of numbers, the newest replaces a pinned one of the same problem.
    by_problem = {version.problem_id: version for version in versions}
    found = {use.id: by_id.get(use.version_id) if use.version_id else by_problem.get(use.problem_id) for use in uses}
    return {key: version for key, version in found.items() if version}


@prepared
def _versions(pinned: Parameter, problems: Parameter) -> QuerySet[ProblemVersion]:
    later = ProblemVersion.objects.filter(problem=OuterRef("problem"), number__gt=OuterRef("number"))
    is_newest = Q(~Exists(later), InArray(F("problem"), problems))
    versions = ProblemVersion.objects.filter(Q(InArray(F("id"), pinned)) | is_newest)
    return versions.select_related("problem", "package", "facts").order_by("number")


def present_version(use: ProblemUse) -> ProblemVersion | None:
    """Return the present version, with problem, package and facts; None if the problem has no version."""
    return present_versions([use]).get(use.id)


def present_version_id() -> Coalesce:
    """Return the same rule for a query of lanes, as an expression that gives the version's id."""
    versions = ProblemVersion.objects.filter(problem=OuterRef("problem")).order_by("-number")
    return Coalesce("version", Subquery(versions.values("id")[:1]), output_field=UUIDField())


def lanes_without_tests() -> set[UUID]:
    """Return the lanes whose present version still waits for its generated tests."""
    versions = present_versions(_lanes_of_problems_without_tests())
    return {lane for lane, version in versions.items() if lacks_tests(version)}


@prepared
def _lanes_of_problems_without_tests() -> QuerySet[Lane]:
    return Lane.objects.filter(problem__in=versions_without_tests().values("problem"))
