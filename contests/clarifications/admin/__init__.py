"""The jury's pages and acts of clarifications."""

import contests.clarifications.admin.answering
import contests.clarifications.admin.messages
