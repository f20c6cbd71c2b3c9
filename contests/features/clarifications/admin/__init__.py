"""The jury's pages and actions of clarifications."""

import contests.features.clarifications.admin.answering
import contests.features.clarifications.admin.messages
