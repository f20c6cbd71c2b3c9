"""One submission with its evidence: verdict, tests, program, judgings, and the team's other tries at the problem."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any
from urllib.parse import urlencode
from uuid import UUID

from django.core.exceptions import PermissionDenied
from django.db.models import Prefetch, Q, QuerySet, prefetch_related_objects
from django.http import Http404, HttpRequest, HttpResponse

from config.shared.admin.html import page_of, spoken
from config.shared.database import database_now
from contests.admin.shared.page import contest_page, shown, sight_of
from contests.admin.submissions.downloads import READ_SOURCE
from contests.admin.submissions.list_view import NUMBER, filters, narrowed
from contests.admin.submissions.listing import listed_files
from contests.admin.submissions.program import program_of
from contests.admin.submissions.rows import Row, rows_of, sender_of, with_test_names
from contests.admin.submissions.runner_details import ROLE, details_of
from contests.admin.submissions.verdicts import Shown, judged_state_of, points_of, state_of, verdict
from contests.admin.submissions.waiting import Why, history, why
from contests.lines import Place, notes_on
from contests.models import ContestSubmission, ManualGrade, SubmissionKind
from contests.problems.basis import with_same_files
from contests.problems.reported import Subtask, Test, own_details, tests_of
from contests.problems.statements import statement_of
from contests.registry import JURY_LINE_NOTES
from contests.scoreboard.board import Board, board_of
from contests.scoreboard.facts import version_points
from contests.site.viewer import Viewer
from contests.site.wording import worded
from contests.standings import compute
from contests.standings.compute import FREE, POINTS, Scoring
from contests.standings.points import ACCEPTED, Problem, format_points
from contests.submissions.evidence import FailedTest, as_unit_test, failed_tests
from contests.submissions.subtask_points import in_points
from contests.visibility.access import EVERYTHING
from contests.visibility.lookups import counting_job, one_of, submissions_in
from contests.visibility.operator_sight import OperatorSight
from judging.admin.actors import actors
from judging.files.file_responses import saved_text
from judging.json_documents import read_object
from judging.models import Attachment, Job, ProblemVersion, RejudgingItem, RejudgingState, Submission, present_version
from judging.models.carried import was_carried_over
from judging.rules.states import JobState
from runners.agent.rules.verdicts import SKIPPED, Verdict

MOST_TRIES = 20
MOST_ATTACHMENTS = 100
MOST_TABLES = 3
ON_HOLD = ("on hold", "info")


@contest_page("judging.view_submission")
def page(request: HttpRequest, viewer: Viewer, submission: UUID) -> HttpResponse:
    """Show one submission. `j` and `k` lead on in the list that the reader came from, which the address names."""
    existing = submissions_in(viewer.contest)
    related = ("submission__manual_verdict", "submission__lane__problem", "manual_verdict", "team__disqualification")
    found = one_of(viewer.contest.submissions.select_related(*related), submission)
    _load_judgings(found)
    board = board_of(viewer.contest, EVERYTHING, now=viewer.now)
    [row] = rows_of([found], board, now=viewer.now)
    tries = list(existing.filter(team=found.team_id, lane=found.lane_id).newest(MOST_TRIES)) if found.team_id else []
    number = NUMBER.fullmatch(request.GET.get("with", "").strip())
    other = existing.filter(number=int(number[1])).exclude(id=found.id).first() if number else None
    earlier = next((one.submission for one in tries if one.created_at < found.created_at), None)
    problem = board.problems[row.balloon.id] if board.has_points else None
    notes = notes_on(request, found, JURY_LINE_NOTES if request.user.has_perm(READ_SOURCE) else ())
    compared = other.submission if other else None
    facts = facts_of(request, found, problem=problem, earlier=earlier, other=compared, noted=notes.places) | {
        **notes.facts,
        "row": row,
        "query": urlencode(filters(request)),
        "chosen": filters(request),
        "tries": with_test_names(rows_of(tries, board, now=viewer.now)),
        "next": _neighbour(narrowed(viewer, request), found, newer=False),
        "previous": _neighbour(narrowed(viewer, request), found, newer=True),
        "worth": _worth(viewer, row, board),
    }
    return shown(request, "operators/submissions/detail.html", viewer, f"{row.name}, {row.team}", **facts)


def _load_judgings(sent: ContestSubmission) -> None:
    """Read its judgings and files, unless that was done."""
    jobs = Job.objects.select_related("result__runner", "runner").order_by("-attempt")
    prefetch_related_objects([sent.submission], Prefetch("jobs", jobs), "files__file")


def facts_of(
    request: HttpRequest,
    sent: ContestSubmission,
    *,
    problem: Problem | None = None,
    earlier: Submission | None = None,
    other: Submission | None = None,
    noted: Collection[Place] = (),
) -> dict[str, Any]:
    """Return what needs no contest. The program is compared line by line with `other`, else its lines new since `earlier` are marked."""
    _load_judgings(sent)
    found, manual, job, now = sent.submission, sent.manual_verdict, counting_job(sent), database_now()
    sight = sight_of(request)
    judgings = list(_judgings(sent, problem, now, sight))
    left = Attachment.objects.filter(delivery__job__submission=found).select_related("file", "delivery__job", "delivery__runner")
    attachments = list(left.order_by("-delivery__claimed_at", "name")[:MOST_ATTACHMENTS])
    facts = {
        "sent": sent,
        "lane": sight.of_the_site(found.lane),
        "submission": found,
        "state": state_of(sent, problem, now=now),
        "job": job,
        "judgings": judgings,
        "counting": next((one for one in judgings if one.counts), None),
        "on_hold": next((one for one in judgings if one.hold == ON_HOLD and one.job.state == JobState.COMPLETED), None),
        "newer_version": _newer_version(found, job),
        "attachments": attachments,
        **_points(sent, problem),
        **({"manual": manual, "set_by": actors([manual.by])[manual.by].name} if manual else _waiting(request, sent, job, now)),
    }
    # Last, because the state tells that a runner is silent.
    sight.redact_jobs(found.jobs.all())
    sight.redact_deliveries(one.delivery for one in attachments)
    if not request.user.has_perm(READ_SOURCE):
        return facts
    tables = [(one, details_of(one.file)) for one in [one for one in attachments if one.name == ROLE][:MOST_TABLES]]
    program = program_of(found, other or earlier, with_gone=other is not None)
    files = listed_files(found, program, noted, query=urlencode(filters(request)))
    return facts | _tests(job, request) | {"tables": tables, "files": files, "earlier": earlier, "other": other}


def _newer_version(submission: Submission, job: Job | None) -> ProblemVersion | None:
    """Return the problem's present version, unless it judges as the one did that judged this submission."""
    present = present_version(submission.lane)
    if job is None or present is None or job.version_id == present.id:
        return None
    return None if job.version_id in with_same_files(present, among=[job.version_id]) else present


@contest_page(READ_SOURCE)
def download(request: HttpRequest, viewer: Viewer, submission: UUID, number: int, part: str) -> HttpResponse:
    """Return one text of a failed test as a file, as far as the judging machine sent it."""
    if not request.user.has_perm("judging.view_submission"):
        raise PermissionDenied
    job = counting_job(one_of(submissions_in(viewer.contest), submission))
    test = failed_tests(job).get(number) if job else None
    found = next((each for each in test.parts if each.key == part), None) if test else None
    if found is None:
        raise Http404
    return saved_text(found.text, name=f"test-{number}-{part}.txt")


def _points(sent: ContestSubmission, problem: Problem | None) -> dict[str, Any]:
    """Return the points that it gives, and those of its subtasks where they add up to them."""
    points = sent.points(problem) if problem else None
    if problem is None or points is None:
        return {}
    reported = [Subtask(number, "", score, None) for number, score in enumerate(sent.subtasks, start=1)]
    facts = version_points([sent.version_id]).get(str(sent.version_id))
    if facts and not sent.by_hand and len(facts.subtasks) == len(reported):
        # As in Set verdict, what gives no points is left out.
        pairs = zip(reported, facts.subtasks, strict=True)
        reported = [subtask for subtask, known in pairs if known.points != 0 or subtask.score]
    subtasks = in_points(reported, sent, problem) if len(reported) > 1 else ()
    return {"points": points_of(points, sent.worth(problem)), "subtasks": " + ".join(format_points(subtask.score) for subtask in subtasks)}


def _waiting(request: HttpRequest, sent: ContestSubmission, job: Job | None, now: datetime) -> dict[str, Any]:
    """Return why there is no verdict, and what happened so far; nothing once there is one."""
    if job is None or sent.kind == SubmissionKind.DELETED or sent.verdict:
        return {}
    found = why(job, now=now)
    cures = [cure for cure in found.cures if request.user.has_perm(cure.permission)]
    if not sight_of(request).sees_the_site:
        # The history, and the cause while it is judged, name the site's runners.
        if found.names_runners:
            found = Why(found.cause, "Tell the administrator.")
        return {"why": Why("It is being judged.") if job.state == JobState.RUNNING else found, "cures": cures}
    return {"why": found, "cures": cures, "history": list(history(sent.submission, job, sender_of(sent), now=now))}


@dataclass(frozen=True, slots=True)
class Judging:
    """One judging of a submission, with the problem version that it used, and the rejudging that asked for it."""

    job: Job
    state: Shown
    version: int
    counts: bool
    took: str
    rejudging: RejudgingItem | None
    by: str
    address: str | None
    """Of the job's own page, if the reader has one."""

    @property
    def was_carried_over(self) -> bool:
        return was_carried_over(self.job.id)

    @property
    def hold(self) -> tuple[str, str] | None:
        """Return why a rejudging keeps it from counting, with a colour. Only what can still be applied is on hold."""
        if self.rejudging is None or not self.rejudging.aside:
            return None
        state = self.rejudging.rejudging.state
        if state in (RejudgingState.WORKING, RejudgingState.OPEN):
            return ON_HOLD
        # An applied rejudging passes over its earlier runs, and those without a verdict.
        return ("not applied" if state == RejudgingState.APPLIED else "discarded"), "off"


def _judgings(sent: ContestSubmission, problem: Problem | None, now: datetime, sight: OperatorSight) -> Iterator[Judging]:
    jobs = {job.id: job for job in sent.submission.jobs.all()}
    versions = dict(ProblemVersion.objects.filter(id__in={job.version_id for job in jobs.values()}).values_list("id", "number"))
    asked = {item.job: item for item in RejudgingItem.objects.filter(job__in=jobs).select_related("rejudging")}
    sight.redact_rejudgings(item.rejudging for item in asked.values())
    names = actors(item.rejudging.by for item in asked.values())
    for job in jobs.values():
        result, item, counts = getattr(job, "result", None), asked.get(job.id), job.id == sent.job_id
        if result and result.verdict:
            state = verdict(result, problem)
        else:
            state = judged_state_of(sent, problem, now=now) if counts else _ended(job)
        took = spoken((job.finished_at - job.created_at).total_seconds()) if job.finished_at else ""
        by = names[item.rejudging.by].name if item else ""
        yield Judging(job, state, versions[job.version_id], counts, took, item, by, sight.of_the_site(page_of(job)))


def _ended(job: Job) -> Shown:
    """Return the state of a judging that does not count and has no verdict."""
    return Shown(str(job.get_state_display()).capitalize(), "off", "remove")


def _worth(viewer: Viewer, row: Row, board: Board) -> str:
    """Return what a verdict means for the team's place."""
    sent, contest = row.submission, viewer.contest
    if row.is_disqualified:
        return worded("Not counted: the $team is disqualified", contest)
    if sent.kind != SubmissionKind.COUNTING or sent.verdict is None:
        return ""
    if contest.scoring in POINTS and ManualGrade.objects.filter(team=sent.team_id, assignment__lane=sent.lane_id).exists():
        return "Replaced by a grade"
    return _how_it_counts(viewer, row, board)


def _was_solved_before(sent: ContestSubmission, board: Board) -> bool:
    team, lane = str(sent.team_id), str(sent.lane_id)
    ranked = board.row_of(team)
    cell = ranked.cells[lane] if ranked else compute.EMPTY
    sent_at = board.rules.played_by(compute.Submission(team, lane, sent.created_at - board.start))
    return cell.solved and cell.at is not None and cell.at < sent_at


def _how_it_counts(viewer: Viewer, row: Row, board: Board) -> str:
    sent, contest = row.submission, viewer.contest
    if lateness := sent.lateness(board.rules, board.start):
        days = "1 day" if lateness.days == 1 else f"{lateness.days} days"
        return f"Counts: {days} late, {lateness.percent}% of these points are deducted"
    if contest.scoring != Scoring.ICPC or sent.verdict == ACCEPTED:
        return "Counts"
    if _was_solved_before(sent, board):
        return f"No penalty: {row.balloon.letter} was solved before"
    if sent.verdict in FREE and not contest.compile_errors_cost:
        return "Counts: no penalty"
    return f"Counts: +{contest.penalty_minutes} min penalty if {row.balloon.letter} is solved"


def _unknown_words(tests: Sequence[Test]) -> list[str]:
    """Return an own judge's verdicts of tests if one of them may be its word for a pass."""
    words = {test.status for test in tests}
    return [] if ACCEPTED in words else sorted(words - {*Verdict, SKIPPED})


def _tests(job: Job | None, request: HttpRequest) -> dict[str, Any]:
    """Return the tests as a strip, and the one that is open: the first failed one, unless the address names another."""
    result = getattr(job, "result", None)
    details = own_details(read_object(result.props)) if result else None
    tests: Sequence[Test] = ()
    if job:
        tests = details.tests if details else tests_of(job)
    known = failed_tests(job) if job else {}
    asked = request.GET.get("test", "")
    failed = [test.no for test in tests if test.status not in (ACCEPTED, SKIPPED)]
    number = int(asked) if asked.isdecimal() and len(asked) < 9 else next((no for no in failed if no in known), min(known, default=0))
    test: FailedTest | None = known.get(number)
    run = next((one for one in tests if test and one.no == test.no), None)
    if job and test and run and statement_of(job.version).unit_tests.shows_printed:
        test = as_unit_test(test, run.name)
    return {
        "is_interactive": test is not None and job is not None and statement_of(job.version).own_program == "interactor",
        "tests": [(test, test.no in known) for test in tests],
        "own_details": details,
        "unknown_words": _unknown_words(tests) if details else [],
        "named_tests": [one for one in tests if details or one.name or one.message],
        "passed": sum(test.status == ACCEPTED for test in tests),
        "skipped": sum(test.status == SKIPPED for test in tests),
        "test": test,
        "run": run,
    }


def _neighbour(listed: QuerySet[ContestSubmission], submission: ContestSubmission, *, newer: bool) -> UUID | None:
    """Return the next submission of a list, for the buttons and the keys j and k."""
    side = "gt" if newer else "lt"
    same = Q(**{"created_at": submission.created_at, f"id__{side}": submission.id})
    order = ("created_at", "id") if newer else ("-created_at", "-id")
    beside = listed.filter(Q(**{f"created_at__{side}": submission.created_at}) | same)
    return beside.order_by(*order).values_list("id", flat=True).first()
