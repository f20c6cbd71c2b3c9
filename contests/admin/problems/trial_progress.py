"""How far a problem's trial is, and what it has not shown yet."""

from contextlib import suppress
from dataclasses import dataclass
from datetime import timedelta
from functools import cached_property

from django.db.models import Exists
from django.db.models.functions import Now

from contests.models.problems import GeneratorRun, GeneratorState
from contests.problems.doubts import Review
from contests.problems.generating import Generating
from contests.problems.own_types import is_own_type
from contests.problems.reported import Test, tests_of
from contests.problems.review import why_unit_tests_are_unproven
from judging.errors import StorageUnavailable
from judging.models import Job, ProblemVersion, PromiseState, VerificationItem
from judging.text import cut
from judging.verification import checker_trial, wrong_programs
from judging.verification.expected import has_demands
from judging.verification.progress import repeated_failures
from runners.agent.rules.verdicts import Verdict

TRIAL_BEGINS_WITHIN = timedelta(minutes=1)
FAILURE_LENGTH = 150


@dataclass(frozen=True)
class TrialProgress:
    """The trial of one problem of a contest."""

    review: Review
    generating: Generating | None

    @cached_property
    def failure(self) -> str:
        """Return why a solution keeps getting no verdict; empty if none does."""
        for name, lease in repeated_failures(self.review.items).items():
            return f"The trial of {name} keeps failing: {cut(lease.failure, FAILURE_LENGTH)}"
        return ""

    @property
    def lacks_wrong_programs(self) -> bool:
        """Return True if an exercise was last tried without them, as earlier releases did."""
        review = self.review
        descriptions = [program.description for program in review.statement.wrong_programs]
        only_graders = all(one.startswith(wrong_programs.BESIDE_GRADER) for one in descriptions)
        if only_graders or review.statement.own_program == "interactor":
            return False
        return bool(review.items) and not any(item.name.startswith(wrong_programs.PREFIX) for item in review.items)

    @property
    def is_running(self) -> bool:
        states = {item.state for item in self.review.items}
        return self._is_about_to_begin or not states.isdisjoint({PromiseState.WAITING, PromiseState.SENT})

    @cached_property
    def _is_about_to_begin(self) -> bool:
        """Return True in the moment between the storing of generated tests and the start of their trial."""
        review = self.review
        if review.version is None or review.trial or review.measurement or self.generating or not review.statement.solutions:
            return False
        is_new = ProblemVersion.objects.filter(id=review.version.id, created_at__gt=Now() - TRIAL_BEGINS_WITHIN)
        runs = GeneratorRun.objects.filter(version__problem=review.version.problem_id, version__number=review.version.number - 1)
        return runs.filter(Exists(is_new), state=GeneratorState.DONE).exists() and not review.version.verifications.exists()

    @property
    def accepted_guesses(self) -> int | None:
        """Return how many solutions were accepted, if nothing is expected of any. Each verdict would be as expected."""
        programs = [item for item in self.review.items if item.name != checker_trial.NAME]
        solutions = [item for item in programs if not item.name.startswith(wrong_programs.PREFIX)]
        if not solutions or any(has_demands(item.promise) for item in solutions):
            return None
        return sum(item.found == Verdict.ACCEPTED for item in solutions)

    @property
    def _of_checker(self) -> VerificationItem | None:
        return next((item for item in self.review.items if item.name == checker_trial.NAME), None)

    @cached_property
    def untried_program(self) -> str:
        """Return what has yet to show that the package's own program works; empty if nothing has."""
        review = self.review
        if is_own_type(review.task.lane.problem_type) and not review.has_given(Verdict.ACCEPTED):
            return "Its judge has accepted nothing yet. Open the problem, and choose Try a solution."
        if review.statement.runs_unit_tests and not review.has_given(Verdict.ACCEPTED):
            return why_unit_tests_are_unproven(review.statement, review.items, {test.name: test.message for test in self.failed_by_model})
        program = review.statement.own_program
        if program and not review.has_given(Verdict.ACCEPTED, Verdict.PARTIAL):
            return f"Its {program} has accepted nothing yet, and may not even compile. Put a correct solution into the package and try it."
        has_rejected = self._of_checker is not None and self._of_checker.state == PromiseState.KEPT
        if review.statement.accepts_by_default and not has_rejected and not review.has_given(Verdict.WRONG_ANSWER):
            return (
                "Its checker has rejected nothing yet. A checker that only prints a score, as CMS checkers do, accepts every output. "
                "Put a wrong solution into the package and try it."
            )
        return ""

    @cached_property
    def failed_by_model(self) -> list[Test]:
        """Return the unit tests that the model solution fails. Their messages are not for observers."""
        if not self.review.statement.runs_unit_tests:
            return []
        broken = [item.job for item in self.review.items if item.job and item.state == PromiseState.BROKEN]
        with suppress(StorageUnavailable):
            tests = [test for job in Job.objects.filter(id__in=broken) for test in tests_of(job)]
            return [test for test in tests if test.status != Verdict.ACCEPTED]
        return []

    @property
    def needs_submission(self) -> bool:
        """Return True if its own program is untried, and no jury solution is left to change that."""
        review = self.review
        if review.statement.test_libraries and not any(item.found for item in review.items):
            # Without a library, the trial is repeated for minutes before it is given up.
            return bool(self.untried_program)
        has_solutions_left = review.tally.open if review.tally else review.statement.solutions
        return not has_solutions_left and not self.is_running and bool(self.untried_program)
