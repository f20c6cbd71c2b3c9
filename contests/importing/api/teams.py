"""List a contest's teams, and add some as the dialog for a table does."""

from http import HTTPStatus
from typing import Any

from django.conf import settings
from django.db import transaction
from django.db.models import QuerySet
from django_filters import rest_framework as filters
from drf_spectacular.utils import extend_schema, extend_schema_serializer
from rest_framework import serializers
from rest_framework.mixins import ListModelMixin
from rest_framework.request import Request
from rest_framework.response import Response

from config.shared.confirmation import require_confirmed
from contests.api.base import ContestViewSet, only_of
from contests.importing import participant_import
from contests.importing.teams.lines import Line, lines_of
from contests.importing.teams.table import Row, Table
from contests.models import Participant
from contests.models.teams import profile_of
from judging.api.documents import Document
from judging.api.strict import ConfirmMember, Paged, StrictSerializer
from judging.errors import MalformedRequest
from judging.text import many
from judging.transactions import joint_transaction

MOST_TEAMS = 1000
MOST_GROUPS = 20
COLUMNS = ("name", "login", "password", "number", "affiliation", "seat")


class NewTeamSerializer(StrictSerializer):
    """A team needs a name or a login. A new account without a password gets a generated one."""

    name = serializers.CharField(required=False, max_length=200)
    login = serializers.CharField(required=False, max_length=150, help_text="It can name an account that exists.")
    password = serializers.CharField(required=False, max_length=200, trim_whitespace=False)
    number = serializers.IntegerField(required=False, min_value=1, max_value=99_999)
    affiliation = serializers.CharField(required=False, max_length=200)
    seat = serializers.CharField(required=False, max_length=64)
    groups = serializers.ListField(
        child=serializers.CharField(max_length=200, allow_blank=True),
        required=False,
        max_length=MOST_GROUPS,
    )


class NewTeamsSerializer(StrictSerializer):
    """They are added all or none."""

    teams = serializers.ListField(child=NewTeamSerializer(), min_length=1, max_length=MOST_TEAMS)
    personalCodes = serializers.BooleanField(
        default=False,
        help_text="These teams log in through the site's OpenID provider. Each new one gets a `code` in place of a password.",
    )
    confirm = ConfirmMember()

    def validate(self, attrs: dict[str, Any]) -> dict[str, Any]:
        if attrs["personalCodes"] and not settings.OPENID:
            raise serializers.ValidationError({"personalCodes": "This site has no OpenID provider."})
        return attrs


class TeamDocument(Document):
    """A team of a contest."""

    id = serializers.UUIDField()
    name = serializers.CharField()
    login = serializers.CharField(source="user.username")
    number = serializers.IntegerField()
    affiliation = serializers.CharField()
    seat = serializers.CharField()
    groups = serializers.ListField(child=serializers.CharField())
    password = serializers.SerializerMethodField()
    code = serializers.SerializerMethodField()
    listedLogin = serializers.SerializerMethodField()
    warning = serializers.SerializerMethodField()

    def get_password(self, team: Participant) -> str | None:
        """A generated one, only in the answer that adds the team."""
        return None if profile_of(team).awaits_code else self._generated(team)

    def get_code(self, team: Participant) -> str | None:
        """Its personal code, only in the answer that adds the team."""
        return self._generated(team) if profile_of(team).awaits_code else None

    def get_listedLogin(self, team: Participant) -> str | None:
        """The login that was sent for a team with a personal code. `login` is that of the account which has its place now."""
        return profile_of(team).listed_login or None

    def _generated(self, team: Participant) -> str | None:
        return self.context.get("generated", {}).get(team.user.username)

    def get_warning(self, team: Participant) -> str | None:
        """Present if the login turned out to be somebody's account already."""
        is_late = team.user.username in self.context.get("found_late", ())
        return participant_import.FOUND_LATE if is_late else None


@extend_schema_serializer(many=False)
class TeamsAdded(Document):
    """The teams in the order of the request. `added` counts those that were not there yet."""

    added = serializers.IntegerField()
    teams = TeamDocument(many=True)


class TeamFilter(filters.FilterSet):
    login = filters.CharFilter("user__username")
    listedLogin = filters.CharFilter("profile__listed_login")
    name = filters.CharFilter()


class TeamViewSet(Paged, ListModelMixin, ContestViewSet):
    """The teams of a contest, the newest first."""

    serializer_class = TeamDocument
    filterset_class = TeamFilter
    queryset = Participant.objects.none()

    @property
    def required_permission(self) -> str:  # type: ignore[override]
        return "contests.add_participant" if self.action == "create" else "contests.view_participant"

    def get_queryset(self) -> QuerySet[Participant]:
        return self.contest.participants.select_related("user", "profile")

    @extend_schema(request=NewTeamsSerializer, responses={200: TeamsAdded, 201: TeamsAdded})
    def create(self, request: Request, slug: str) -> Response:
        """Add teams. One whose login takes part already stays as it is."""
        contest, only = self.contest, only_of(request)
        validated_data = self.validated(request.data, NewTeamsSerializer)
        table = _as_table(validated_data["teams"])

        def lock_and_check(lines: list[Line]) -> None:
            participant_import.lock_teams(contest.id)
            participant_import.check(contest.id, lines, only=only, with_codes=validated_data["personalCodes"])
            faults = {f"teams.{line.number - 1}": line.faults for line in lines if line.faults}
            if faults:
                raise MalformedRequest(errors=faults)
            require_confirmed(_doubts(lines), validated_data.get("confirm"))

        lines = lines_of(table)
        if any(line.password for line in lines):
            # Hashing is slow, so refuse first. The rollback frees the locks, also under a key.
            with joint_transaction():
                lock_and_check(lines_of(table))
                transaction.set_rollback(True)
            participant_import.hash_passwords(lines)
        with joint_transaction():
            lock_and_check(lines)
            added, generated = participant_import.take_in(contest.id, lines, only=only)

        stored = self.get_queryset().filter(user__username__in=[line.login for line in lines])
        by_login = {team.user.username: team for team in stored}
        answer = {"added": added, "teams": [by_login[line.login] for line in lines]}
        context = {"generated": generated, "found_late": participant_import.found_late(lines)}
        if added:
            self.note(contest, f"{many(added, 'team')} joined {contest.title}.")
        return Response(TeamsAdded(answer, context=context).data, status=HTTPStatus.CREATED if added else HTTPStatus.OK)


def _as_table(teams: list[dict[str, Any]]) -> Table:
    rows = []
    for number, team in enumerate(teams, start=1):
        cells = [str(team.get(column, "")) for column in COLUMNS]
        rows.append(Row(number, [*cells, *team.get("groups", ())]))
    return Table(rows, [*COLUMNS, *["group"] * MOST_GROUPS])


def _doubts(lines: list[Line]) -> list[str]:
    """Return what the dialog marks before it saves."""
    doubts = []
    for line in lines:
        if line.joins or line.note == participant_import.REGISTERED:
            doubts.append(f"{line.name} {line.note}.")
        doubts += [f"{line.name}: {warning}." for warning in line.warnings]
    return doubts
