"""The jury's pages and acts of publishing."""

import contests.publishing.admin.contest_acts
import contests.publishing.admin.publications
