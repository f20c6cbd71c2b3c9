"""When a runner counts as silent."""

from datetime import datetime, timedelta

from django.conf import settings

from config.shared.database import is_recent
from runners.agent import PRODUCT
from runners.models import Runner, RunnerState


def is_silent(runner: Runner, *, now: datetime, granted: int | None = None) -> bool:
    """Return whether a runner has said nothing for longer than usual, or was removed.

    `granted` is the length in seconds of the lease that it holds.

    The reference runner speaks every 15 seconds. Others may wait for work for minutes, and renew a long lease seldom.
    """
    seen = runner.last_seen_at
    if seen is None or runner.state == RunnerState.REVOKED:
        return True
    usual = settings.LIMITS.silent_after
    if runner.product != PRODUCT:
        usual = settings.LIMITS.connected_within if granted is None else max(usual, timedelta(seconds=granted / 2))
    return not is_recent(seen, usual, now=now)
