"""Clarifications: teams ask the jury, the jury answers one team or all, and makes announcements of its own."""

from collections.abc import Collection, Iterable
from typing import NamedTuple
from uuid import UUID

from django.db import connection
from django.db.models import Exists, Max, OuterRef, Q, QuerySet
from django.utils.translation import gettext as _

from config.shared.database import Clock, database_now
from config.shared.prepared import Parameter, prepared
from contests.errors import AlreadyAnswered, NothingSaid, TooManyQuestions
from contests.models import Activity, Assignment, Clarification, Participant
from contests.models.clarifications import Category
from contests.standings.timetable import Phase, Timetable
from contests.visibility.access import started_now
from judging.errors import NotFound, PayloadTooLarge
from judging.text import trimmed
from judging.transactions import one_transaction

MOST_CHARACTERS = 4000
MOST_OPEN = 10
"""One team can have this many questions without an answer."""
READY = (
    "Yes.",
    "No.",
    "Please read the statement again.",
    "No comment.",
    "No comment, read problem statement.",
    "This will be answered during the answers to questions session.",
)
"""Answers that the jury gives with one click."""


class Topic(NamedTuple):
    """A category as people choose it: one of the fixed ones, or a problem."""

    label: str
    about: Assignment | None = None
    category: str = Category.GENERAL

    @property
    def short_label(self) -> str:
        """Return the label without a problem's title, for readers who may not know that yet."""
        return self.about.slug if self.about else self.label


def topics(tasks: Iterable[Assignment]) -> dict[str, Topic]:
    """Return the choices by their values in a form. No problem's letter has a dot."""
    general, *others = [(f".{one}", Topic(str(one.label), category=one)) for one in Category]
    return dict([general, *((task.slug, Topic(f"{task.slug} {task.problem.title}", task)) for task in tasks), *others])


def for_all(times: Timetable, team: UUID | None, secret_lanes: Collection[UUID] = ()) -> Q:
    """Return the condition for the answers to all that a team may read; without a team, that spectators may read.

    Those about a problem wait until the reader sees the problem. A general one can give a problem away too, so those since
    the start of a period wait until the reader starts its window, unless the jury chose otherwise.
    """
    found = Q(to_all=True, answered_at__isnull=False) & (Q(about=None) | started_now("activity__") & started_now("about__round__"))
    if secret_lanes:
        found &= ~Q(about__lane__in=sorted(secret_lanes))
    if cancelled := [part.id for part in times.parts if part.is_cancelled]:
        found &= ~Q(about__round__in=cancelled)
    windowed = [part for part in times.parts if part.length and not part.is_cancelled]
    now = database_now() if windowed else None
    for part in windowed:
        if now and times.is_sealed(part, str(team), at=now):
            since = Q(answered_at__gte=part.period.start) if part.period.start else Q()
            found &= ~Q(about__round=part.id) & ~(Q(about=None, before_start=False) & since)
    return found


def teams_yet_to_start(contest: Activity, *, group: str = "") -> int:
    """Return how many teams, of all or of a group, have not started a window. They read a general answer to all only later."""
    times, now = contest.timetable(of_all=True), database_now()
    begun = [part for part in times.parts if part.length and not part.is_cancelled and part.period.phase(now) is not Phase.COMING]
    sealed = [part for part in begun if times.is_sealed(part, None, at=now)]
    teams = teams_in(contest, group).values_list("id", flat=True) if sealed else ()
    return sum(any(times.started_at(part, str(team)) is None for part in sealed) for team in teams)


def teams_in(contest: Activity, group: str) -> QuerySet[Participant]:
    """Return the teams of a group. Without one, all."""
    return contest.participants.filter(groups__contains=[group] if group else [])


def seen_by(team: Participant, times: Timetable | None = None, secret_lanes: Collection[UUID] = ()) -> QuerySet[Clarification]:
    """Return what a team may read, the latest first: its own questions and the answers to all. `unread` marks the new ones."""
    shared = for_all(times or team.activity.timetable(team.id), team.id, secret_lanes)
    return _seen(team.activity_id, team.id, shared)


def latest_for(
    team: Participant,
    times: Timetable,
    *,
    count: int,
    about: UUID | None = None,
    secret_lanes: Collection[UUID] = (),
) -> list[Clarification]:
    """Return the first few of `seen_by`, or of those about one problem."""
    shared = for_all(times, team.id, secret_lanes)
    return _latest(team.activity_id, team.id, about, shared=shared, count=count, has_topic=about is not None)


def unread_by(team: Participant, times: Timetable, secret_lanes: Collection[UUID] = ()) -> list[Clarification]:
    """Return those of `seen_by` that are new."""
    return _unread(team.activity_id, team.id, shared=for_all(times, team.id, secret_lanes))


@prepared
def _latest(contest: Parameter, team: Parameter, about: Parameter, *, shared: Q, count: int, has_topic: bool) -> QuerySet[Clarification]:
    found = _seen(contest, team, shared)
    return (found.filter(about=about) if has_topic else found)[:count]


@prepared
def _unread(contest: Parameter, team: Parameter, *, shared: Q) -> QuerySet[Clarification]:
    return _seen(contest, team, shared).filter(unread=True)  # type: ignore[misc]


def _seen(contest: UUID | Parameter, team: UUID | Parameter, shared: Q) -> QuerySet[Clarification]:
    read = Clarification.read_by.through.objects.filter(clarification=OuterRef("pk"), participant=team)
    found = Clarification.objects.filter(Q(team=team) | shared, activity=contest)
    is_unread = Q(~Exists(read), answered_at__isnull=False)
    return found.select_related("about").annotate(unread=is_unread).order_by("-asked_at")


def ask(team: Participant, question: str, *, about: Assignment | None, category: str = Category.GENERAL) -> Clarification:
    """Keep a team's question. Raises NothingSaid, TooManyQuestions."""
    text = _said(question)
    with one_transaction():
        Participant.objects.select_for_update(no_key=True).get(id=team.id)
        if Clarification.objects.filter(team=team, answered_at=None).count() >= MOST_OPEN:
            raise TooManyQuestions(_("Your earlier questions have no answer yet. Ask again when they have."))
        more = {"about": about, "category": category, "number": _next_number(team.activity_id)}
        return Clarification.objects.create(activity_id=team.activity_id, team=team, question=text, asked_at=Clock(), **more)


def _next_number(activity: UUID) -> int:
    """The lock lasts until the commit, so numbers and times have the same order."""
    with connection.cursor() as cursor:
        cursor.execute("SELECT pg_advisory_xact_lock(hashtextextended(%s, 0))", [f"questions {activity}"])
    return int(Clarification.objects.filter(activity=activity).aggregate(last=Max("number", default=0))["last"]) + 1


def change_topic(clarification: UUID, topic: Topic) -> None:
    """Move a clarification to another category or problem. A message to several teams moves for all of them."""
    with one_transaction():
        moved = Q(id=clarification)
        messages = Clarification.objects.filter(question="", team__isnull=False)
        if one := messages.filter(id=clarification).first():
            moved = Q(id__in=messages.filter(activity=one.activity_id, asked_at=one.asked_at))
        Clarification.objects.filter(moved).update(about=topic.about, category=topic.category)


def answer(clarification: UUID, text: str, *, by: str, to_all: bool, before_start: bool = False) -> None:
    """Answer a question once. Raises NothingSaid, NotFound, and AlreadyAnswered when another jury member was first."""
    said = _said(text)
    with one_transaction():
        row = Clarification.objects.select_for_update().filter(id=clarification).first()
        if row is None:
            raise NotFound
        if row.answered_at is not None:
            raise AlreadyAnswered
        readers = {"to_all": to_all, "before_start": to_all and before_start}
        Clarification.objects.filter(id=clarification).update(answer=said, answered_at=Clock(), answered_by=by, **readers)


def announce(activity: Activity, text: str, *, by: str, about: Assignment | None = None, before_start: bool = False) -> Clarification:
    """Make an announcement to every team. With `before_start`, it does not wait for a team to start its window. Raises NothingSaid."""
    said = _said(text)
    with one_transaction():
        more = {"answered_at": Clock(), "answered_by": by, "to_all": True, "before_start": before_start}
        return Clarification.objects.create(activity=activity, about=about, answer=said, asked_at=Clock(), **more)


def message(teams: Iterable[Participant], text: str, *, by: str, about: Assignment | None = None, group: str = "") -> list[Clarification]:
    """Tell each of these teams something that it has not asked. The rows have one time, which joins them.

    `group` is the name by which the jury chose the teams. Raises NothingSaid.
    """
    said = _said(text)
    with one_transaction():
        now = database_now()
        more = {"about": about, "answer": said, "asked_at": now, "answered_at": now, "answered_by": by}
        rows = [Clarification(activity_id=team.activity_id, team=team, to_group=group, **more) for team in teams]
        return Clarification.objects.bulk_create(rows)


def mark_read(team: Participant, clarification: UUID) -> None:
    """Remember that a team has read an answer."""
    row = seen_by(team).filter(id=clarification).first()
    if row is not None:
        row.read_by.add(team)


def _said(text: str) -> str:
    kept = trimmed(text)
    if len(kept) > MOST_CHARACTERS:
        raise PayloadTooLarge(_("The text is too long. The limit is %(most)d characters.") % {"most": MOST_CHARACTERS})
    if not kept:
        raise NothingSaid(_("The text is empty."))
    return kept
