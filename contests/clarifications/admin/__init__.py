"""The jury's pages and actions of clarifications."""

import contests.clarifications.admin.answering
import contests.clarifications.admin.messages
