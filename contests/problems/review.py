"""List everything that was dropped, cut or guessed when a problem's package was read."""

import re

from contests.models import Assignment
from contests.problems.packages import time_limit
from contests.problems.statements import statement_of
from judging.models import ProblemVersion, PromiseState, VerificationItem

WARNING = "warning: "
"""Begins a note that can matter for verdicts."""
NO_LOSS = re.compile(
    r"stripped the outer folder .*|ignored '(.*/)?(__MACOSX|\.DS_Store|\.git\w*)': hidden"
    r"|.*: there is no (input validator|accepted submission)|time limit: the package says no .*"
)
"""Notes of the reader that are only for a package's author, or that the list of problems has in its own words."""


def notes_on(version: ProblemVersion, task: Assignment) -> list[str]:
    """Return the notes of the conversion and of the package's reader, warnings first. The statement has its own."""
    origin, own, seconds = getattr(version, "origin", None), statement_of(version), time_limit(task)
    notes = [*(origin.notes if origin else ()), *(note for note in own.package_notes if not NO_LOSS.fullmatch(note))]
    if seconds and own.time_ms and round(seconds * 1000) != own.time_ms:
        notes.append(f"This contest's time limit of {seconds:g} s replaces the package's {own.seconds} s.")
    notes += _on_lost_points(version)
    return sorted(dict.fromkeys(notes), key=lambda note: not note.startswith(WARNING))


def _on_lost_points(version: ProblemVersion) -> list[str]:
    """Name the jury's solutions that are as expected, but got only a part of the points."""
    as_expected = VerificationItem.objects.filter(verification__version=version, state=PromiseState.KEPT)
    # The newest trial of a solution replaces the earlier ones.
    remarks = dict(as_expected.order_by("id").values_list("name", "note"))
    return [f"{WARNING}{name}: {remark}." for name, remark in remarks.items() if remark]
