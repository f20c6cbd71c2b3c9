"""List contests, and join one."""

from http import HTTPStatus
from typing import Any
from uuid import UUID

from drf_spectacular.utils import extend_schema
from rest_framework.request import Request
from rest_framework.response import Response

from contests import visibility
from contests.accounts.login_addresses import note_login
from contests.api.base import PeopleView, account, is_operator, only_of, operator
from contests.api.requests import Tags
from contests.api.responses import ActivityList, ActivityWithRounds, EnrolmentDocument
from contests.pools import routing
from contests.schedule.parts import start_window
from contests.submissions.submit import participant_of

VIEW = "contests.view_activity"


class Activities(PeopleView):
    """Contests and courses."""

    @extend_schema(operation_id="activities_list", responses=ActivityList)
    def browse(self, request: Request) -> Response:
        """Those I take part in or may join; for operators all."""
        found = visibility.visible_to(account(request), everything=is_operator(request, VIEW), only=only_of(request))
        return Response(ActivityList({"activities": found}, context=_enrolled(request)).data)

    @extend_schema(responses=ActivityWithRounds)
    def retrieve(self, request: Request, slug: str) -> Response:
        """One with its rounds; with the problems of the rounds that have begun, for those who take part."""
        seen = visibility.look_into(account(request), slug, everything=is_operator(request, VIEW), only=only_of(request))
        own = {"shown": seen.shown, "timetable": seen.timetable, "team": seen.team}
        return Response(ActivityWithRounds(seen.activity, context=_enrolled(request) | own).data)

    @extend_schema(request=None, responses=ActivityWithRounds)
    def start(self, request: Request, slug: str, number: int) -> Response:
        """Start my window in the round at this position; saying it again changes nothing."""
        start_window(participant_of(account(request).pk, slug), position=number)
        return self.retrieve(request, slug)

    @extend_schema(request=None, responses={200: EnrolmentDocument, 201: EnrolmentDocument})
    def enrol(self, request: Request, slug: str) -> Response:
        """Take part; saying it again changes nothing."""
        participant, created = visibility.enrol(account(request), slug, everything=is_operator(request, VIEW), only=only_of(request))
        if created:
            note_login(request._request, account(request), contest=participant.activity)
        status = HTTPStatus.CREATED if created else HTTPStatus.OK
        return Response(EnrolmentDocument(participant).data, status=status)

    @extend_schema(request=Tags, responses=Tags)
    def retag(self, request: Request, slug: str) -> Response:
        """Say which pools judge it, where a round has none of its own; work that waits already is redirected."""
        operator(request, "contests.retag_activity")
        tags: Any = Tags.read(request)["tags"]
        activity = visibility.activity_of(slug)
        return Response({"tags": routing.retag_activity(activity.id, pools=tags)})


def _enrolled(request: Request) -> dict[str, set[UUID]]:
    return {"enrolled": visibility.enrolled_in(account(request))}
