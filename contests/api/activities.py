"""List contests; make, change, end, delete or join one."""

from functools import partial
from http import HTTPStatus
from typing import Any
from uuid import UUID

from django.conf import settings
from django.contrib.admin.models import DELETION
from drf_spectacular.utils import extend_schema
from rest_framework.decorators import action
from rest_framework.permissions import IsAuthenticated
from rest_framework.request import Request
from rest_framework.response import Response

from config.shared.confirmation import require_confirmed
from config.shared.limit import is_for_single_contests
from config.shared.signing import signed
from contests.accounts import joining
from contests.api.base import ContestViewSet, is_operator, only_of
from contests.api.changes import change_if_confirmed, change_times
from contests.api.new_contest import ActivityChangeSerializer, NewActivitySerializer, new_options, new_times
from contests.api.responses import ActivityList, ActivityWithRounds, EnrolmentDocument, ForecastDocument
from contests.changes.path import warn
from contests.models import Activity, Assignment
from contests.pools import routing
from contests.pools.forecast import Forecast
from contests.schedule import prepare
from contests.schedule.contest_changes import EndNow
from contests.schedule.store import start_window
from contests.site.confinement import enter
from contests.submissions.submit import participant_of
from contests.visibility import lookups
from judging.api.base import account, actor, note_commit
from judging.api.documents import TagsSerializer
from judging.api.permissions import IsOperatorOfSite
from judging.api.strict import ActSerializer
from judging.capacity import stranded_by
from judging.errors import NotAllowed, NotFound
from judging.queue.runners.locks import runners_lock
from judging.text import many
from runners.pool_names import new_pool_warnings
from runners.registration import clean_tags

VIEW, CHANGE, ADD = "contests.view_activity", "contests.change_activity", "contests.add_activity"


class ActivityViewSet(ContestViewSet):
    """Contests and courses."""

    permission_classes = [IsAuthenticated]
    lookup_url_kwarg = "slug"
    lookup_value_converter = "slug"

    def check_rights(self) -> None:
        if not is_operator(self.request, ADD) or is_for_single_contests(only_of(self.request)):
            raise NotAllowed

    def contests_in(self, answer: Any) -> list[UUID]:
        return [Activity.objects.get(slug=answer["slug"]).id]

    @extend_schema(operation_id="activities_list", responses=ActivityList)
    def list(self, request: Request) -> Response:
        """Those I take part in or may join; for operators all."""
        found = lookups.visible_to(account(request), everything=is_operator(request, VIEW), only=only_of(request))
        return Response(ActivityList({"activities": found}, context=_enrolled(request)).data)

    @extend_schema(request=NewActivitySerializer, responses={201: ActivityWithRounds})
    def create(self, request: Request) -> Response:
        """Make a contest. It needs an operator who is not limited to single contests."""
        self.check_rights()
        only = only_of(request)
        said = self.validated(request.data, NewActivitySerializer)
        with signed(actor(request)):
            made = prepare.create(organization=only.organization if only else None, **said)
        self.note(made, "Made.")
        seen = lookups.look_into(account(request), made.slug, everything=True, only=only)
        return Response(_document(request, seen), status=HTTPStatus.CREATED)

    @extend_schema(responses=ActivityWithRounds)
    def retrieve(self, request: Request, slug: str) -> Response:
        """One with its rounds; with the problems of the rounds that have begun, for those who take part."""
        seen = lookups.look_into(account(request), slug, everything=is_operator(request, VIEW), only=only_of(request))
        if seen.team and seen.activity.is_confined:
            # The team's time may have begun since the first check.
            enter(request._request, account(request), slug)
        return Response(_document(request, seen))

    @extend_schema(request=ActivityChangeSerializer, responses=ActivityWithRounds)
    def partial_update(self, request: Request, slug: str) -> Response:
        """Give it another title, other times or more time for slow languages, switch runs, or confine it to a room."""
        self.require(CHANGE)
        contest = self.contest
        asked = self.validated(request.data, ActivityChangeSerializer)
        describe = partial(new_times, asked=asked)
        change_times(
            request,
            contest,
            describe,
            confirm=asked.get("confirm", ""),
            factors=(asked["timeFactors"] or "") if "timeFactors" in asked else None,
            runs=asked.get("runs"),
            options=new_options(asked),
        )
        self.note(contest, f"Title, times or settings changed. {asked['reason']}")
        return self.retrieve(request, slug)

    @extend_schema(responses=ForecastDocument)
    @action(detail=True)
    def judging(self, request: Request, slug: str) -> Response:
        """How many workers it needs, and how many it has. Not for an operator of single contests."""
        self.require(VIEW)
        contest = self.contest
        if is_for_single_contests(only_of(request)):
            raise NotAllowed
        return Response(ForecastDocument(Forecast(contest)).data)

    @extend_schema(request=ActSerializer, responses=ActivityWithRounds)
    @action(detail=True, methods=["post"])
    def end(self, request: Request, slug: str) -> Response:
        """End it now. What teams send from now on does not count."""
        self.require(CHANGE)
        contest = self.contest
        asked = self.validated(request.data, ActSerializer)
        change_times(request, contest, lambda _: EndNow(), confirm=asked.get("confirm", ""))
        self.note(contest, f"{contest.title} has ended. {asked['reason']}")
        return self.retrieve(request, slug)

    @extend_schema(parameters=[ActSerializer], responses={204: None})
    def destroy(self, request: Request, slug: str) -> Response:
        """Delete one without submissions. Its teams' accounts and the library's problems stay."""
        self.require(ADD)
        contest = self.contest
        asked = self.validated(request.query_params, ActSerializer)

        def change() -> None:
            teams = contest.participants.count()
            problems = Assignment.objects.filter(round__activity=contest).count()
            prepare.remove(contest.id)
            if teams or problems:
                warn([f"{contest.title} goes with {many(teams, 'team')} and {many(problems, 'problem')}."])

        change_if_confirmed(request, contest, change, confirm=asked.get("confirm", ""))
        self.note(contest, f"{contest.title} was deleted. {asked['reason']}", DELETION)
        return Response(status=HTTPStatus.NO_CONTENT)

    @extend_schema(request=None, responses=ActivityWithRounds)
    @action(detail=True, methods=["post"], url_path="rounds/<int:number>/start")
    def start(self, request: Request, slug: str, number: int) -> Response:
        """Start my window in the round at this position; saying it again changes nothing."""
        start_window(participant_of(account(request).pk, slug), position=number)
        note_commit(request)
        return self.retrieve(request, slug)

    @extend_schema(request=None, responses={200: EnrolmentDocument, 201: EnrolmentDocument})
    @action(detail=True, methods=["post"])
    def enrolment(self, request: Request, slug: str) -> Response:
        """Take part; saying it again changes nothing."""
        return _enrol(request, slug)

    @extend_schema(request=None, responses={200: EnrolmentDocument, 201: EnrolmentDocument})
    @action(detail=True, methods=["post"])
    def enrollment(self, request: Request, slug: str) -> Response:
        """The same as `enrolment`."""
        return _enrol(request, slug)

    @action(
        detail=True,
        methods=["post"],
        serializer_class=TagsSerializer,
        permission_classes=[IsOperatorOfSite],
        required_permission="contests.retag_activity",
    )
    def tags(self, request: Request, slug: str) -> Response:
        """Say which pools judge it, where a round has none of its own; work that waits already is redirected.

        It asks first only with `confirm`.
        """
        said = self.validated(request.data)
        activity = lookups.activity_of(slug)

        def change() -> object:
            return routing.retag_activity(activity.id, pools=said["tags"])

        with runners_lock():
            if "confirm" in said:
                tags = clean_tags(said["tags"], limits=settings.LIMITS)
                require_confirmed([*new_pool_warnings(tags), *stranded_by(change)], said["confirm"])
            return Response({"tags": change()})


def _document(request: Request, seen: lookups.Seen) -> Any:
    own = {"shown": seen.shown, "timetable": seen.timetable, "team": seen.team}
    return ActivityWithRounds(seen.activity, context=_enrolled(request) | own).data


def _enrol(request: Request, slug: str) -> Response:
    visible = lookups.visible_to(account(request), everything=is_operator(request, VIEW), only=only_of(request))
    contest = visible.filter(slug=slug).first()
    if contest is None:
        raise NotFound
    participant, created = joining.enrol(account(request), contest)
    note_commit(request)
    status = HTTPStatus.CREATED if created else HTTPStatus.OK
    return Response(EnrolmentDocument(participant).data, status=status)


def _enrolled(request: Request) -> dict[str, set[UUID]]:
    return {"enrolled": lookups.enrolled_in(account(request))}
