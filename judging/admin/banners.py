"""Fold alerts into the few banners that Health shows. Scripts and messages get them all."""

import re
from collections import defaultdict
from collections.abc import Sequence

from judging.admin.pool_rows import PoolRow
from judging.alerts.checks.runners import PAUSED, PENDING, SILENT
from judging.alerts.kinds import Alert
from runners.models import RunnerState


def folded(alerts: Sequence[Alert], rows: Sequence[PoolRow]) -> list[list[Alert]]:
    """Return the alerts by cause, without the notes that a tile or the alert about their pool shows."""
    tiles = {str(runner.id) for row in rows for runner in row.tiles}
    pending = {key for row in rows for group in row.state.having(RunnerState.PENDING) for key in group.ids}
    in_outage = {pool for alert in alerts if alert.obstacle for pool in alert.pools}
    remedies = " ".join(alert.remedy for alert in alerts if alert.pools)
    by_cause = defaultdict(list)
    for alert in alerts:
        # Counts and the numbers in names make no other cause.
        cause = re.sub(r"\d+", "", alert.cause + alert.remedy)
        if not alert.red and alert.kind in (PAUSED, SILENT) and alert.row:
            if alert.row in tiles or alert.concerns & in_outage:
                continue
            cause = ""
        # A tile does not say that its key may be that of a reinstalled runner.
        if alert.kind is PENDING and pending and pending <= tiles and alert.cause in remedies:
            continue
        by_cause[alert.kind, alert.red, cause].append(alert)
    return list(by_cause.values())
