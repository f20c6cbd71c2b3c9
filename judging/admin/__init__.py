"""The operators' pages about jobs, leases, queues, the ledger, the reaper and health."""

import judging.admin.jobs
import judging.admin.lanes
import judging.admin.ledger
import judging.admin.maintenance
