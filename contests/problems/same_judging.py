"""Find the versions that judge alike: they have the same package, or an edit changed only what teams read."""

from collections.abc import Iterable
from uuid import UUID

from django.db.models import Q, Subquery
from django.db.models.functions import Coalesce

from judging.models import ProblemVersion

JUDGING_KEY = Coalesce("origin__judges_like", "package__sha256")
"""Equal for versions that judge alike. NULL for a version without a package."""


def judged_like(version: ProblemVersion) -> Q:
    """Return the condition for rows whose `version` judges like this one. It adds no query."""
    key = Subquery(ProblemVersion.objects.filter(id=version.id).values(key=JUDGING_KEY))
    return Q(version=version) | Q(version__package__sha256=key) | Q(version__origin__judges_like=key)


def versions_alike(versions: Iterable[ProblemVersion]) -> dict[UUID, set[UUID]]:
    """Return, by each version's id, the versions of its problem that judge like it. Itself is among them. One query."""
    problems = {version.id: version.problem_id for version in versions}
    rows = ProblemVersion.objects.filter(problem__in=problems.values()).values_list("id", "problem", JUDGING_KEY)
    groups: dict[tuple[UUID, object], set[UUID]] = {}
    alike = {}
    for version, problem, key in rows:
        group = groups.setdefault((problem, key or version), set())
        group.add(version)
        if version in problems:
            alike[version] = group
    return alike
