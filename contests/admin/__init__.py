"""The jury's pages of the core, one folder for each subject. Importing this registers them."""

import contests.admin.contest.admin
import contests.admin.contest.rounds
import contests.admin.problems.admin
import contests.admin.problems.library
import contests.admin.problems.verifications
import contests.admin.queue.jobs
import contests.admin.rejudgings.admin
import contests.admin.runners.pools
import contests.admin.submissions.admin
import contests.admin.teams.admin
import contests.admin.users.accounts
import contests.admin.users.organizations
