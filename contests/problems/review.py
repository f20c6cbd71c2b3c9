"""List everything that was dropped, cut or guessed when a problem's package was read."""

import hashlib
from collections.abc import Collection, Iterable, Mapping
from dataclasses import replace

from contests.access import is_exam
from contests.models import Assignment
from contests.models.problems import CheckedWarnings
from contests.problems.packages import time_limit
from contests.problems.statements import Statement, statement_of
from contests.problems.stored_findings import stored_findings
from judging.models import ProblemVersion, PromiseState, VerificationItem
from judging.verification import checker_trial, wrong_programs
from judging.verification.expected import has_demands
from runners.agent.rules.findings import Finding, Gravity, finding_of, listed
from runners.agent.rules.harmless_settings import MIN_MEMORY_MB, MIN_TIME_MS
from runners.agent.rules.sizes import MB
from runners.agent.rules.verdicts import Verdict

SUGGESTED_TIME = "suggested time limit"
COULD_MATTER = ", which could matter for judging, but has no effect here."
NONE_ACCEPTED = "None of its solutions was accepted. Check the tests, and whether it needs a checker, a grader or other files."
UNCOMPILED = "These were tried as solutions, and do not compile: {detail}. Check that none is a grader."
ANSWERS_REJECTED = "The checker does not accept the jury's own answers. That is right only if they are mere hints for it."
LACKING_LIBRARY = (
    "Its tests need {}, and have given no verdict yet. If the runners' python3 lacks that, "
    "install it on their machines and restart them. Then try the solutions again, and rejudge."
)
ORDER_OF_TESTS = "Each test runs alone, so one that relies on the order of the tests fails."
FAKED_IN_EXAM = "This is an exam, and a program can read these unit tests and fake a pass. Read the programs, or write a function exercise."
OLD_DRIVER_FAULTS = (
    "A call does not share the program's global variables, 0 passes for a tiny number, and a large one fails for its last digit."
)
OLD_DRIVER = f"It tests function calls as an earlier release did. {OLD_DRIVER_FAULTS} Choose Renew on its page."


def findings_on(version: ProblemVersion, task: Assignment) -> list[Finding]:
    """Return those of the import and of the reader, warnings first. The statement has its own."""
    origin, own, seconds = getattr(version, "origin", None), statement_of(version), time_limit(task)
    found = [*(stored_findings(origin).values() if origin else ()), *own.findings]
    found = [_rated(one, seconds) for one in found if one.gravity != "for the author"]
    found += _on_impossible_limits(statement_of(version, task.lane.config))
    if seconds and own.time_ms and round(seconds * 1000) != own.time_ms:
        note = f"This contest's time limit of {seconds:g} s replaces the package's {own.seconds} s."
        found.append(finding_of(note))
    found += _on_lost_points(version)
    if own.runs_unit_tests and is_exam(task.round.activity):
        found.append(Finding("unit tests in an exam", FAKED_IN_EXAM))
    if own.has_old_driver:
        found.append(Finding("old driver", OLD_DRIVER))
    else:
        found += [Finding("weakness", "{detail}", detail=text) for text in own.weaknesses]
    return sorted(dict.fromkeys(found), key=lambda one: one.gravity != "warning")


def notes_on(version: ProblemVersion, task: Assignment) -> list[str]:
    return [finding.note for finding in findings_on(version, task)]


def _rated(finding: Finding, seconds: float | None) -> Finding:
    """`seconds` is the contest's own time limit. Setting it has answered a proposal."""
    if finding.kind == SUGGESTED_TIME and seconds:
        return replace(finding, gravity="note")
    if finding.kind == "unknown key":
        return replace(finding, text=finding.text + COULD_MATTER, gravity="warning")
    return finding


def _on_impossible_limits(statement: Statement) -> list[Finding]:
    limits = []
    if statement.time_ms and statement.time_ms < MIN_TIME_MS:
        limits.append(f"time limit of {statement.time_ms} ms")
    if statement.memory_bytes and statement.memory_bytes < MIN_MEMORY_MB * MB:
        limits.append(f"memory limit of {statement.megabytes} MB")
    text = "Hardly any program can meet its {detail}. Check the unit in its settings."
    return [Finding("tiny limit", text, detail=limit) for limit in limits]


def warnings_of_trial(items: Iterable[VerificationItem]) -> list[Finding]:
    """Return what a finished trial shows beyond its broken promises. A solution of which nothing is expected breaks none."""
    checker = None
    judged = []
    warnings = []
    for item in items:
        if item.name == checker_trial.NAME:
            checker = item
        elif item.name.startswith(wrong_programs.PREFIX):
            if item.found and item.state == PromiseState.BROKEN:
                warnings.append(Finding("wrong program", "{detail}", detail=item.note))
        elif item.found:
            judged.append(item)
    without_promise = [item for item in judged if not has_demands(item.promise)]
    has_accepted = any(item.found == Verdict.ACCEPTED for item in judged)
    uncompiled = [item.name for item in without_promise if item.found == Verdict.COMPILATION_ERROR]
    # A solution that did not compile says nothing about the tests, and has its own warning.
    if without_promise and len(uncompiled) < len(judged) and not has_accepted:
        warnings.append(Finding("none accepted", NONE_ACCEPTED))
    if uncompiled:
        warnings.append(Finding("uncompiled", UNCOMPILED, detail=", ".join(uncompiled[:10])))
    if checker and checker.state == PromiseState.BROKEN:
        warnings.append(Finding("checker's trial", "{detail}.", detail=checker.note.rstrip(".")))
    elif checker and checker.found == Verdict.WRONG_ANSWER and not has_accepted:
        warnings.append(Finding("answers rejected", ANSWERS_REJECTED))
    return warnings


def why_unit_tests_are_unproven(statement: Statement, items: Iterable[VerificationItem], failed: Mapping[str, str]) -> str:
    """Return what the teacher can do while no program has passed all tests. `failed` has the model's failed tests, with their messages."""
    judged = [item for item in items if item.found]
    # No test runs for a program that does not compile, as starter code with blanks.
    are_uncompiled = [item.found == Verdict.COMPILATION_ERROR and not _is_solution(item.name) for item in judged]
    if statement.test_libraries and all(are_uncompiled):
        return LACKING_LIBRARY.format(", ".join(statement.test_libraries))
    for item in judged:
        if item.state == PromiseState.BROKEN and _is_solution(item.name):
            # The note outlasts the report, but has only the names of the tests' files.
            why = f"it fails {listed(list(failed))}." if failed else f"{item.note}."
            if any(message.startswith("AssertionError") for message in failed.values()):
                why = f"{why} {ORDER_OF_TESTS}"
            return f"The model solution does not get all points: {why}"
    return "No program has got all points yet. On the problem's page, choose Try a solution."


def digest_of(warning: str) -> str:
    return hashlib.sha256(warning.encode(errors="replace")).hexdigest()


def _digests_of(warning: Finding | str) -> set[str]:
    """The digest of a record outlasts a rewording. Earlier releases stored that of the sentence."""
    if isinstance(warning, str):
        return {digest_of(warning)}
    record = "\0".join([warning.kind, warning.detail, *warning.files])
    return {digest_of(record), digest_of(warning.sentence)}


def is_checked(warning: Finding, digests: Collection[str]) -> bool:
    return not _digests_of(warning).isdisjoint(digests)


def mark_checked(assignment: Assignment, warnings: Iterable[Finding | str]) -> None:
    """Store that a director has checked these warnings, and no others."""
    digests = sorted(digest for warning in warnings for digest in _digests_of(warning))
    CheckedWarnings.objects.update_or_create(assignment=assignment, defaults={"digests": digests})


def _on_lost_points(version: ProblemVersion) -> list[Finding]:
    """Name the jury's solutions that are as expected, but got only a part of the points."""
    as_expected = VerificationItem.objects.filter(verification__version=version, state=PromiseState.KEPT)
    # The newest trial of a solution replaces the earlier ones.
    trials = as_expected.order_by("id").values_list("name", "note", "found")
    remarks = {name: remark for name, remark, _ in trials}
    # If another solution gets all points, the tests and the checker can be met.
    verdicts = [verdict for name, _, verdict in trials if _is_solution(name)]
    gravity: Gravity = "note" if Verdict.ACCEPTED in verdicts else "warning"
    lost = Finding("partial solution", "{files}: {detail}.", gravity=gravity)
    return [replace(lost, files=(name,), detail=text) for name, text in remarks.items() if text]


def _is_solution(name: str) -> bool:
    return name != checker_trial.NAME and not name.startswith(wrong_programs.PREFIX)
