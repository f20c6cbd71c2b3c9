"""Compare all programs of a contest in the background, and keep a report for each problem."""

from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import datetime
from typing import TypedDict
from uuid import UUID

from django.db import transaction

from config.shared.database import database_now
from contests.features.similarity.matches import Outline, findings_of, matching_lines, outline_of
from contests.features.similarity.programs import chosen_submissions, name_for_lexer, tokens_of_submission
from contests.features.similarity.scores import DEFAULT_MIN_SCORE, MAX_PROGRAMS, Pair, count_programs, score_rows, weight_of, weights_of
from contests.features.similarity.tokens import NotComparable, Token, tokens_of
from contests.models import Assignment
from contests.models.similarity import SimilarityReport
from contests.problems.starter_code import starter_code
from contests.tasks import Queue, task
from judging.errors import Unprocessable
from judging.models import ProblemVersion

MAX_PAIRS = 1000
"""In one problem's report."""


class MatchedProgram(TypedDict):
    """One side of a pair: a submission's id, and its lines that the other side has too."""

    submission: str
    rare_lines: list[int]
    common_lines: list[int]


class StoredPair(TypedDict):
    """An item of `SimilarityReport.pairs`. `first` was sent first."""

    score: float
    first: MatchedProgram
    second: MatchedProgram


@dataclass
class ProblemPrograms:
    """A problem's programs in the order in which they were sent. `left_out` has a reason for each submission's id."""

    assignment: Assignment
    submissions: list[str] = field(default_factory=list)
    outlines: list[Outline] = field(default_factory=list)
    left_out: dict[str, str] = field(default_factory=dict)


def request_comparison(contest_id: str) -> None:
    if not compare_programs.is_pending(contest_id=contest_id):
        compare_programs.defer(contest_id=contest_id)


@task(Queue.EXPORTS)
def compare_programs(*, contest_id: str) -> None:
    """Compare the problems together, because what a team writes for every problem is its template."""
    began_at = database_now()
    problems = []
    for assignment in Assignment.objects.filter(round__activity=UUID(contest_id)):
        compare_programs.note_progress(f"The programs for {assignment.slug} are being read.", contest_id=contest_id)
        problems.append(_read_programs(assignment))

    in_all_problems = count_programs(outline.fingerprint for problem in problems for outline in problem.outlines)
    for problem in problems:
        compare_programs.note_progress(f"The programs for {problem.assignment.slug} are being compared.", contest_id=contest_id)
        _store(_report_on(problem, in_all_problems, began_at))


def _read_programs(assignment: Assignment) -> ProblemPrograms:
    submissions = chosen_submissions(assignment)
    if len(submissions) > MAX_PROGRAMS:
        raise Unprocessable(f"Problem {assignment.slug} has more than the limit of {MAX_PROGRAMS:,} programs.")
    given = _starter_tokens(assignment)
    problem = ProblemPrograms(assignment)
    for submission in submissions:
        try:
            tokens = tokens_of_submission(submission)
        except NotComparable as error:
            problem.left_out[str(submission.id)] = str(error)
        else:
            problem.submissions.append(str(submission.id))
            problem.outlines.append(outline_of(tokens, starter_code=given))
    return problem


def _starter_tokens(assignment: Assignment) -> list[list[Token]]:
    """Return the starter code of every version: a team may have begun with any of them."""
    versions = ProblemVersion.objects.filter(problem=assignment.problem_id).select_related("problem", "package")
    given = {pair for version in versions for pair in starter_code(version).items()}
    found = []
    for language, code in sorted(given):
        with suppress(NotComparable):
            found.append(tokens_of(code.encode(), name_for_lexer(language, "")))
    return found


def _report_on(problem: ProblemPrograms, in_all_problems: Mapping[int, int], made_at: datetime) -> SimilarityReport:
    fingerprints = [outline.fingerprint for outline in problem.outlines]
    weights = weights_of(fingerprints, in_all_problems)
    findings = findings_of(score_rows(fingerprints, weights), min_score=DEFAULT_MIN_SCORE)
    return SimilarityReport(
        assignment=problem.assignment,
        made_at=made_at,
        programs=len(fingerprints),
        pairs_found=findings.found,
        pairs=[_with_lines(pair, problem, weights) for pair in findings.closest[:MAX_PAIRS]],
        groups=[[problem.submissions[place] for place in group] for group in findings.groups],
        left_out=problem.left_out,
    )


def _with_lines(pair: Pair, problem: ProblemPrograms, weights: Mapping[int, int]) -> StoredPair:
    highest_weight = weight_of(programs=len(problem.outlines), here=2, elsewhere=0)

    def side(own: int, other: int) -> MatchedProgram:
        rare, common = matching_lines(problem.outlines[own], problem.outlines[other], weights, highest_weight=highest_weight)
        return MatchedProgram(submission=problem.submissions[own], rare_lines=rare, common_lines=common)

    return StoredPair(score=pair.score, first=side(pair.first, pair.second), second=side(pair.second, pair.first))


def _store(report: SimilarityReport) -> None:
    with transaction.atomic():
        # The problem may have been removed meanwhile.
        if Assignment.objects.select_for_update(no_key=True).filter(id=report.assignment_id):
            report.save()
