"""Take an erased team out of the texts that no foreign key leads to, such as the operators' history."""

import re
from collections.abc import Collection, Iterable
from functools import partial, reduce
from operator import or_
from typing import Any

from django.contrib.admin.models import LogEntry
from django.contrib.admin.utils import NestedObjects
from django.contrib.auth.models import User
from django.contrib.contenttypes.models import ContentType
from django.db import DEFAULT_DB_ALIAS
from django.db.models import Model, Q, QuerySet

from contests.models import Participant, TeamProfile
from contests.models.external_ids import GroupProfile
from judging.models import AlertPeriod, Audit, Job, Rejudging, Submission

ERASED_TEAM = "an erased team"
SHORTEST_NAME = 3
"""A shorter name tells nothing about a person, and may well be a problem's letter."""


def without_names(text: str, names: Collection[str], *, others: Collection[str] = ()) -> str:
    """Return a text in which these names, as whole words, are replaced. A longer name among `others` stays whole."""
    erased = {name.lower() for name in names if len(name) >= SHORTEST_NAME}
    if not erased:
        return text
    longer = {name.lower() for name in others if any(part in name.lower() for part in erased)}
    spared = longer - erased

    def replacement(found: re.Match[str]) -> str:
        return found[0] if found[0].lower() in spared else ERASED_TEAM

    # Lower case can change a name's letters, so the pattern has the names as they are written.
    wanted = [name for name in (*names, *others) if name.lower() in erased | spared]
    any_name = "|".join(map(re.escape, sorted(wanted, key=len, reverse=True)))
    return re.sub(rf"(?<!\w)(?:{any_name})(?!\w)", replacement, text, flags=re.IGNORECASE)


def names_of(teams: Collection[Participant]) -> set[str]:
    """Return the teams' logins and their names, earlier ones too."""
    earlier = history_of(Participant, [team.id for team in teams]).values_list("object_repr", flat=True)
    listed = TeamProfile.objects.filter(team__in=teams).exclude(listed_login="").values_list("listed_login", flat=True)
    return {*earlier, *listed, *(team.name for team in teams), *(team.user.get_username() for team in teams)}


def history_of(model: type[Model], keys: Iterable[Any]) -> QuerySet[LogEntry]:
    return LogEntry.objects.filter(content_type=ContentType.objects.get_for_model(model), object_id__in=[str(key) for key in keys])


def blank(history: QuerySet[LogEntry]) -> None:
    """Keep of these entries only which operator acted, and when."""
    history.update(object_repr=ERASED_TEAM, change_message="Erased.")


def blank_history_of(rows: Collection[Participant] | Collection[User]) -> None:
    """Blank the history of these rows, and of every row that will be deleted with them."""
    going = NestedObjects(using=DEFAULT_DB_ALIAS)
    going.collect(list(rows))
    by_model: dict[Any, Any] = going.model_objs
    for model, found in by_model.items():
        if not model._meta.auto_created:
            blank(history_of(model, [row.pk for row in found]))


def remove_traces(teams: Collection[Participant]) -> None:
    """Call this in the transaction that deletes the teams, before it does."""
    names = names_of(teams)
    sent = Submission.objects.filter(author__in=[team.id for team in teams])
    rejudgings = Rejudging.objects.filter(items__submission__in=sent)
    around = {
        *(team.activity_id for team in teams),
        *sent.values_list("id", flat=True),
        *Job.objects.filter(submission__in=sent).values_list("id", flat=True),
        *rejudgings.values_list("id", flat=True),
    }
    staying = Participant.objects.filter(activity__in=[team.activity_id for team in teams])
    staying = staying.exclude(id__in=[team.id for team in teams])
    replace = partial(_replace, names=names, others=list(staying.values_list("name", flat=True)))

    # A namesake in another contest keeps its name.
    history = LogEntry.objects.filter(object_id__in=[str(key) for key in around])
    replace(history, ("object_repr", "change_message"))
    replace(rejudgings, ("chosen", "reason"))
    replace(Audit.objects.filter(diverged__gt=0), ("words",))
    # The other alerts name only runners, pools and problems, which can be a team's namesakes.
    of_contests = Q(concerns__overlap=[str(team.activity_id) for team in teams])
    replace(AlertPeriod.objects.filter(of_contests | Q(concerns=[])), ("headline", "cause"))
    blank_history_of(teams)
    _remove_affiliations(teams)


def _replace(rows: QuerySet[Any], columns: tuple[str, ...], *, names: Collection[str], others: Collection[str]) -> None:
    mentions = reduce(or_, (Q(**{f"{column}__icontains": name}) for column in columns for name in names))
    for row in rows.filter(mentions).distinct():
        for column in columns:
            length = row._meta.get_field(column).max_length
            text = without_names(getattr(row, column), names, others=others)
            setattr(row, column, text[:length])
        row.save(update_fields=columns)


def _remove_affiliations(teams: Collection[Participant]) -> None:
    """Delete what was imported about an affiliation that no other team of its contest has."""
    others = Participant.objects.exclude(id__in=[team.id for team in teams])
    imported = GroupProfile.objects.filter(kind=GroupProfile.Kind.AFFILIATION)
    for team in teams:
        if not others.filter(activity=team.activity_id, affiliation=team.affiliation).exists():
            imported.filter(activity=team.activity_id, name=team.affiliation).delete()
