"""The ids by which other contest systems know teams, problems, groups and affiliations: imported ones, or else derived ones."""

import hashlib
import re
from collections.abc import Iterable, Sequence
from uuid import UUID

from django.db import models
from django.utils.text import slugify

from contests.models.contests import Activity, Assignment
from contests.models.teams import Participant

VALID_ID = re.compile(r"[A-Za-z0-9_]([A-Za-z0-9_.-]{0,34}[A-Za-z0-9_-])?")
SHORT_ID = 21
"""The length that leaves room for an award's prefix."""
MAIN_GROUP_ID = "ranked-teams"
"""The id of the computed group of all teams that are not guests."""


class AssignmentProfile(models.Model):
    """A problem's id in the system that it was imported from."""

    assignment = models.OneToOneField(Assignment, on_delete=models.CASCADE, primary_key=True, related_name="profile")
    external_id = models.TextField()

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return self.external_id


class GroupProfile(models.Model):
    """The imported data of a group or an affiliation. Teams refer to both by `name`."""

    class Kind(models.TextChoices):
        GROUP = "group"
        AFFILIATION = "affiliation"

    activity = models.ForeignKey(Activity, on_delete=models.CASCADE, related_name="group_profiles", db_index=False)
    kind = models.CharField(max_length=16, choices=Kind.choices)
    name = models.CharField(max_length=200)
    external_id = models.CharField(max_length=200, blank=True)
    short_name = models.CharField(max_length=200, blank=True)

    class Meta:
        default_permissions = ()
        constraints = [models.UniqueConstraint(name="group_profile_once", fields=["activity", "kind", "name"])]

    def __str__(self) -> str:
        return self.name


def team_ids(contest: Activity) -> dict[UUID, str]:
    """Return the id to serve for each participant."""
    rows = Participant.objects.filter(activity=contest).order_by("joined_at", "id").values_list("id", "profile__external_id")
    return _distinct([(team, imported, str(team)) for team, imported in rows])


def problem_ids(contest: Activity) -> dict[UUID, str]:
    """Return the id to serve for each assignment."""
    rows = Assignment.objects.filter(round__activity=contest).order_by("id").values_list("id", "profile__external_id", "problem__slug")
    return _distinct([(task, imported, slug[:SHORT_ID]) for task, imported, slug in rows])


def keep_problem_id(task: Assignment, external_id: str) -> None:
    """Store a problem's imported id, if it came with one."""
    if external_id:
        AssignmentProfile.objects.update_or_create(assignment=task, defaults={"external_id": external_id})


def group_ids(contest: Activity) -> dict[str, str]:
    """Return the id to serve for the name of each group that has a team."""
    rows = Participant.objects.filter(activity=contest).values_list("groups", flat=True)
    return _by_name(contest, GroupProfile.Kind.GROUP, (name for groups in rows for name in groups))


def organization_ids(contest: Activity) -> dict[str, str]:
    """Return the id to serve for each affiliation that has a team."""
    names = Participant.objects.filter(activity=contest).exclude(affiliation="").values_list("affiliation", flat=True)
    return _by_name(contest, GroupProfile.Kind.AFFILIATION, names)


def short_names(contest: Activity) -> dict[str, str]:
    """Return the short name of each affiliation that was imported with one."""
    return dict(contest.group_profiles.exclude(short_name="").values_list("name", "short_name"))


def _by_name(contest: Activity, kind: str, names: Iterable[str]) -> dict[str, str]:
    imported = dict(contest.group_profiles.filter(kind=kind).values_list("name", "external_id"))
    return _distinct([(name, imported.get(name), f"{slugify(name)[:14]}-{_digest(name)[:6]}") for name in sorted(set(names))])


def _distinct[Key](rows: Sequence[tuple[Key, str | None, str]]) -> dict[Key, str]:
    """Give each key the first that is valid and free of its imported id, its derived id and its digest."""
    found: dict[Key, str] = {}
    taken = {MAIN_GROUP_ID}
    for key, wanted in [*((key, imported) for key, imported, _ in rows), *((key, derived) for key, _, derived in rows)]:
        if wanted and key not in found and wanted not in taken and VALID_ID.fullmatch(wanted):
            found[key] = wanted
            taken.add(wanted)
    return {key: found.get(key) or _digest(str(key)) for key, _, _ in rows}


def _digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()[:16]
