"""The jury's pages and actions of publishing."""

import contests.publishing.admin.contest_actions
import contests.publishing.admin.publications
