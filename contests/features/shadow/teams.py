"""Give our contest the primary's teams."""

from collections.abc import Mapping
from itertools import chain, count

from django.contrib.auth.models import User
from django.db.models import Q
from django.utils.text import slugify

from contests.accounts import logins, ownership
from contests.features.shadow.errors import Unusable
from contests.features.shadow.events import number_of
from contests.features.shadow.mirror import objects_of, singleton_of
from contests.importing import participant_import
from contests.importing.documents import Record, is_set, text_of
from contests.importing.teams.icpc import Registration
from contests.importing.teams.lines import Line
from contests.models import Participant, Shadow, ShadowObject, TeamProfile
from judging.text import REORDERING
from judging.transactions import one_transaction

CONTROL_CHARACTERS = dict.fromkeys({*range(0x20), *range(0x7F, 0xA0), *map(ord, REORDERING)} - set(b"\t\r\n"))
"""For `str.translate`. Tabs and line breaks stay, because they divide the table."""


def _ranked_apart(groups: Mapping[str, Record]) -> set[str]:
    """Return the groups that DOMjudge keeps off its main scoreboard: all but those with the lowest `sortorder`."""
    visible = {key: number_of(group, "sortorder") for key, group in groups.items() if not is_set(group, "hidden")}
    orders = {key: order for key, order in visible.items() if order is not None}
    return {key for key, order in orders.items() if order > min(orders.values())}


class TeamFollower:
    """Follows teams with the groups and organizations of one moment."""

    def __init__(self, shadow: Shadow) -> None:
        self.shadow = shadow
        self.organizations = objects_of(shadow, "organizations")
        self.registration = Registration(main_group=text_of(singleton_of(shadow, "contest"), "main_scoreboard_group_id"))
        groups = objects_of(shadow, "groups")
        self.registration.kinds["groups"] = list(groups.values())
        self.ranked_apart = _ranked_apart(groups)
        self.ours = Participant.objects.filter(activity=shadow.activity_id)

    def follow(self, row: ShadowObject) -> None:
        """Add or update a team. One that the primary hides or deletes becomes a guest. Raises a Refusal."""
        with one_transaction():
            if row.data is None or self.registration.leaves_out(row.data):
                self.ours.filter(Q(id=row.team_id) | Q(profile__external_id=row.external_id)).update(ranked=False)
                return
            line = self._line(row.data)
            team = self._find(row, line) or self._add(line)
            fields = {"name": line.name, "affiliation": line.affiliation, "groups": line.groups, "ranked": line.ranked}
            self.ours.filter(id=team.id).exclude(**fields).update(**fields)
            TeamProfile.objects.update_or_create(team=team, defaults={**line.profile, "external_id": row.external_id})
            participant_import.keep_group_ids(team.activity_id, [line])
            self.shadow.mirror.filter(id=row.id).update(team=team)

    def _line(self, team: Record) -> Line:
        """Read a team as the import does. Nobody here can correct a name, so control characters are taken out."""
        self.registration.kinds |= {"teams": [team], "organizations": [self.organizations.get(text_of(team, "organization_id"), {})]}
        line = participant_import.read(self.registration.table().translate(CONTROL_CHARACTERS))[0]
        if line.faults:
            raise Unusable(f"{'; '.join(line.faults)}.")
        if isinstance(group_ids := team.get("group_ids"), list) and self.ranked_apart.intersection(map(str, group_ids)):
            line.ranked = False
        return line

    def _find(self, row: ShadowObject, line: Line) -> Participant | None:
        """Return the team with this id, else one of this name that has no id of the primary."""
        ids = self.shadow.mirror.filter(type="teams").values("external_id")
        named = self.ours.filter(name=line.name).exclude(profile__external_id__in=ids).order_by("number")
        return self.ours.filter(profile__external_id=row.external_id).first() or named.first()

    def _add(self, line: Line) -> Participant:
        """Its account has no password until the jury prints one."""
        contest = self.shadow.activity
        wanted = slugify(f"{contest.slug[:20]}-{line.number_of_team or line.name[:20]}")
        candidates = chain([wanted], (f"{wanted}-{number}" for number in count(2)))
        logins.lock()
        user = User.objects.create_user(next(login for login in candidates if not logins.is_taken(login)))
        ownership.set_owner([user], contest.organization_id)
        number = None if self.ours.filter(number=line.number_of_team).exists() else line.number_of_team
        return Participant.objects.create(activity=contest, user=user, name=line.name, number=number, seat=line.seat)
