"""Keep a judge's own messages out of a failure's reason, which the ledger makes public.

Such messages can quote the answers or a team's program, so they belong in the job's log. Our own
runner puts them there itself.
"""

from uuid import UUID

from django.conf import settings

from judging.models import Job
from runners.agent import PRODUCT
from runners.agent.errors import IN_THE_LOG
from runners.agent.problem_types import PROBLEM_TYPES
from runners.models import Runner
from runners.releases import is_too_old

TOO_MUCH_OUTPUT = f"The run's output is longer than a message on the channel may be: {settings.CHANNEL_MAX_BYTES:,} bytes."
"""The server gives this reason on a runner's behalf, so it is safe to show."""


def public_reason(reason: str, *, job: UUID, runner: UUID) -> str:
    """Return the part of a runner's reason that anybody may read."""
    if not reason.strip() or reason == TOO_MUCH_OUTPUT:
        return reason
    product, version = Runner.objects.filter(id=runner).values_list("product", "version").first() or ("", "")
    of_own_type = Job.objects.filter(id=job).exclude(lane__problem_type__in=PROBLEM_TYPES)
    # Another maker's runner may pass on its judge's messages. So may an old runner of ours, for a
    # job that it held during an upgrade.
    if is_too_old(product, version) or (product != PRODUCT and of_own_type.exists()):
        return f"the judge gave no verdict; {IN_THE_LOG}"
    return reason
