"""Add the problems of a folder or ZIP to a contest, each by itself: one that cannot be used does not keep the others away."""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from enum import StrEnum

from config.shared.confirmation import Unconfirmed
from config.shared.database import database_now
from contests.changes.effects import Topic, sentences_of
from contests.changes.path import current_attempt, make_change, warn
from contests.changes.trial import new_problem_may_have_effects
from contests.errors import ContestHasBegun
from contests.importing.drops.asking import with_earlier_answers
from contests.importing.problems.finding import Search
from contests.importing.problems.found import Found
from contests.importing.problems.limits import limits_of, set_limits
from contests.importing.problems.preparing import prepare
from contests.importing.problems.summaries import Summary, summary_of
from contests.importing.problems.unpacking import Source, Usage
from contests.models import Activity, Assignment, Drop, DropPurpose, Round
from contests.models.external_ids import keep_problem_id
from contests.problems import contest_settings, hidden_output, packages
from contests.problems.measured_limits import give_way_to_package
from contests.tasks import limited
from contests.visibility.access import has_started
from judging.errors import Refusal
from judging.models import StoredFile, present_version
from judging.text import many

ONLY_PROBLEMS = (
    "Only problems were taken, no times, rules or teams. For those, choose Import contest package on the contest's page "
    "before the start and give it the contest as a ZIP, or choose Add teams."
)


class State(StrEnum):
    """The result for one part of a dropped file."""

    ADDED = "Added"
    REPLACED = "Replaced"
    UNCHANGED = "Unchanged"
    REFUSED = "Refused"
    SKIPPED = "Not taken for a problem"
    NOT_IMPORTED = "Not imported"
    UNCONFIRMED = "Not confirmed"
    """It is a guess, or it has effects."""
    UNANSWERED = "Not answered"
    """Somebody must say what the files of its unit tests are."""


@dataclass(frozen=True, slots=True)
class Outcome:
    """A folder or ZIP, with its problem or with the reason for its refusal."""

    name: str
    state: State
    task: Assignment | None = None
    reason: str = ""
    effects: tuple[str, ...] = ()
    """Its effects on points, secrets and typed work, in sentences."""

    def __str__(self) -> str:
        return f"{self.task.slug} {self.task.problem.title}" if self.task else self.name


@dataclass(frozen=True, slots=True)
class PreparedPackage:
    """A checked and stored package, with the limits and the id that the contest's list gives its problem."""

    package: packages.Package
    file: StoredFile
    limits: dict[str, int]
    external_id: str
    hides_output: bool = False
    hides_messages: bool = False


def drop(
    contest: Activity,
    source: Source,
    *,
    name: str = "",
    after_start: bool = False,
    part: Round | None = None,
    accept_guesses: bool = False,
    is_agreed: bool = False,
) -> Iterator[Outcome]:
    """Add each problem to `part`, by default the first, or replace it. Once its part has begun, only `after_start` allows replacing.

    A problem in doubt is only described, unless `accept_guesses` confirms the best reading.
    So is one with effects on points, secrets or typed work, unless `is_agreed`.
    """
    search = Search()
    with search.readings_of(source, name=name) as readings:
        like = Drop(contest=contest, purpose=DropPurpose.PROBLEMS)
        for found in with_earlier_answers(like, readings).candidates:
            if not found.ticked:
                yield Outcome(found.key, State.SKIPPED, reason=_describe(found))
            elif found.question:
                yield Outcome(found.key, State.UNANSWERED, reason=_describe(found))
            elif found.doubt and not accept_guesses:
                yield Outcome(found.key, State.UNCONFIRMED, reason=_describe(found))
            else:
                yield _add(contest, found, after_start=after_start, part=part, is_agreed=is_agreed)
        keys = {found.key for found in readings.candidates}
        passed_over = [path for found in readings.best() for path in found.passed_over]
    copies = [path for path in passed_over if path not in keys]
    for skipped in dict.fromkeys([*search.skipped, *copies]):
        yield Outcome(skipped, State.SKIPPED)
    if search.contest_files:
        yield Outcome(", ".join(sorted(search.contest_files)), State.NOT_IMPORTED, reason=ONLY_PROBLEMS)


def _add(contest: Activity, found: Found, *, after_start: bool, part: Round | None, is_agreed: bool) -> Outcome:
    """Add or replace one problem, and ask what a drop on the page asks."""
    effects: list[str] = []

    def write() -> tuple[State, Assignment]:
        with packages.adding_transaction():
            replaced = changed_namesake(contest, prepared)
            if replaced and (loss := typed_work_lost(replaced, prepared)):
                warn([loss])
            current_attempt().said.add(Topic.TYPED_WORK)
            return use_prepared(contest, prepared, after_start=after_start, part=part)

    try:
        prepared = prepare_limited(found)
        asks = may_have_effects(contest, prepared, replaced=changed_namesake(contest, prepared))
        try:
            state, task = make_change([contest.id], write, confirmed="" if asks else None)
        except Unconfirmed as refusal:
            effects = list(refusal.question.warnings)
            for one in refusal.question.effects:
                effects += sentences_of(one.with_new_problems_by_title(), limit=None)
            if not is_agreed:
                return Outcome(label_of(found), State.UNCONFIRMED, effects=tuple(effects))
            state, task = make_change([contest.id], write)
    except Refusal as refusal:
        return Outcome(label_of(found), State.REFUSED, reason=refusal.detail)
    return Outcome(label_of(found), state, task, reason=found.doubt, effects=tuple(effects))


def changed_namesake(contest: Activity, prepared: PreparedPackage) -> Assignment | None:
    """Return the problem that a package may change. None if the package is new, or was dropped before and edited since."""
    known = packages.namesake(contest, prepared.package, prepared.file)
    if known is None or packages.was_edited_since(known, prepared.package, prepared.file):
        return None
    return known


def may_have_effects(contest: Activity, prepared: PreparedPackage, *, replaced: Assignment | None) -> bool:
    """Return False if a package surely has no effects. A contest can have hundreds of new problems, and to look for effects takes time."""
    return replaced is not None or new_problem_may_have_effects(contest, digest=prepared.package.digest, file=prepared.file)


def label_of(found: Found) -> str:
    """Return the name by which messages call a candidate."""
    return f"{found.name}.zip" if found.archive else found.name


def summarize_limited(found: Found) -> Summary:
    """Return a candidate's summary, read under the limits on memory and time."""
    try:
        return limited(summary_of, found)
    except Refusal as refusal:
        return Summary(found.title or found.name, fault=refusal.detail)


def _describe(found: Found) -> str:
    summary = summarize_limited(found)
    if summary.fault:
        return f"{found.doubt} It cannot be used: {summary.fault}"
    limit = f"{summary.seconds:g} s" if summary.seconds else "no time limit"
    return f"{summary.title} ({summary.format}, {many(summary.tests, 'test')}, {limit}). {found.doubt}"


def prepare_limited(found: Found) -> PreparedPackage:
    """Convert, check and store a problem under the limits on memory and time. Call it outside a transaction. Raises a Refusal."""
    limits = limits_of(found.entry)
    package, file, usage = limited(_prepare, found)
    # The other process counted in its own copy, and the bound is for the whole drop.
    found.usage.size = usage.size
    found.usage.files = usage.files
    notes = (*package.notes, *found.entry.doubts, *found.entry.guesses)
    package = replace(package, notes=notes, answers=found.entry.answers)
    return PreparedPackage(package, file, limits, found.entry.external_id, found.entry.hides_output, found.entry.hides_messages)


def _prepare(found: Found) -> tuple[packages.Package, StoredFile, Usage]:
    # The list's time limit is laid over the package's own, so the package stays as it is.
    package, file = prepare(replace(found, entry=replace(found.entry, time_limit="")))
    return package, file, found.usage


def typed_work_lost(problem: Assignment, prepared: PreparedPackage) -> str:
    """Return in words what was typed on the site and would be replaced by a package and its limits. Empty if nothing is."""
    name = f"{problem.slug} {problem.problem.title}"
    if packages.is_typed(present_version(problem)) and not packages.is_unchanged(problem, prepared.package, prepared.file):
        return f"Problem {name} was written or edited on this site. This file replaces its text and tests."
    seconds, time_ms = contest_settings.time_limit(problem), prepared.limits.get("timeMs")
    if seconds and time_ms and round(seconds * 1000) != time_ms:
        return f"Problem {name} has a time limit of {seconds:g} s here. The list in this file replaces it by {time_ms / 1000:g} s."
    return ""


def use_prepared(contest: Activity, prepared: PreparedPackage, *, after_start: bool, part: Round | None) -> tuple[State, Assignment]:
    """Add or replace a problem, in the caller's transaction. Raises ContestHasBegun, PackageRefused."""
    # Read it again: the contest may have begun while the package was prepared.
    contest = Activity.objects.select_for_update(no_key=True).get(id=contest.id)
    known = packages.namesake(contest, prepared.package, prepared.file)
    if known is None:
        state = State.ADDED
    elif packages.is_unchanged(known, prepared.package, prepared.file):
        state = State.UNCHANGED
    elif packages.was_edited_since(known, prepared.package, prepared.file):
        # The limits of the contest's list would undo an edit too.
        return State.UNCHANGED, known
    else:
        state = State.REPLACED

    task = packages.use(contest, prepared.package, prepared.file, after_start=after_start, part=part)
    if state is State.REPLACED and "timeMs" not in prepared.limits:
        give_way_to_package(task)
    if prepared.hides_output:
        hidden_output.mark(task)
    if prepared.hides_messages:
        packages.hide_messages(task)
    now = database_now()
    contest_has_begun = has_started(contest, at=now)
    if state is State.ADDED or not (contest_has_begun and has_started(task.round, at=now)):
        keep_problem_id(task, prepared.external_id)
    if set_limits(task, prepared.limits) and state is State.UNCHANGED:
        if contest_has_begun and not after_start:
            raise ContestHasBegun(f"The contest has begun. To change the limits of problem {task.slug}, open it.")
        state = State.REPLACED
    return state, task
