"""Keep contests apart. They may share a problem of the library until one of them changes it: that one gets a copy first."""

from uuid import UUID

from django.utils.text import slugify

from config.shared.limit import Limit, reaches
from config.shared.turns import take_slug
from contests.models import Activity, Assignment, VersionOrigin
from contests.models.external_ids import keep_problem_id, problem_ids
from contests.visibility.operator_sight import is_used_beyond
from judging.errors import StillUsed
from judging.models import FactsSupplement, JudgeImage, Lane, Problem, ProblemVersion, VersionDigests, VersionFacts

SLUG_LENGTH = 56


def free_slug(organization: UUID | None, name: str) -> str:
    """Return a short name that is free in this library until the transaction ends."""
    wanted = slugify(name)[:SLUG_LENGTH] or "problem"
    library = Problem.objects.filter(organization=organization)
    return take_slug(wanted, among=library, subject=f"library {organization}")


def contests_with(problem: UUID, *, only: Limit | None = None) -> list[Activity]:
    """Return the contests that have this problem. Pass the reader's limit as `only` before you name them."""
    found = Activity.objects.filter(rounds__assignments__problem=problem).distinct()
    return [contest for contest in found.order_by("title") if reaches(only, contest)]


def unshare(task: Assignment) -> None:
    """Move the task to a copy of its problem if another task has it too, or if another organizer owns it.

    The caller has a transaction, and the contest's lock.
    The copy has the same versions under the same numbers, with the same facts.
    Earlier submissions keep the versions that judged them.
    """
    task.refresh_from_db()
    shared = Problem.objects.select_for_update().get(id=task.problem_id)
    organization = task.round.activity.organization_id or shared.organization
    if organization == shared.organization and not shared.assignments.exclude(id=task.id).exists():
        return
    _move_to_copy([task], shared, organization)


def kept_within(problem: UUID, limit: Limit | None) -> Problem:
    """Return the problem that an operator with this limit may change in its place, in the caller's transaction.

    If others use it too, that is a copy to which her own contests move. The others' rows stay as they are.
    Raises StillUsed if she has no contest that could move.
    """
    shared = Problem.objects.select_for_update().get(id=problem)
    if limit is None or not is_used_beyond(problem, limit):
        return shared
    if refusal := why_no_change_arrives(shared, limit):
        raise StillUsed(refusal)
    own = shared.assignments.filter(limit.on_contest("round__activity"))
    return _move_to_copy(list(own), shared, shared.organization)


def why_no_change_arrives(problem: Problem, limit: Limit | None) -> str:
    """Return a refusal if only contests outside this limit use the problem. It names the copies that the operator's contests use."""
    if limit is None or not is_used_beyond(problem.id, limit):
        return ""
    own = Assignment.objects.filter(limit.on_contest("round__activity"))
    if own.filter(problem=problem).exists():
        return ""
    cause = f"None of your contests uses {problem.slug}, and another organizer's contest does, so you cannot change it."
    # A copy begins with the same version.
    first = problem.versions.order_by("number").first()
    if first:
        moved = own.filter(problem__versions__package=first.package_id, problem__versions__created_at=first.created_at)
        if copies := sorted(set(moved.values_list("problem__slug", flat=True))):
            return f"{cause} Make the change in the copy that your contests use: {', '.join(copies)}."
    return f"{cause} Add it to one of your contests first, and that contest gets a copy with your change."


def _move_to_copy(tasks: list[Assignment], shared: Problem, organization: UUID | None) -> Problem:
    for task in tasks:
        keep_problem_id(task, problem_ids(task.round.activity)[task.id])  # the copy gets another short name
    columns = {**Problem.objects.values().get(id=shared.id), "organization": organization, "slug": free_slug(organization, shared.slug)}
    own = Problem.objects.create(**{name: value for name, value in columns.items() if name not in {"id", "created_at"}})
    images: dict[UUID | None, JudgeImage] = {old.id: _copy_image(old, own) for old in shared.images.all()}
    copies: dict[UUID | None, ProblemVersion] = {
        old.id: own.versions.create(
            number=old.number,
            package_id=old.package_id,
            props=old.props,
            image=images.get(old.image_id),
            created_at=old.created_at,
        )
        for old in shared.versions.all()
    }
    for origin in VersionOrigin.objects.filter(version__problem=shared):
        origin.version = copies[origin.version_id]
        origin.save(force_insert=True)
    for facts in VersionFacts.objects.filter(version__problem=shared).order_by("version__number"):
        facts.version = copies[facts.version_id]
        facts.save(force_insert=True)
    for supplement in FactsSupplement.objects.filter(facts__version__problem=shared):
        supplement.facts_id = copies[supplement.facts_id].id
        supplement.save(force_insert=True)
    for digests in VersionDigests.objects.filter(version__problem=shared):
        digests.version = copies[digests.version_id]
        digests.save(force_insert=True)
    for task in tasks:
        Assignment.objects.filter(id=task.id).update(problem=own, version=copies.get(task.version_id))
        Lane.objects.filter(id=task.lane_id).update(problem=own, version=copies.get(task.version_id))
        task.refresh_from_db()
    return own


def _copy_image(image: JudgeImage, problem: Problem) -> JudgeImage:
    """The registry serves a problem only its own images. The stored files stay shared."""
    columns = ("digest", "manifest", "size_bytes", "pushed_by", "created_at")
    copy = problem.images.create(**{name: getattr(image, name) for name in columns})
    for blob in image.blobs.all():
        copy.blobs.create(problem=problem, file_id=blob.file_id)
    return copy
