"""The operators' pages about keys, approval and pools. They call the queue's verbs, so they stand above `judging`."""

import runners.admin.menu
import runners.admin.pools
import runners.admin.runners
import runners.admin.stuck_jobs
