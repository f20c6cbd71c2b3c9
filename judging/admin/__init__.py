"""The operators' pages about jobs, leases, queues, the ledger, the reaper and health.

- The status of a pool, and the one action that Assize suggests to the operator: `pool_status.py`.
  All pages that show a pool use this module. If the pool has an alert, the status repeats the
  alert's text and its suggested action.
- What a pool's timeline shows: `pool_timeline.py`. The operations on runners record the pool's
  history through `judging/queue/runners/pool_history.py`.
"""

import judging.admin.jobs
import judging.admin.lanes
import judging.admin.ledger
import judging.admin.maintenance
