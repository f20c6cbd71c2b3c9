"""One submission with its evidence: verdict, tests, program, judgings, and the team's other tries at the problem."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any
from urllib.parse import urlencode
from uuid import UUID

from django.core.exceptions import PermissionDenied
from django.db.models import Prefetch, Q, QuerySet, prefetch_related_objects
from django.http import Http404, HttpRequest, HttpResponse

from contests.access import EVERYTHING
from contests.admin.shared.actors import actors
from contests.admin.shared.html import spoken
from contests.admin.shared.page import contest_page, shown
from contests.admin.submissions.downloads import READ_SOURCE
from contests.admin.submissions.list_view import NUMBER, filters, narrowed
from contests.admin.submissions.program import program_of
from contests.admin.submissions.rows import Row, rows_of
from contests.admin.submissions.runner_details import ROLE, details_of
from contests.admin.submissions.verdicts import Shown, judged_state_of, state_of, verdict
from contests.admin.submissions.waiting import history, why
from contests.models import manual_verdict_of
from contests.scoreboard.board import board_of
from contests.site.viewer import Viewer
from contests.standings.compute import ACCEPTED, FREE, Scoring
from contests.submissions.details import Test, tests_of
from contests.submissions.evidence import FailedTest, failed_tests
from contests.visibility import counting_job, one_of, sent_to, submissions_in
from judging.files.file_responses import saved_text
from judging.models import Attachment, Job, ProblemVersion, RejudgingItem, RejudgingState, Submission
from judging.models.counting import Counting
from judging.rules.states import JobState
from runners.agent.judging.verdicts import SKIPPED
from runners.database import database_now

MOST_TRIES = 20
MOST_ATTACHMENTS = 100
MOST_TABLES = 3
ON_HOLD = ("on hold", "info")


@contest_page("judging.view_submission")
def page(request: HttpRequest, viewer: Viewer, submission: UUID) -> HttpResponse:
    """Show one submission. `j` and `k` lead on in the list that the reader came from, which the address names."""
    sent = submissions_in(viewer.contest, author=None, evidence=True)
    found = one_of(sent_to(viewer.contest, author=None).annotate(counting=Counting("id")), submission)
    board = board_of(viewer.contest, EVERYTHING, now=viewer.now)
    row = rows_of(viewer.contest, [found], board.balloons, now=viewer.now)[0]
    tries = list(sent.filter(author=found.author, lane=found.lane_id)[:MOST_TRIES]) if found.author else []
    number = NUMBER.fullmatch(request.GET.get("with", "").strip())
    other = sent.filter(number=int(number[1])).exclude(id=found.id).first() if number else None
    earlier = next((one for one in tries if one.created_at < found.created_at), None)
    facts = facts_of(request, found, row.team, earlier=earlier, other=other) | {
        "row": row,
        "query": urlencode(filters(request)),
        "chosen": filters(request),
        "tries": rows_of(viewer.contest, tries, board.balloons, now=viewer.now),
        "next": _neighbour(narrowed(viewer, request), found, newer=False),
        "previous": _neighbour(narrowed(viewer, request), found, newer=True),
        "worth": _worth(viewer, row),
    }
    return shown(request, "operators/submissions/detail.html", viewer, f"{row.name}, {row.team}", **facts)


def facts_of(
    request: HttpRequest, found: Submission, team: str, *, earlier: Submission | None = None, other: Submission | None = None
) -> dict[str, Any]:
    """Return what needs no contest. The program is compared line by line with `other`, else its lines new since `earlier` are marked."""
    jobs = Job.objects.select_related("result__runner", "runner").order_by("-attempt")
    prefetch_related_objects([found], Prefetch("jobs", jobs), "files__file")
    job, now = counting_job(found), database_now()
    judgings = list(_judgings(found, job, now))
    left = Attachment.objects.filter(delivery__job__submission=found).select_related("file", "delivery__job", "delivery__runner")
    attachments = list(left.order_by("-delivery__claimed_at", "name")[:MOST_ATTACHMENTS])
    manual = manual_verdict_of(found)
    facts = {
        "submission": found,
        "state": state_of(found, now=now),
        "job": job,
        "judgings": judgings,
        "counting": next((one for one in judgings if one.counts), None),
        "on_hold": next((one for one in judgings if one.hold == ON_HOLD and one.job.state == JobState.COMPLETED), None),
        "newest": ProblemVersion.objects.filter(problem=found.lane.problem_id).order_by("-number").values_list("number", flat=True).first(),
        "attachments": attachments,
        **({"manual": manual, "set_by": actors([manual.by])[manual.by].name} if manual else _waiting(request, found, job, team, now)),
    }
    if not request.user.has_perm(READ_SOURCE):
        return facts
    tables = [(one, details_of(one.file)) for one in [one for one in attachments if one.name == ROLE][:MOST_TABLES]]
    program = program_of(found, other or earlier, with_gone=other is not None)
    return facts | _tests(job, request) | {"tables": tables, "program": program, "earlier": earlier, "other": other}


@contest_page(READ_SOURCE)
def download(request: HttpRequest, viewer: Viewer, submission: UUID, number: int, part: str) -> HttpResponse:
    """Return one text of a failed test as a file, as far as the judging machine sent it."""
    if not request.user.has_perm("judging.view_submission"):
        raise PermissionDenied
    job = counting_job(one_of(submissions_in(viewer.contest, author=None, evidence=True), submission))
    test = failed_tests(job).get(number) if job else None
    found = next((each for each in test.parts if each.key == part), None) if test else None
    if found is None:
        raise Http404
    return saved_text(found.text, name=f"test-{number}-{part}.txt")


def _waiting(request: HttpRequest, submission: Submission, job: Job | None, team: str, now: datetime) -> dict[str, Any]:
    """Return why there is no verdict, and what happened so far; nothing once there is one."""
    if job is None or submission.deleted_at or (getattr(job, "result", None) and job.result.verdict and not job.voided_at):
        return {}
    found = why(job, now=now)
    cures = [cure for cure in found.cures if request.user.has_perm(cure.permission)]
    return {"why": found, "cures": cures, "history": list(history(submission, job, team, now=now))}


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


def _judgings(submission: Submission, counting: Job | None, now: datetime) -> Iterator[Judging]:
    jobs = {job.id: job for job in submission.jobs.all()}
    versions = dict(ProblemVersion.objects.filter(id__in={job.version_id for job in jobs.values()}).values_list("id", "number"))
    asked = {item.job: item for item in RejudgingItem.objects.filter(job__in=jobs).select_related("rejudging")}
    names = actors(item.rejudging.by for item in asked.values())
    for job in jobs.values():
        result, item = getattr(job, "result", None), asked.get(job.id)
        state = verdict(result) if result and result.verdict else judged_state_of(submission, now=now) if job == counting else _ended(job)
        took = spoken((job.finished_at - job.created_at).total_seconds()) if job.finished_at else ""
        by = names[item.rejudging.by].name if item else ""
        yield Judging(job, state, versions[job.version_id], job == counting, took, item, by)


def _ended(job: Job) -> Shown:
    """Return the state of a judging that does not count and has no verdict."""
    return Shown(str(job.get_state_display()).capitalize(), "off", "remove")


def _worth(viewer: Viewer, row: Row) -> str:
    """Return what a verdict means for the team's place."""
    job, contest = counting_job(row.submission), viewer.contest
    result = manual_verdict_of(row.submission) or (getattr(job, "result", None) if job and not job.voided_at else None)
    if row.is_disqualified:
        return "Not counted: the team is disqualified"
    if row.submission.excluded_at or not result or not result.verdict or not row.submission.author:
        return ""
    if contest.scoring != Scoring.ICPC or result.verdict == ACCEPTED:
        return "Counts"
    if result.verdict in FREE and not contest.compile_errors_cost:
        return "Counts: no penalty"
    return f"Counts: +{contest.penalty_minutes} min penalty if {row.balloon.letter} is solved"


def _tests(job: Job | None, request: HttpRequest) -> dict[str, Any]:
    """Return the tests as a strip, and the one that is open: the first failed one, unless the address names another."""
    tests: Sequence[Test] = tests_of(job) if job else ()
    known = failed_tests(job) if job else {}
    asked = request.GET.get("test", "")
    failed = [test.no for test in tests if test.status not in (ACCEPTED, SKIPPED)]
    number = int(asked) if asked.isdecimal() and len(asked) < 9 else next((no for no in failed if no in known), min(known, default=0))
    test: FailedTest | None = known.get(number)
    return {
        "tests": [(test, test.no in known) for test in tests],
        "passed": sum(test.status == ACCEPTED for test in tests),
        "skipped": sum(test.status == SKIPPED for test in tests),
        "test": test,
        "run": next((one for one in tests if test and one.no == test.no), None),
    }


def _neighbour(listed: QuerySet[Submission], submission: Submission, *, newer: bool) -> UUID | None:
    """Return the next submission of a list, for the buttons and the keys j and k."""
    side = "gt" if newer else "lt"
    same = Q(**{"created_at": submission.created_at, f"id__{side}": submission.id})
    order = ("created_at", "id") if newer else ("-created_at", "-id")
    beside = listed.filter(Q(**{f"created_at__{side}": submission.created_at}) | same)
    return beside.order_by(*order).values_list("id", flat=True).first()
