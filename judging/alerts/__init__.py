"""Find what is wrong, store it, and tell the operators.

checks/    find the alerts, one file for each subject
current    lists them
incidents  stores them, and `periods` keeps their history
news       works out what a receiver has not been told
watch      runs these steps, and sends `messages` to the `receivers`
terminal   says the same where `start` runs

Each `Kind` of alert is declared beside the `@source` function that detects it. The kind names the
page where the fault is fixed, who may read the alert, and how to tell that the fault is gone.

Only `judging` imports these modules. Other apps use the names below. Each group of names answers
the question above it.
"""
# ruff: noqa: I001

# How does an app add a check?
from judging.alerts.kinds import ALERTS, NO_PROOF, Alert, FixPage, Kind, Link, known_alerts, shortened, source

# What must other apps tell the checks?
from judging.alerts.checks.failing_submissions import forget_failures, noting_failure
from judging.alerts.checks.missing_files import TASKS, Miss, Tasks

# What is wrong now, by all checks or by one?
from judging.alerts.current import RECENT_ALERTS, Kinds, current_alerts, kind_named
from judging.alerts.checks.runners import unequal_pools
from judging.alerts.checks.servers import disk_alerts
from judging.alerts.checks.work.source import of_work

# Who is told?
from judging.alerts.terminal import AlertWatch
from judging.alerts.receivers import addresses
