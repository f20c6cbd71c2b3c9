"""Find the versions that judge alike: they have the same package, or an edit changed only what teams read."""

from collections.abc import Iterable, Mapping
from uuid import UUID

from django.db.models import Case, TextField, When
from django.db.models.functions import Coalesce, Concat

from contests.models import ContestSubmission, SubmissionKind
from contests.models.submissions import ContestSubmissionQuerySet
from contests.problems.earlier_limits import judged_otherwise
from judging.models import Lane, ProblemVersion, present_versions

JUDGING_KEY = Case(
    When(image=None, then=Coalesce("origin__judges_like", "package__sha256")),
    default=Concat("image__digest", "package__sha256", "props", output_field=TextField()),
    output_field=TextField(),
)
"""Equal for versions that judge alike. NULL for a version with neither package nor image."""

OUTDATED_COLUMNS = ("lane", "kind", "verdict", "by_hand", "version")
"""What `outdated_among` reads of a submission."""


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


def outdated_among(submissions: Iterable[ContestSubmission], present: Mapping[UUID, ProblemVersion] | None = None) -> set[UUID]:
    """Return the ids of those that count with a runner's verdict from replaced tests or code, or under other limits.

    A rejudging that is on hold changes nothing. A caller that has the `present` version of each lane saves two queries.
    """
    judged = [sent for sent in submissions if sent.kind == SubmissionKind.COUNTING and sent.verdict and not sent.by_hand]
    if not judged:
        return set()
    if present is None:
        present = present_versions(Lane.objects.filter(id__in={sent.lane_id for sent in judged}))
    pairs = {sent.id: (sent.version_id, present[sent.lane_id].id) for sent in judged if sent.lane_id in present}
    return with_other_tests(pairs) | judged_otherwise(judged, present)


def with_other_tests[Key](pairs: Mapping[Key, tuple[UUID, UUID]]) -> set[Key]:
    """Return the keys whose two versions do not judge alike."""
    differing = {version for then, now in pairs.values() if then != now for version in (then, now)}
    keys = dict(ProblemVersion.objects.filter(id__in=differing).values_list("id", JUDGING_KEY)) if differing else {}
    return {sent for sent, (then, now) in pairs.items() if (keys.get(then) or then) != (keys.get(now) or now)}


def outdated_in(
    submissions: ContestSubmissionQuerySet,
    present: Mapping[UUID, ProblemVersion] | None = None,
) -> list[ContestSubmission]:
    """Return those of these submissions that count with such a verdict."""
    counting = list(submissions.counting().only("contest", "team", *OUTDATED_COLUMNS))
    outdated = outdated_among(counting, present)
    return [sent for sent in counting if sent.id in outdated]
