"""People and a contest: an open activity with one problem, who takes part, who runs it, and what they send."""

from tests.support.contests import contest
from tests.support.people import admin, rival, student
from tests.support.site import files_apart

__all__ = ["admin", "contest", "files_apart", "rival", "student"]
