"""Final results, for those who took part."""

from typing import Any

from django.db.models import QuerySet
from django.http import HttpResponse
from drf_spectacular.types import OpenApiTypes
from drf_spectacular.utils import extend_schema, extend_schema_serializer
from rest_framework import serializers
from rest_framework.request import Request
from rest_framework.response import Response

from config.shared.database import database_now
from contests import publishing
from contests.api.base import is_operator, only_of
from contests.models import Publication
from contests.visibility.hidden_twins import secret_lanes_of
from judging.api.base import PeopleViewSet, account
from judging.api.documents import Document
from judging.api.fields import Instant
from judging.errors import NotFound

VIEW = "contests.view_publication"


class PublicationDocument(Document):
    """Final results as they were published; `superseded` says why they no longer count."""

    number = serializers.IntegerField()
    at = Instant()
    sha256 = serializers.CharField()
    despite = serializers.SerializerMethodField()
    superseded = serializers.SerializerMethodField()

    def get_despite(self, row: Any) -> list[str] | None:
        """Say why these results are not final: `open`, the contest still took submissions; `unjudged`, verdicts were missing."""
        return row.despite or None

    def get_superseded(self, row: Any) -> str | None:
        """Nothing while it is what counts."""
        return publishing.superseded(row) or None


@extend_schema_serializer(many=False)
class PublicationList(Document):
    """Everything that was published of an activity."""

    publications = PublicationDocument(many=True)


class PublicationViewSet(PeopleViewSet):
    """The publications of an activity. One never changes, but a later one can supersede it."""

    lookup_url_kwarg = "number"
    lookup_value_converter = "int"

    @extend_schema(operation_id="activities_publications_list", responses=PublicationList)
    def list(self, request: Request, slug: str) -> Response:
        """Every publication, newest first; one that no longer is what counts says why."""
        rows = _readable(request, slug).select_related("activity").defer("document", "anchor")
        return Response(PublicationList({"publications": rows}).data)

    @extend_schema(responses=OpenApiTypes.OBJECT)
    def retrieve(self, request: Request, slug: str, number: int) -> HttpResponse:
        """One document, byte for byte what its SHA-256 is over."""
        row = _readable(request, slug).filter(number=number).first()
        if row is None or _names_a_secret(row, request):
            raise NotFound
        return HttpResponse(row.document, content_type="application/json", headers={"ETag": f'"{row.sha256}"'})


def _names_a_secret(row: Publication, request: Request) -> bool:
    """Return True if another contest keeps one of the problems secret from this team. The document has their titles."""
    team = row.activity.participants.filter(user=account(request)).first()
    return team is not None and bool(secret_lanes_of(row.activity, team.id, at=database_now()))


def _readable(request: Request, slug: str) -> QuerySet[Publication]:
    return publishing.published_in(account(request), slug, everything=is_operator(request, VIEW), only=only_of(request))
