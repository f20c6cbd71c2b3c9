"""Keep a judge's own words out of a failure's reason, which the ledger makes public.

They can quote the answers and a team's program, so they belong in the job's log.
"""

from uuid import UUID

from judging.models import Job
from judging.rules.failures import without_quote
from runners.agent import PRODUCT
from runners.agent.problem_types import PROBLEM_TYPES
from runners.models import Runner

IN_THE_LOG = "the jury finds more in the job's log"


def public_reason(reason: str, *, job: UUID, runner: UUID) -> str:
    """Return the part of a runner's reason that anybody may read."""
    if not reason.strip():
        return reason
    of_own_type = Job.objects.filter(id=job).exclude(lane__problem_type__in=PROBLEM_TYPES)
    if of_own_type.exists() and not Runner.objects.filter(id=runner, product=PRODUCT).exists():
        # Such a runner is the judge, or passes its words on.
        return f"the judge gave no verdict; {IN_THE_LOG}"
    return without_quote(reason, instead=IN_THE_LOG)
