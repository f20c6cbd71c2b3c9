"""List everything that was dropped, cut or guessed when a problem's package was read."""

import hashlib
import re
from collections.abc import Iterable

from contests.models import Assignment
from contests.models.problems import CheckedWarnings
from contests.problems.packages import time_limit
from contests.problems.statements import Statement, statement_of
from judging.models import ProblemVersion, PromiseState, VerificationItem
from judging.verification import checker_trial, wrong_programs
from judging.verification.expected import has_demands
from runners.agent.judging.verdicts import Verdict
from runners.agent.packages.harmless_settings import HARMLESS_KEY, MIN_MEMORY_MB, MIN_TIME_MS
from runners.agent.packages.sizes import MB

WARNING = "warning: "
"""Begins a note that can matter for verdicts."""
NO_LOSS = re.compile(
    r"stripped the outer folder .*|ignored '(.*/)?(__MACOSX|\.DS_Store|\.git\w*)': hidden"
    r"|.*: there is no (input validator|accepted submission)|time limit: the package says no .*"
)
"""Notes of the reader that are only for a package's author, or that the list of problems has in its own words."""

UNKNOWN_KEY = re.compile(r"(?!warning: ).*: unknown key '(?P<key>.*)'")

NONE_ACCEPTED = "None of its solutions was accepted. Check the tests, and whether it needs a checker, a grader or other files."
ANSWERS_REJECTED = "The checker does not accept the jury's own answers. That is right only if they are mere hints for it."
OLD_DRIVER_FAULTS = (
    "A call does not share the program's global variables, 0 passes for a tiny number, and a large one fails for its last digit."
)
OLD_DRIVER = f"It judges calls as an earlier release did. {OLD_DRIVER_FAULTS} Choose Renew on its page."


def notes_on(version: ProblemVersion, task: Assignment) -> list[str]:
    """Return the notes of the conversion and of the package's reader, warnings first. The statement has its own."""
    origin, own, seconds = getattr(version, "origin", None), statement_of(version), time_limit(task)
    notes = [*(origin.notes if origin else ()), *(_rated(note) for note in own.package_notes if not NO_LOSS.fullmatch(note))]
    notes += _on_impossible_limits(statement_of(version, task.lane.config))
    if seconds and own.time_ms and round(seconds * 1000) != own.time_ms:
        notes.append(f"This contest's time limit of {seconds:g} s replaces the package's {own.seconds} s.")
    notes += _on_lost_points(version)
    notes += [f"{WARNING}{warning}" for warning in ([OLD_DRIVER] if own.has_old_driver else own.weaknesses)]
    return sorted(dict.fromkeys(notes), key=lambda note: not note.startswith(WARNING))


def _rated(note: str) -> str:
    """Make a warning of the reader's note on an unknown key, unless that key cannot matter for judging."""
    unknown = UNKNOWN_KEY.fullmatch(note)
    if unknown and not HARMLESS_KEY.fullmatch(unknown["key"]):
        return f"{WARNING}{note}, which could matter for judging, but has no effect here."
    return note


def _on_impossible_limits(statement: Statement) -> list[str]:
    limits = []
    if statement.time_ms and statement.time_ms < MIN_TIME_MS:
        limits.append(f"time limit of {statement.time_ms} ms")
    if statement.memory_bytes and statement.memory_bytes < MIN_MEMORY_MB * MB:
        limits.append(f"memory limit of {statement.megabytes} MB")
    return [f"{WARNING}Hardly any program can meet its {limit}. Check the unit in its settings." for limit in limits]


def warnings_of_trial(items: Iterable[VerificationItem]) -> list[str]:
    """Return what a finished trial shows beyond its broken promises. A solution of which nothing is expected breaks none."""
    checker = None
    judged = []
    warnings = []
    for item in items:
        if item.name == checker_trial.NAME:
            checker = item
        elif item.name.startswith(wrong_programs.PREFIX):
            if item.found and item.state == PromiseState.BROKEN:
                warnings.append(item.note)
        elif item.found:
            judged.append(item)
    without_promise = [item for item in judged if not has_demands(item.promise)]
    has_accepted = any(item.found == Verdict.ACCEPTED for item in judged)
    uncompiled = [item.name for item in without_promise if item.found == Verdict.COMPILATION_ERROR]
    # A solution that did not compile says nothing about the tests, and has its own warning.
    if without_promise and len(uncompiled) < len(judged) and not has_accepted:
        warnings.append(NONE_ACCEPTED)
    if uncompiled:
        warnings.append(f"These were tried as solutions, and do not compile: {', '.join(uncompiled[:10])}. Check that none is a grader.")
    if checker and checker.state == PromiseState.BROKEN:
        warnings.append(f"{checker.note.rstrip('.')}.")
    elif checker and checker.found == Verdict.WRONG_ANSWER and not has_accepted:
        warnings.append(ANSWERS_REJECTED)
    return warnings


def digest_of(warning: str) -> str:
    return hashlib.sha256(warning.encode(errors="replace")).hexdigest()


def mark_checked(assignment: Assignment, warnings: Iterable[str]) -> None:
    """Store that a director has checked these warnings, and no others."""
    CheckedWarnings.objects.update_or_create(assignment=assignment, defaults={"digests": sorted(map(digest_of, warnings))})


def _on_lost_points(version: ProblemVersion) -> list[str]:
    """Name the jury's solutions that are as expected, but got only a part of the points."""
    as_expected = VerificationItem.objects.filter(verification__version=version, state=PromiseState.KEPT)
    # The newest trial of a solution replaces the earlier ones.
    trials = as_expected.order_by("id").values_list("name", "note", "found")
    remarks = {name: remark for name, remark, _ in trials}
    # If another solution gets all points, the tests and the checker can be met.
    verdicts = [verdict for name, _, verdict in trials if _is_solution(name)]
    rating = "" if Verdict.ACCEPTED in verdicts else WARNING
    return [f"{rating}{name}: {remark}." for name, remark in remarks.items() if remark]


def _is_solution(name: str) -> bool:
    return name != checker_trial.NAME and not name.startswith(wrong_programs.PREFIX)
