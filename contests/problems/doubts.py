"""Decide whether a contest's problem is proved, being tried or doubtful.

Holds, grades, alerts, the list of problems and the API all ask `Review.state`.
"""

from collections.abc import Collection, Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from enum import StrEnum
from functools import cached_property
from uuid import UUID

from django.db.models import prefetch_related_objects

from contests.models import Assignment
from contests.models.problems import CheckedWarnings, has_verdict
from contests.problems.default_python import failing_by_default
from contests.problems.evidence import Evidence, can_be_tried, evidence_of, languages_of, pythons_of
from contests.problems.guesses import Guesses, guesses_in
from contests.problems.model_solutions import is_model
from contests.problems.review import (
    finding_of_broken,
    findings_of_trial,
    findings_on,
    is_checked,
    is_open,
    is_solution,
    may_be_correct,
    with_checker_named,
)
from contests.problems.stored_findings import stored_findings
from judging.models import PromiseState, Result, VerificationItem
from judging.models.facts import lacks_tests
from judging.verification import Tally, checker_trial, wrong_programs
from judging.verification.expected import must_pass
from runners.agent.errors import JURY_CODE_FAILS
from runners.agent.rules.finding_kinds import Effect
from runners.agent.rules.findings import Finding
from runners.agent.rules.language_table import language_of
from runners.agent.rules.language_versions import leading_language
from runners.agent.rules.pythons import PYPY, PYTHONS
from runners.agent.rules.verdicts import Verdict

GIVEN_UP = "The runners could not judge {files}, so the problem is not proved. Try the solutions again."
OWN_CODE_FAILS = (
    "The teams' Python cannot compile the problem's own code, or lacks a module that it imports. "
    "The log of the trial's job names the file. Change that code, or give teams a newer Python."
)
NOT_REPEATED = "That was before the last change, and this doubt ends by itself if the solution passes now."
HOLDING = frozenset({Effect.HOLDS, Effect.HOLDS_FOR_POINTS, Effect.HOLDS_UNTIL_ACCEPTED})


class ProblemState(StrEnum):
    """Whether a problem is known to judge rightly in one contest."""

    PROVED = "proved"
    """No doubt is open. Its checker, one accepted solution and its Python solutions were tried, as far as it has them."""
    BEING_TRIED = "being tried"
    """No doubt is open, but one of those programs has no verdict yet."""
    DOUBTFUL = "doubtful"
    """A warning that can change a verdict or points is not answered."""


def state_of(doubts: Sequence[Finding], evidence: Evidence) -> ProblemState:
    """Return the state that follows from the unanswered findings and the verdicts of the jury's solutions."""
    if doubts:
        return ProblemState.DOUBTFUL
    is_unread = can_be_tried(evidence.statement) and not evidence.is_listed
    if is_unread or evidence.untried or lacks_tests(evidence.version):
        return ProblemState.BEING_TRIED
    return ProblemState.PROVED


@dataclass(frozen=True, kw_only=True)
class Review(Evidence):
    """All that is known about whether one problem of a contest judges rightly."""

    checked: Collection[str]
    """The digests of the warnings that the jury has answered."""

    @property
    def state(self) -> ProblemState:
        return state_of(self.doubts, self)

    @cached_property
    def findings(self) -> list[Finding]:
        """Return the warnings and the notes, whether they were answered or not."""
        if self.version is None:
            return []
        standing = [program.last_verdict for program in self.programs]
        of_trials = findings_of_trial([*filter(None, standing), *self._first_tries], self.guesses)
        of_trials = [with_checker_named(one, self.statement) for one in of_trials]
        earlier = {one.listed.name for one in self.programs if one.failed_earlier}
        of_trials = [replace(one, text=f"{one.text} {NOT_REPEATED}") if earlier & set(one.files) else one for one in of_trials]
        found = [*findings_on(self.version, self.task), *of_trials, *self._on_given_up(), *failing_by_default(self)]
        return [replace(one, gravity="note") if self._is_left_to_trial(one) else one for one in found]

    @cached_property
    def guesses(self) -> Guesses:
        origin = getattr(self.version, "origin", None)
        return guesses_in(stored_findings(origin).values() if origin else ())

    @cached_property
    def failed_guesses(self) -> list[str]:
        """Return the guessed solutions about which the jury can be asked. Beside one that passes, wrong ones are usual."""
        verdicts = filter(None, (one.last_verdict for one in self.programs))
        judged = [item for item in verdicts if item.found and may_be_correct(item)]
        failed = [item for item in judged if item.found != Verdict.ACCEPTED]
        return [item.name for item in failed if item.name in self.guesses and (must_pass(item.promise) or failed == judged)]

    @property
    def model_guess(self) -> str:
        """Return the failed guess that is the model solution of unit tests; empty if there is none."""
        names = [name for name in self.failed_guesses if name.startswith("accepted/")]
        return names[0] if names and self.statement.runs_unit_tests else ""

    @property
    def next_model(self) -> str:
        """Return the guess that passes in its place. Teams can be shown a model solution, so the jury must agree."""
        passing = [one.listed.name for one in self.programs if one.judged and one.judged.found == Verdict.ACCEPTED]
        return next((name for name in passing if name in self.guesses and self.model_guess), "")

    @property
    def has_wrong_model(self) -> bool:
        """Return True if the model solution is a guess that has failed, unless the jury has said that this is right."""
        closed = [one for one in self.grave_findings if one not in self.open_findings]
        answered = {name for one in closed for name in one.files}
        return any(is_model(name) and name not in answered for name in self.failed_guesses)

    @cached_property
    def grave_findings(self) -> list[Finding]:
        """Return those that need an answer, or have got one."""
        return [one for one in self.findings if one.gravity == "warning"]

    @cached_property
    def open_findings(self) -> list[Finding]:
        return [one for one in self.grave_findings if not is_checked(one, self.checked)]

    @property
    def doubts(self) -> list[Finding]:
        """Return the unanswered warnings that can change a verdict or points."""
        return [one for one in self.open_findings if one.effect in HOLDING]

    @cached_property
    def doubted_versions(self) -> set[tuple[str, str]] | None:
        """Return the leading languages and versions whose results alone the doubts concern, or None if they concern all."""
        failing = {one.listed.name: one.last_verdict for one in self.programs if one.is_sound_otherwise}
        found = set()
        for doubt in self.doubts:
            items = [failing.get(name) for name in doubt.files]
            if not items or None in items:
                return None
            for item in filter(None, items):
                versions = item.verification.lane.language_versions
                found |= {(leading_language(name), versions[name]) for name in languages_of(item) if name in versions}
        return found

    @cached_property
    def is_held(self) -> bool:
        """Return True if teams' submissions wait for the jury's answer."""
        return bool(self.doubts) and bool(self.task.lane.hold or not has_verdict(self.task))

    @property
    def consequence(self) -> str:
        """Return what happens until the open warnings are answered."""
        if self.is_held:
            return "Its submissions wait until you answer."
        if self.doubts:
            return "It is being judged, and its verdicts may be wrong."
        if any(one.effect is Effect.HIDES_STATEMENT for one in self.open_findings):
            return "Its statement is hidden until you answer."
        return ""

    @cached_property
    def tally(self) -> Tally | None:
        """Return how the trial's solutions have fared. A trial can consist of the checker alone."""
        tally = Tally.of_items(self.items)
        return tally if self.trial and tally.total else None

    @property
    def surprises(self) -> int:
        """Return how many of the trial's solutions are not as expected, unless the jury has said that this is right."""
        broken = [item for item in self.items if is_solution(item.name) and item.state == PromiseState.BROKEN]
        # A guess that fails has its own question, if it needs one.
        declared = [item for item in broken if item.found and item.name not in self.guesses]
        findings = map(finding_of_broken, declared if self.trial else ())
        return sum(one is None or not is_checked(one, self.checked) for one in findings)

    def has_given(self, *verdicts: Verdict) -> bool:
        """Return True if these tests gave anybody one of the verdicts. Those of the jury's solutions outlive pruned jobs."""
        items = VerificationItem.objects.filter(verification__version__in=self.alike, found__in=verdicts)
        results = Result.objects.filter(job__version__in=self.alike, verdict__in=verdicts)
        # An interactor rejects an empty program before any checker has been asked.
        wrong = items.filter(name__startswith=wrong_programs.PREFIX)
        return items.exclude(id__in=wrong).exists() or results.exclude(job__in=wrong.values("job")).exists()

    def _on_given_up(self) -> Iterator[Finding]:
        """Yield a warning for each correct solution that the runners gave up, unless another one stands in for it."""
        standing = list(filter(None, (program.last_verdict for program in self.programs)))
        if any(not item.found and JURY_CODE_FAILS in item.note for item in standing):
            # An empty program shows this too, and another try would not help.
            yield Finding("given up", OWN_CODE_FAILS)
            return
        for item in standing:
            if may_be_correct(item) and _was_given_up(item) and not self._has_stand_in(item):
                yield Finding("given up", GIVEN_UP, (item.name,))

    def _has_stand_in(self, given_up: VerificationItem) -> bool:
        """Return True if another solution was accepted here, or is still to be tried."""
        accepted = [item for item in self.verdicts if item.found == Verdict.ACCEPTED and not _was_given_up(item)]
        others = list(filter(may_be_correct, [*accepted, *self._first_tries]))
        if given_up.language in PYTHONS and pythons_of(self.task, self.version):
            return any(item.language in PYTHONS for item in others)
        in_contest = Result.objects.filter(submission__lane=self.task.lane_id, version=self.version, config=self.task.lane.config)
        return bool(others) or in_contest.filter(verdict=Verdict.ACCEPTED).exists()

    @property
    def _first_tries(self) -> list[VerificationItem]:
        """Return the open programs that have no earlier verdict."""
        return [one.listed for one in self.programs if is_open(one.listed) and one.last_verdict is None]

    def _is_left_to_trial(self, finding: Finding) -> bool:
        """Return True for a warning that an accepted solution has disproved, or is about to."""
        if finding.effect is not Effect.HOLDS_UNTIL_ACCEPTED:
            return False
        # Our own copy of the doubted answers always passes there, so it proves nothing.
        if finding.kind == "rival_answer" and self.statement.wants_answers:
            return False
        if finding.kind == "name of the source":
            passing = [item for item in self.verdicts if item.found == Verdict.ACCEPTED]
            return any(_is_renamed_to(item, finding.detail) for item in (*passing, *self._first_tries))
        is_being_tried = any(map(may_be_correct, self._first_tries)) if self.is_listed else bool(self.statement.solutions)
        return is_being_tried or self._has_accepted

    @cached_property
    def _has_accepted(self) -> bool:
        # The trial of a checker is accepted without any program, so it proves nothing here.
        tried = VerificationItem.objects.filter(verification__version__in=self.alike)
        probes = tried.filter(name=checker_trial.NAME) | tried.filter(name__startswith=wrong_programs.PREFIX)
        if tried.filter(found=Verdict.ACCEPTED).exclude(id__in=probes).exists():
            return True
        results = Result.objects.filter(job__version__in=self.alike, verdict=Verdict.ACCEPTED)
        return results.exclude(job__in=probes.exclude(job=None).values("job")).exists()


def _is_renamed_to(item: VerificationItem, name: str) -> bool:
    """Return True for a solution of one file in the language of `name`. Those in a folder keep their names."""
    own, wanted = language_of(item.name), language_of(name)
    return bool(own and wanted and own.family == wanted.family) and may_be_correct(item)


def _was_given_up(item: VerificationItem) -> bool:
    """That includes a solution that has passed in PyPy, and got no verdict in Python 3."""
    lacks_cpython = bool(item.first_job) and item.language == PYPY and item.found == Verdict.ACCEPTED and not item.passed_in
    return not item.found or lacks_cpython


def reviews_of(assignments: Iterable[Assignment]) -> list[Review]:
    """Return a review of each. They need their `lane` and `round__activity`. Raises StorageUnavailable."""
    found = evidence_of(assignments)
    prefetch_related_objects([one.version for one in found if one.version], "origin")
    answers = CheckedWarnings.objects.filter(assignment__in=[one.task for one in found])
    checked = dict(answers.values_list("assignment", "digests"))
    return [Review(**vars(one), checked=checked.get(one.task.id, ())) for one in found]


def readable_reviews(assignments: Sequence[Assignment]) -> list[Review]:
    """Do the same, but leave out a problem whose package is lost. That must not hide what is known of the others."""
    with suppress(FileNotFoundError):
        return reviews_of(assignments) if assignments else []
    if len(assignments) == 1:
        return []
    return [review for assignment in assignments for review in readable_reviews([assignment])]


def review_of(assignment: UUID) -> Review:
    """Read one problem anew, and return its review."""
    found = Assignment.objects.filter(id=assignment)
    [review] = reviews_of(found.select_related("problem", "lane", "round__activity__options"))
    return review
