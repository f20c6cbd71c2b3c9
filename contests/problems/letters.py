"""The letters and the order of a contest's problems."""

from collections.abc import Sequence
from uuid import UUID

from django.db.models import F, Value
from django.db.models.functions import Concat

from config.shared.database import database_now
from contests.errors import ContestHasBegun
from contests.models import Activity, Assignment, Round
from contests.visibility.access import has_started
from judging.errors import NotFound
from judging.models import Lane
from judging.senders import after_senders
from judging.transactions import one_transaction


def make_room(part: Round, letter: str) -> int:
    """Return the position for a new problem: a single letter comes before later ones, any other label last."""
    positions = dict(part.assignments.values_list("slug", "position"))
    later = [position for slug, position in positions.items() if len(slug) == len(letter) == 1 and slug > letter]
    if not later:
        return max(positions.values(), default=0) + 1
    part.assignments.filter(position__gte=min(later)).update(position=F("position") + 1)
    return min(later)


def letter_at(place: int) -> str:
    """Return the letter of a place: A to Z, then AA, AB, …"""
    return (letter_at(place // 26 - 1) if place >= 26 else "") + chr(ord("A") + place % 26)


def with_letter(contest: Activity, letter: str, *, but: UUID) -> Assignment | None:
    """Return the problem of the contest, in whichever part, that has this letter. `but` is left out."""
    found = Assignment.objects.filter(round__activity=contest, slug__iexact=letter).exclude(id=but)
    return found.select_related("problem").first()


def order(contest: Activity, tasks: Sequence[UUID]) -> None:
    """Put the problems in this order and give them the letters A, B, C, … in it. Raises ContestHasBegun, NotFound."""
    with one_transaction():
        Activity.objects.select_for_update(no_key=True).get(id=contest.id)
        _must_not_have_begun(contest)
        mine = Assignment.objects.filter(round__activity=contest)
        if set(tasks) != set(mine.values_list("id", flat=True)):
            raise NotFound
        # Letters are unique at every moment, so all of them make room first.
        mine.update(slug=Concat(Value("-"), F("slug")))
        for place, task in enumerate(tasks):
            mine.filter(id=task).update(slug=letter_at(place), position=place + 1)
        after_senders(Lane.objects.filter(assignment__in=mine), lambda: _must_not_have_begun(contest))


def _must_not_have_begun(contest: Activity) -> None:
    if has_started(contest, at=database_now()) and contest.submissions.exclude(team=None).exists():
        raise ContestHasBegun
