"""Importing this registers every model's pages on the operators' site.

The package's own file cannot do it: template tags import from the package while the admin's theme is still loading.
"""

import contests.admin.clarifications.admin
import contests.admin.contest.admin
import contests.admin.contest.rounds
import contests.admin.problems.admin
import contests.admin.problems.library
import contests.admin.problems.verifications
import contests.admin.queue.jobs
import contests.admin.queue.lanes
import contests.admin.queue.ledger
import contests.admin.queue.maintenance
import contests.admin.rejudgings.admin
import contests.admin.results.admin
import contests.admin.runners.admin
import contests.admin.runners.pools
import contests.admin.submissions.admin
import contests.admin.teams.admin
import contests.admin.users.accounts
import contests.admin.users.organizations
