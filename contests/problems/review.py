"""List everything that was dropped, cut or guessed when a problem's package was read."""

import hashlib
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import replace
from uuid import UUID

from django.db.models import Exists, OuterRef, Q, TextField
from django.db.models.functions import Cast

from contests.models import Assignment, StatementPdf, VersionOrigin
from contests.models.problems import CONVERSION_REVISION, CheckedWarnings, add_answers
from contests.problems.contest_settings import time_limit
from contests.problems.guesses import Guesses, may_stand_in
from contests.problems.mistakes import mistakes_in
from contests.problems.statements import Statement, statement_of
from contests.problems.stored_findings import stored_findings
from contests.standings.compute import POINTS, Scoring
from contests.visibility.access import is_exam
from judging.models import ProblemVersion, PromiseState, VerificationItem, present_versions
from judging.verification import checker_trial, wrong_programs
from judging.verification.expected import has_demands, must_pass
from runners.agent.rules.finding_kinds import KINDS, Effect
from runners.agent.rules.findings import Finding, Gravity, finding_of, listed
from runners.agent.rules.harmless_settings import MIN_MEMORY_MB, MIN_TIME_MS
from runners.agent.rules.sizes import MB
from runners.agent.rules.verdicts import Verdict

SUGGESTED_TIME = "suggested time limit"
COULD_MATTER = ", which could matter for judging, but has no effect here."
CHECK_TESTS = "Check the tests, and whether it needs a checker, a grader or other files."
NONE_ACCEPTED = f"None of its solutions was accepted. {CHECK_TESTS}"
FAILED_SOLUTION = "A solution that should be accepted is not: {files} gets {detail}."
WHAT_IS_IT = "Is that starter code, or a generator? If it is a solution, check the tests, and whether they need a checker or a grader."
WRONG_CONVERSION = "An earlier release converted it wrongly. {detail} The contest's overview offers the remedy."
UNCOMPILED = "These were tried as solutions, and do not compile: {detail}. Check that none is a grader."
ANSWERS_REJECTED = "The checker does not accept the jury's own answers. That is right only if they are mere hints for it."
ABOUT_CHECKER = {"checker's trial": "{detail}.", "answers rejected": ANSWERS_REJECTED}
FIRST_TEXTS = {"none accepted": NONE_ACCEPTED, "failed solution": FAILED_SOLUTION, "uncompiled": UNCOMPILED} | ABOUT_CHECKER
"""The wordings that early releases stored answers for, by their kinds."""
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
    found = [one for one in found if one.gravity != "for the author"]
    found += _on_conversion(origin, task) if origin else ()
    found += _on_impossible_limits(statement_of(version, task.lane.config))
    if seconds and own.time_ms and round(seconds * 1000) != own.time_ms:
        note = f"This contest's time limit of {seconds:g} s replaces the package's {own.seconds} s."
        found.append(finding_of(note))
    if own.runs_unit_tests and is_exam(task.round.activity):
        found.append(Finding("unit tests in an exam", FAKED_IN_EXAM))
    if own.has_old_driver:
        found.append(Finding("old driver", OLD_DRIVER))
    else:
        found += [Finding("weakness", "{detail}", detail=text) for text in own.weaknesses]
    if origin and origin.is_typed:
        # Its author has seen every test in the form, so none is lost.
        found = [replace(one, gravity="note") if one.kind == "only samples" else one for one in found]
    # Warnings that change no verdict become notes, and stay in front of the other notes.
    found.sort(key=lambda one: one.gravity != "warning")
    if any(one.effect is Effect.HOLDS_FOR_POINTS for one in found) and task.round.activity.scoring not in POINTS:
        found = [replace(one, gravity="note") if one.effect is Effect.HOLDS_FOR_POINTS else one for one in found]
    rated = dict.fromkeys(_rated(one, seconds) for one in found)
    return sorted(rated, key=lambda one: one.gravity != "warning")


def notes_on(version: ProblemVersion, task: Assignment) -> list[str]:
    return [finding.note for finding in findings_on(version, task)]


def _rated(finding: Finding, seconds: float | None) -> Finding:
    """`seconds` is the contest's own time limit. Setting it has answered a proposal."""
    if finding.kind == SUGGESTED_TIME and seconds:
        return replace(finding, gravity="note")
    if finding.kind == "unknown key":
        return replace(finding, text=finding.text + COULD_MATTER, gravity="warning")
    return replace(finding, gravity="note") if finding.effect is Effect.NOTE else finding


def _on_conversion(origin: VersionOrigin, task: Assignment) -> list[Finding]:
    if origin.revision >= CONVERSION_REVISION:
        return []
    mistakes = mistakes_in(origin.mistakes, origin.revision, by_subtasks=task.round.activity.scoring == Scoring.SUBTASKS)
    detail = origin.refusal or " ".join(mistake.value for mistake in mistakes)
    return [Finding("wrong conversion", WRONG_CONVERSION, detail=detail)] if detail else []


def _on_impossible_limits(statement: Statement) -> list[Finding]:
    limits = []
    if statement.time_ms and statement.time_ms < MIN_TIME_MS:
        limits.append(f"time limit of {statement.time_ms} ms")
    if statement.memory_bytes and statement.memory_bytes < MIN_MEMORY_MB * MB:
        limits.append(f"memory limit of {statement.megabytes} MB")
    text = "Hardly any program can meet its {detail}. Check the unit in its settings."
    return [Finding("tiny limit", text, detail=limit) for limit in limits]


def findings_of_trial(items: Sequence[VerificationItem], guesses: Guesses) -> list[Finding]:
    """Return what these programs have shown so far."""
    broken = [finding_of_broken(item) for item in items if item.state == PromiseState.BROKEN]
    found = [_with_guess(one, items, guesses) for one in broken if one]
    if not any(is_open(item) and may_be_correct(item) for item in items):
        found += _on_unproven_tests(items, guesses)
    return [_rated(one, None) for one in found]


def _with_guess(finding: Finding, items: Sequence[VerificationItem], guesses: Guesses) -> Finding:
    """A guess of ours that fails is a doubt only once no other candidate can pass."""
    if guesses.keys().isdisjoint(finding.files):
        return finding
    failure = f"Assize took {_as_authors_know(finding.files, guesses)} for a solution, but it gets {{detail}}."
    candidates = list(filter(may_be_correct, items))
    accepted = [item.name for item in candidates if item.found == Verdict.ACCEPTED]
    passing = [name for name in accepted if may_stand_in(name, guesses)]
    if passing:
        return replace(finding, text=f"{failure} {_as_authors_know(passing[:1], guesses)} passes, and is taken instead.", gravity="note")
    # Once any program has passed, teams no longer wait for the other candidates.
    if not accepted and any(map(is_open, candidates)):
        return replace(finding, text=f"{failure} Other files are being tried.", gravity="note")
    return replace(finding, text=f"{failure} {WHAT_IS_IT}")


def with_checker_named(finding: Finding, statement: Statement) -> Finding:
    if finding.kind not in ABOUT_CHECKER or not statement.checker_files:
        return finding
    return replace(finding, text=f"{finding.text} Look at {listed([*statement.checker_files])}.")


def _as_authors_know(solutions: Iterable[str], guesses: Guesses) -> str:
    return listed([file for name in solutions for file in guesses.get(name, [name])])


def is_open(item: VerificationItem) -> bool:
    return item.state in (PromiseState.WAITING, PromiseState.SENT)


def may_be_correct(item: VerificationItem) -> bool:
    """Return True for a solution that should be accepted, or of which nothing is expected."""
    return is_solution(item.name) and (must_pass(item.promise) or not has_demands(item.promise))


def finding_of_broken(item: VerificationItem) -> Finding | None:
    """Return what a program shows that did not fare as expected, if it speaks against the problem."""
    if item.name == checker_trial.NAME:
        kind = "wrong program" if item.note in checker_trial.WEAK_TESTS else "checker's trial"
        return Finding(kind, "{detail}.", detail=item.note.rstrip("."))
    # A job that was given up has no verdict, so it shows no wrong one.
    if not item.found:
        return None
    if wrong_programs.is_beside_grader(item.name) and item.found == Verdict.COMPILATION_ERROR:
        return Finding("broken grader", "{detail}", detail=item.note)
    if not is_solution(item.name):
        return Finding("wrong program", "{detail}", detail=item.note)
    if not must_pass(item.promise):
        return None
    # Which test runs out of time differs from run to run, and an answer must last.
    detail = item.found if item.found == Verdict.TIME_LIMIT else f"{item.found} ({item.note})"
    return Finding("failed solution", FAILED_SOLUTION, (item.name,), detail)


def _on_unproven_tests(items: Sequence[VerificationItem], guesses: Guesses) -> list[Finding]:
    """A solution of which nothing is expected breaks no promise, so look at all together."""
    checker = next((item for item in items if item.name == checker_trial.NAME), None)
    judged = [item for item in items if is_solution(item.name) and item.found]
    warnings = _on_lost_points(judged)
    without_promise = [item for item in judged if not has_demands(item.promise)]
    has_accepted = any(item.found == Verdict.ACCEPTED for item in judged)
    uncompiled = [item.name for item in without_promise if item.found == Verdict.COMPILATION_ERROR]
    # A solution that did not compile says nothing about the tests, and has its own warning.
    if without_promise and len(uncompiled) < len(judged) and not has_accepted:
        names = [item.name for item in without_promise]
        advice = CHECK_TESTS if guesses.keys().isdisjoint(names) else WHAT_IS_IT
        text = f"None of its solutions was accepted. Assize tried {_as_authors_know(names, guesses)}. {advice}"
        warnings.append(Finding("none accepted", text))
    if uncompiled:
        text = UNCOMPILED.replace("{detail}", _as_authors_know(uncompiled, guesses))
        warnings.append(Finding("uncompiled", text, detail=", ".join(uncompiled[:10])))
    is_kept = checker is not None and checker.state == PromiseState.KEPT
    if checker and is_kept and checker.found == Verdict.WRONG_ANSWER and not has_accepted:
        warnings.append(Finding("answers rejected", ANSWERS_REJECTED))
    return warnings


def why_unit_tests_are_unproven(statement: Statement, items: Iterable[VerificationItem], failed: Mapping[str, str]) -> str:
    """Return what the teacher can do while no program has passed all tests. `failed` has the model's failed tests, with their messages."""
    judged = [item for item in items if item.found]
    # No test runs for a program that does not compile, as starter code with blanks.
    are_uncompiled = [item.found == Verdict.COMPILATION_ERROR and not is_solution(item.name) for item in judged]
    if statement.test_libraries and all(are_uncompiled):
        return LACKING_LIBRARY.format(", ".join(statement.test_libraries))
    for item in judged:
        if item.state == PromiseState.BROKEN and is_solution(item.name):
            # The note outlasts the report, but has only the names of the tests' files.
            why = f"it fails {listed(list(failed))}." if failed else f"{item.note}."
            if any(message.startswith("AssertionError") for message in failed.values()):
                why = f"{why} {ORDER_OF_TESTS}"
            return f"The model solution does not get all points: {why}"
    return "No program has got all points yet. On the problem's page, choose Try a solution."


def digest_of(warning: str) -> str:
    return hashlib.sha256(warning.encode(errors="replace")).hexdigest()


def _digests_of(warning: Finding) -> set[str]:
    """The digest of a record outlasts a rewording. Earlier releases stored that of the sentence."""
    record = "\0".join([warning.kind, warning.detail, *warning.files])
    as_first_worded = replace(warning, text=FIRST_TEXTS.get(warning.kind, warning.text))
    return {digest_of(record), digest_of(as_first_worded.sentence)}


def is_checked(warning: Finding, digests: Collection[str]) -> bool:
    return not _digests_of(warning).isdisjoint(digests)


def has_guessed_statement() -> Q:
    """Return the condition that any version of an assignment's problem has a guessed statement, answered or not."""
    kinds = "|".join(KINDS[Effect.HIDES_STATEMENT])
    origins = VersionOrigin.objects.annotate(text=Cast("findings", TextField()))
    return Q(Exists(origins.filter(version__problem=OuterRef("problem"), text__regex=f'"kind": "({kinds})"')))


def without_statement(problems: Sequence[Assignment]) -> dict[Assignment, ProblemVersion]:
    """Return those of which teams have no statement until the jury answers, with their versions. An uploaded PDF is one."""
    if not problems:
        return {}
    versions = present_versions(problems)
    hidden = hidden_statements(versions)
    uploaded = set(StatementPdf.objects.filter(assignment__in=hidden).values_list("assignment", flat=True))
    return {one: versions[one.id] for one in problems if one.id in hidden - uploaded}


def hidden_statements(versions: Mapping[UUID, ProblemVersion]) -> frozenset[UUID]:
    """Take versions by their assignments' ids. Return the ids of those whose statement is only a guess."""
    origins = VersionOrigin.objects.filter(version__in=versions.values()).only("version", "notes", "findings")
    guesses = {}
    for origin in origins:
        found = stored_findings(origin).values()
        guesses[origin.version_id] = [one for one in found if one.effect is Effect.HIDES_STATEMENT]
    guessed = {key: guesses[version.id] for key, version in versions.items() if guesses.get(version.id)}
    answers = CheckedWarnings.objects.filter(assignment__in=guessed)
    checked = dict(answers.values_list("assignment", "digests"))
    hidden = set()
    for key, findings in guessed.items():
        if not all(is_checked(one, checked.get(key, ())) for one in findings):
            hidden.add(key)
    return frozenset(hidden)


def mark_checked(assignment: Assignment, warnings: Iterable[Finding]) -> None:
    """Store the jury's answer that these warnings need no correction. Earlier answers stay."""
    add_answers(assignment, [digest for warning in warnings for digest in _digests_of(warning)])


def _on_lost_points(solutions: Sequence[VerificationItem]) -> list[Finding]:
    """Name the jury's solutions that are as expected, but got only a part of the points."""
    # If another solution gets all points, the tests and the checker can be met.
    has_accepted = any(item.found == Verdict.ACCEPTED for item in solutions)
    gravity: Gravity = "note" if has_accepted else "warning"
    lost = Finding("partial solution", "{files}: {detail}.", gravity=gravity)
    partial = [item for item in solutions if item.state == PromiseState.KEPT and item.found == Verdict.PARTIAL]
    return [replace(lost, files=(item.name,), detail=item.note) for item in partial if item.note]


def is_solution(name: str) -> bool:
    return name != checker_trial.NAME and not name.startswith(wrong_programs.PREFIX)
