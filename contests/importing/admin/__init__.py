"""The jury's pages and acts of importing."""

import contests.importing.admin.contest_acts
import contests.importing.admin.problem_acts
