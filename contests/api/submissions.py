"""Sending in, and looking at what became of it."""

from collections.abc import Mapping
from datetime import datetime
from http import HTTPStatus
from typing import Any
from uuid import UUID

from django.urls import reverse
from drf_spectacular.utils import OpenApiParameter, extend_schema
from rest_framework.request import Request
from rest_framework.response import Response

from config.shared.database import database_now
from contests.api.base import ForTeamViewSet, asked_wait, is_operator, only_of
from contests.api.new_submission import ProgramSerializer, form_of
from contests.api.submission_responses import SubmissionDocument, SubmissionList, overrulings
from contests.errors import NotEnrolled, ProblemUnknown
from contests.models import Activity, ContestSubmission, Participant, SubmissionKind, options_of
from contests.problems.outdated import outdated_among
from contests.scoreboard.outside_time import outside_time
from contests.scoreboard.stored import rules_of
from contests.scoreboard.worth import as_shown, problems_of
from contests.standings.compute import POINTS
from contests.standings.late import Lateness
from contests.standings.points import ACCEPTED, Problem
from contests.submissions import submit
from contests.submissions.feedback import feedback_on
from contests.submissions.simplified import SIMPLIFIED
from contests.submissions.sources import store_sources
from contests.visibility.access import EVERYTHING, Phase, Role, access_to, clock_start, feedback_for
from contests.visibility.hidden_twins import secret_lanes_of
from contests.visibility.lookups import PAGE, activity_of, is_open, one_of, page_before, queued_job, submissions_in
from contests.visibility.operator_sight import OperatorSight
from contests.visibility.secrecy import OwnSubmissions, Secrecy, keep_only_states
from judging.api.base import PeopleViewSet, account, actor, note_commit
from judging.api.idempotency import KEY, key_of
from judging.api.permissions import READ_REPORT
from judging.capacity import Prospect
from judging.errors import MalformedRequest, NotFound, StorageUnavailable
from judging.models import present_version
from judging.notify import Poll
from judging.queue import Receipt

VIEW = "judging.view_submission"
WAIT = OpenApiParameter("waitSeconds", float, description="Answer when it is judged, or after this long at most.")
BEFORE = OpenApiParameter("before", UUID, description="The last submission of the page before.")


SENDING = extend_schema(
    request={"multipart/form-data": ProgramSerializer},
    responses={200: SubmissionDocument, 201: SubmissionDocument, 422: None, 429: None},
    parameters=[KEY],
)


class NewSubmissionViewSet(PeopleViewSet):
    serializer_class = ProgramSerializer
    creating_actions = ()  # The queue keeps the keys.

    @SENDING
    def create(self, request: Request, slug: str, problem: str) -> Response:
        """Send a program in. A repeat of the key answers what the first one made, with 200. After the end it is kept as late."""
        arrived = submit.arrival(request.META)
        participant = submit.participant_of(account(request).pk, slug)
        receipt = _send(request, participant, problem, arrived=arrived)
        own = OwnSubmissions.of(participant)
        [sent] = _for_team(own, [own.one(receipt.submission)])
        return _answer(receipt, _told(sent, evidence=False), slug=slug)


class TeamsSubmissionViewSet(ForTeamViewSet):
    serializer_class = ProgramSerializer
    creating_actions = ()  # The queue keeps the keys.

    @SENDING
    def create(self, request: Request, slug: str, team: UUID, problem: str) -> Response:
        """Send a program in for a team, under the rules and limits of the team's own submissions."""
        arrived = submit.arrival(request.META)
        receipt = _send(request, self.team, problem, arrived=arrived, needs_language=True)
        [sent] = _for_operator(request, [one_of(submissions_in(self.contest), receipt.submission)])
        return _answer(receipt, _told(sent, evidence=True), slug=slug)


def _send(request: Request, team: Participant, problem: str, *, arrived: datetime, needs_language: bool = False) -> Receipt:
    """Without `needs_language`, a program in an unknown language is taken, and then fails."""
    assignment = submit.assignment_of(team.activity, problem, at=arrived, team=team.id)
    if assignment.lane_id in secret_lanes_of(team.activity, team.id, at=arrived):
        raise ProblemUnknown
    key = key_of(request)
    # Before the body is read: what is refused stores nothing.
    submit.admit(team, assignment, key=key, at=arrived)
    context = {"assignment": assignment, "needs_language": needs_language}
    form = ProgramSerializer(data={"parts": form_of(request)}, context=context)
    form.is_valid(raise_exception=True)
    props = form.validated_data["props"]
    submit.admit_language(team, assignment, props=props, key=key)
    stored = store_sources(form.validated_data["sources"], team=team.id)
    receipt = submit.submit(team, assignment, files=stored, props=props, key=key, at=arrived, by=actor(request))
    note_commit(request, location=_address(receipt, slug=team.activity.slug))
    return receipt


def _address(receipt: Receipt, *, slug: str) -> str:
    return reverse("submission-detail", kwargs={"slug": slug, "submission": receipt.submission})


def _answer(receipt: Receipt, document: Any, *, slug: str) -> Response:
    return Response(
        document,
        status=HTTPStatus.OK if receipt.existing else HTTPStatus.CREATED,
        headers={"Location": _address(receipt, slug=slug)},
    )


class SubmissionViewSet(PeopleViewSet):
    """Programs that were sent in to be judged."""

    lookup_url_kwarg = "submission"
    lookup_value_converter = "uuid"

    @extend_schema(operation_id="activities_submissions_list", responses=SubmissionList, parameters=[BEFORE])
    def list(self, request: Request, slug: str) -> Response:
        """Mine in this activity, newest first; for operators everybody's."""
        evidence = _operates(request, slug)
        if evidence:
            activity = activity_of(slug)
            rows = _for_operator(request, page_before(submissions_in(activity), _before(request), among=activity.submissions.all()))
        else:
            team = submit.participant_of(account(request).pk, slug)
            own = OwnSubmissions.of(team)
            activity, rows = team.activity, _for_team(own, own.page(_before(request)))
        page = {"submissions": rows, "before": rows[-1].id if len(rows) == PAGE else None}
        return Response(SubmissionList(page, context=_context(activity, rows, evidence=evidence, reader=request.user)).data)

    @extend_schema(responses=SubmissionDocument, parameters=[WAIT])
    def retrieve(self, request: Request, slug: str, submission: UUID) -> Response:
        """One of mine; for operators anybody's. Foreign, unknown and deleted are one answer."""
        evidence = _operates(request, slug)
        wait = asked_wait(request)
        if evidence:
            activity = activity_of(slug)
            [found] = _for_operator(request, [one_of(submissions_in(activity), submission)])
            may_read = all(is_operator(request, permission) for permission in READ_REPORT)
            secrecy = Secrecy(activity, activity.timetable(), EVERYTHING, Role.JURY) if may_read else None
        else:
            own = _own(request, slug)
            [found] = _for_team(own, [own.one(submission)])
            secrecy = own.secrecy
        if wait is not None and is_open(found):
            poll = Poll.of(request.META)
            poll.awaiting, poll.wait_seconds = submission, wait
        return Response(_told(found, evidence=evidence, secrecy=secrecy, reader=request.user))


def _for_operator(request: Request, rows: list[ContestSubmission]) -> list[ContestSubmission]:
    """Take from these rows what the operator's pages leave out too."""
    jobs = [job for sent in rows for job in sent.attempts]
    OperatorSight(only_of(request)).redact_deliveries(delivery for job in jobs for delivery in job.leases.all())
    return rows


def _for_team(own: OwnSubmissions, rows: list[ContestSubmission]) -> list[ContestSubmission]:
    """Take the result from those that a moved start or end leaves outside. The pages call them not counted."""
    times, contest = own.secrecy.timetable, own.secrecy.contest
    doubtful = []
    for sent in rows:
        if sent.verdict and sent.kind == SubmissionKind.COUNTING:
            window = times.counting_window(times.part(sent.part_id), str(own.team.id))
            if window.phase(sent.created_at) is not Phase.OPEN:
                doubtful.append(sent)
    if doubtful:
        start = clock_start(contest)
        rules = rules_of(contest, start, timetable=times)
        for sent in doubtful:
            if outside_time(sent, rules, start):
                keep_only_states(sent, sent.attempts)
    return rows


def _told(sent: ContestSubmission, *, evidence: bool, secrecy: Secrecy | None = None, reader: object = None) -> Any:
    """Return the document of one submission, with its place in the queue while an attempt waits that the reader may see.

    With the reader's `secrecy`, it has the feedback too.
    """
    queued = queued_job(sent)
    context = _context(sent.contest, [sent], evidence=evidence, reader=reader)
    context["waiting"] = Prospect(queued).in_line() if queued else None
    if secrecy:
        problem = _scored_problem(sent, context["problems"])
        try:
            context["feedback"] = feedback_on(sent, secrecy, problem, version=lambda: present_version(sent.assignment))
        except StorageUnavailable:
            # The verdict does not depend on the storage of files.
            context["lacks_feedback"] = True
    return SubmissionDocument(sent, context=context).data


def _scored_problem(sent: ContestSubmission, known: Mapping[UUID, Problem]) -> Problem | None:
    """Return what the submission's problem is worth; None where points do not decide."""
    if sent.contest.scoring not in POINTS:
        return None
    return known.get(sent.lane_id) or problems_of({sent.assignment})[sent.lane_id]


def _context(activity: Activity, rows: list[ContestSubmission], *, evidence: bool, reader: object) -> dict[str, Any]:
    """Return which members the reader's documents have, and what the problems are worth where points decide."""
    allowed = feedback_for(options_of(activity).feedback, Role.JURY if evidence else Role.TEAM)
    has_points, times = activity.scoring in POINTS, activity.timetable()
    scored = {sent.assignment for sent in rows if sent.score is not None or sent.verdict == ACCEPTED}
    problems = problems_of(scored) if has_points and scored else {}
    if evidence:
        problems = as_shown(problems, activity, EVERYTHING)
    elif not all(problem.has_facts for problem in problems.values()):
        problems = as_shown(problems, activity, access_to(activity, Role.TEAM, at=database_now()), rows[0].team_id)
    return {
        "evidence": evidence,
        "reader": reader,
        "simpler_verdicts": SIMPLIFIED if not evidence and options_of(activity).simplified_verdicts else {},
        "scores": allowed.subtasks or has_points,
        "problems": problems,
        "lateness": _lateness_of(activity, rows) if times.takes_late_work else {},
        "overrulings": overrulings(activity, rows) if evidence else {},
        "outdated": outdated_among(rows) if evidence else set(),
    }


def _lateness_of(activity: Activity, rows: list[ContestSubmission]) -> dict[UUID, Lateness | None]:
    start = clock_start(activity)
    rules = rules_of(activity, start)
    return {sent.id: sent.lateness(rules, start) for sent in rows}


def _operates(request: Request, slug: str) -> bool:
    """Return whether the account may see everybody's in this activity, and so be told that there is none."""
    if not is_operator(request, VIEW):
        return False
    only = only_of(request)
    return only is None or Activity.objects.filter(only.on_contest(), slug=slug).exists()


def _own(request: Request, slug: str) -> OwnSubmissions:
    try:
        return OwnSubmissions.of(submit.participant_of(account(request).pk, slug))
    except NotEnrolled:
        raise NotFound from None


def _before(request: Request) -> UUID | None:
    text = request.query_params.get("before")
    try:
        return UUID(text) if text else None
    except ValueError:
        raise MalformedRequest(errors={"before": ["a submission's id"]}) from None
