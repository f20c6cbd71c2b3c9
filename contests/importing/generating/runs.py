"""Find the versions that need their tests, and end a run of generators."""

from uuid import UUID

from django.db.models import Exists, OuterRef

from contests.models import Assignment
from contests.models.problems import GeneratorRun, GeneratorState
from judging.models import Attachment, ProblemVersion, present_versions
from judging.models.facts import versions_without_tests
from judging.rules.states import FINISHED
from judging.text import storable

SYSTEM = "system"


def wanted_versions() -> dict[UUID, list[str]]:
    """Return the versions whose tests a contest waits for, with the pools of those contests.

    Only a problem's newest version can be among them: the generated one comes after it, and must not displace a later package.
    """
    later = ProblemVersion.objects.filter(problem=OuterRef("problem"), number__gt=OuterRef("number"))
    newest = dict(versions_without_tests().filter(~Exists(later)).values_list("id", "problem"))
    if not newest:
        return {}
    assignments = list(Assignment.objects.filter(problem__in=newest.values()).select_related("lane"))
    present = present_versions(assignments)
    pools: dict[UUID, set[str]] = {}
    for assignment in assignments:
        version = present[assignment.id].id
        if version in newest:
            pools.setdefault(version, set()).update(assignment.lane.pools)
    return {version: sorted(names) for version, names in pools.items()}


def end_run(run: GeneratorRun, state: GeneratorState, *, failure: str = "") -> bool:
    """End a run that is still as it was read, in the caller's transaction. Return True if it was."""
    unchanged = GeneratorRun.objects.filter(pk=run.pk, job=run.job, state=run.state)
    if not unchanged.update(state=state, failure=storable(failure)):
        return False
    # The runner's ZIP can be large, and nothing reads it from now on.
    Attachment.objects.filter(delivery__job__lane=run.lane_id, delivery__job__state__in=FINISHED).delete()
    return True
