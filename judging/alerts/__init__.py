"""Find what is wrong, store it, and tell the operators.

checks/    find the alerts, one file for each subject
current    lists them
incidents  stores them, and `periods` keeps their history
news       works out what a receiver has not been told
watch      runs these steps, and sends `messages` to the `receivers`

Each `Kind` of alert is declared beside the `@source` function that detects it. The kind names the
page where the fault is fixed, who may read the alert, and how to tell that the fault is gone.

Other apps use the names below. Only `judging` and the code that shows alerts may import modules.
"""

from judging.alerts.checks.failing_submissions import forget_failures, noting_failure
from judging.alerts.checks.missing_files import TASKS, Miss, Tasks
from judging.alerts.kinds import (
    ALERTS,
    NO_PROOF,
    Alert,
    FixPage,
    Kind,
    Link,
    known_alerts,
    shortened,
    source,
)
