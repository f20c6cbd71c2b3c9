"""The jury's pages and actions of importing."""

import contests.importing.admin.contest_actions
import contests.importing.admin.problem_actions
