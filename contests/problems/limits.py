"""Read a problem's limits, with a contest's configuration laid over those of its package."""

from contextlib import suppress

from contests.problems.statements import statement_of
from judging.errors import StorageUnavailable
from judging.json_documents import read_object
from judging.models import ProblemVersion, facts_of
from runners.agent.packages.fact_records import Limits


def limits_of(version: ProblemVersion | None, config: str = "") -> Limits:
    """Return the limits of a version under a lane's configuration. They are empty if nothing is known of its package."""
    if facts := facts_of(version):
        return facts.limits.under(read_object(config))
    # Its facts may be yet to come. A package that cannot be opened now must not stop a page.
    with suppress(OSError, StorageUnavailable):
        if version:
            return statement_of(version, config).limits
    return Limits()
