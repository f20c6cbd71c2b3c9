"""Contests: their times, teams and results, and under Advanced the pools that judge them."""

from datetime import datetime
from typing import Any

from django.contrib import admin, messages
from django.core.exceptions import PermissionDenied
from django.db.models import QuerySet
from django.http import HttpRequest, HttpResponse
from django.utils.html import format_html
from django.utils.safestring import SafeString
from unfold.enums import ActionVariant

from config.shared.admin import html
from config.shared.admin.actions import Done, Said, act, actor
from config.shared.admin.base import column
from config.shared.admin.filters import SeenSelectFilter
from config.shared.database import Clock, database_now
from contests.access import clock_start, has_ended, has_started, is_frozen, who_sees_the_scoreboard
from contests.admin.contest.interruptions import GoingOn, Interrupting, TakingBack
from contests.admin.contest.new_contest import new_contest
from contests.admin.contest.plain_forms import TIMES, ActivityForm
from contests.admin.contest.rounds import PartForm, RoundsOf, save_part
from contests.admin.contest.times import ByMinutes, CountingLate, Ending, Revealing, Starting, Times
from contests.admin.contest.weeks import WeekForm
from contests.admin.runners.pool_fields import Routed, Settled, ability, following
from contests.admin.runners.reservation import GivingBack, Room, has_no_room, has_room
from contests.admin.shared.time_change import COUNT_PERMISSION, SavedChange
from contests.admin.teams.erasing import Erasing, Removing
from contests.admin.teams.team_sheet import Renewing, renew_all
from contests.models import Activity
from contests.models.contest_api import postponed
from contests.models.options import is_class
from contests.pools import reservation, routing
from contests.schedule import prepare, store
from contests.site.wording import worded
from contests.standings.compute import MINUTE
from contests.submissions.erase import reset_rehearsal
from judging.models import Lane
from judging.text import many
from runners.models import pools_of


def _state(row: Activity, *, at: datetime) -> tuple[str, str]:
    """Return a contest's state with its colour."""
    if not has_started(row, at=at):
        return "being prepared", "off"
    if has_ended(row, at=at):
        return "ended", "off"
    return ("scoreboard frozen", "info") if is_frozen(row, at=at) else ("running", "good")


def _is_running(row: Activity) -> bool:
    now = database_now()
    return has_started(row, at=now) and not has_ended(row, at=now)


def _until(saved: SavedChange, what: str) -> SafeString:
    """Return a message about a contest with its new end, if it has one."""
    contest = saved.plan.after
    until = format_html(", until {}", html.minute(contest.closes_at)) if contest.closes_at else ""
    return saved.message(format_html("{} {}{}.", contest.title, what, until))


def _end_moved(saved: SavedChange) -> str:
    """Return the end of a sentence about an interruption: which way the contest's end has moved, if it has."""
    old, new = saved.plan.before.closes_at, saved.plan.after.closes_at
    if old is None or new is None or old == new:
        return ""
    return f", and the contest ends {'later' if new > old else 'sooner'}"


@admin.register(Activity)
class ActivityPages(Settled):
    """All contests and courses."""

    form = ActivityForm
    list_display: Any = ["name", "state", "opens", "closes"]
    list_display_links = None
    list_filter: Any = [("organization", SeenSelectFilter)]
    list_filter_submit = True
    search_fields = ("title", "slug")
    contest_path = "pk"
    fields: Any = [
        ("title", "slug"),
        "organization",
        "opens_at",
        "closes_at",
        ("pools", "runners"),
        ("priority", "grain"),
        "demo",
    ]
    settled = ("slug", "organization", "pools", "priority", "grain")
    inlines = [RoundsOf]
    when_empty = "A new contest needs a name and a start. Its problems and teams come next."
    actions_detail = [
        "change_times",
        "start_now",
        "extend",
        "end_now",
        "interrupt",
        "go_on",
        "take_back",
        "count_late",
        "add_part",
        "add_week",
        "print_passwords",
        "reveal",
        "retag",
        "reserve",
        "give_back",
        "reset",
        "remove",
    ]

    def advanced(self) -> set[str]:
        """Return the acts that the contest's own pages do not offer."""
        return {"retag", "reserve", "give_back", "reset"}

    def get_actions_detail(self, request: HttpRequest, object_id: Any) -> list[Any]:
        return [action for action in super().get_actions_detail(request, object_id) if action.method.__name__ in self.advanced()]

    def add_view(self, request: HttpRequest, form_url: str = "", extra_context: dict[str, Any] | None = None) -> HttpResponse:
        """Ask for the name and the times alone; the contest's own page then leads on."""
        if not self.has_add_permission(request):
            raise PermissionDenied
        return new_contest(request, organization=self.organization(request))

    def get_queryset(self, request: HttpRequest) -> QuerySet[Activity]:
        """Return the contests with the database's time, which says what runs."""
        return super().get_queryset(request).annotate(now=Clock(), is_postponed=postponed())

    def is_settled(self, obj: Any) -> bool:
        """Return whether queues were made from this contest."""
        return Lane.objects.filter(assignment__round__activity=obj).exists()

    name = column("Contest", "contest/name_cell", ordering="title")
    opens = column("Start", lambda row: "postponed" if row.is_postponed else html.moment(row.opens_at))
    closes = column("End", lambda row: html.NOTHING if row.is_postponed else html.moment(row.closes_at))
    state = column("State", lambda row: html.badge(*_state(row, at=row.now)))
    runners = column("Judged by", lambda row: ability(following(row)) if row.pk else html.NOTHING)

    def get_fields(self, request: HttpRequest, obj: Any = None) -> Any:
        """Add the hidden mark of what was confirmed, which an account that can only read would see as a row."""
        fields = super().get_fields(request, obj)
        return [*fields, "seen"] if self.has_change_permission(request, obj) else fields

    def save_model(self, request: HttpRequest, obj: Any, form: Any, change: Any) -> None:
        """Write the times by their plan, and of the rest what was edited."""
        if form.plan:
            store.write_plan(obj, form.plan)
            messages.info(request, SavedChange(form.plan).message("The times were changed."))
        obj.save(update_fields=[name for name in form.changed_data if name not in {*TIMES, "seen"}])

    def save_formset(self, request: HttpRequest, form: Any, formset: Any, change: Any) -> None:
        """Rounds, each by what was edited of it."""
        formset.save(commit=False)
        for row, names in formset.changed_objects:
            row.save(update_fields=names)
        for row in formset.new_objects:
            row.save()

    @act(
        "Retag",
        permission="contests.retag_activity",
        text="Runners of these pools judge the $contest, from now on. $Parts with pools of their own keep them.",
        submit="Retag this $contest",
        form=Routed,
        icon="sell",
        shared=True,
    )
    def retag(self, request: HttpRequest, row: Activity, said: Said) -> str:
        kept = routing.retag_activity(row.id, pools=said["tags"])
        return f"{row.title} is judged in {', '.join(pools_of(kept))} now."

    @act(
        "Reserve runners",
        permission="contests.reserve_room",
        text="These runners judge this $contest and nothing else, from their next job on, until they are given back.",
        submit="Reserve them",
        form=Room,
        shared=True,
        icon="meeting_room",
        fits=has_no_room,
    )
    def reserve(self, request: HttpRequest, row: Activity, said: Said) -> str:
        reservation.reserve(row.id, runners=said["runners"], pool=said["pool"])
        count = len(said["runners"])
        return f"{count} runner{' judges' if count == 1 else 's judge'} only {row.title} now, as {said['pool']}."

    @act(
        "Give runners back",
        permission="contests.reserve_room",
        text="The runners and the $contest get back the pools they had. Waiting jobs follow at once.",
        submit="Give them back",
        form=GivingBack,
        shared=True,
        icon="no_meeting_room",
        fits=has_room,
    )
    def give_back(self, request: HttpRequest, row: Activity, said: Said) -> str:
        pool = reservation.give_back(row.id)
        return f"The runners of {pool} are back in their pools."

    @act(
        "Add a $part",
        permission="contests.add_round",
        text="A day or a week with its own problems and deadline. All $parts add up to one ranking.",
        submit="Add it",
        form=PartForm,
        icon="add",
    )
    def add_part(self, request: HttpRequest, row: Activity, said: Said) -> str:
        return save_part(said)

    @act(
        "Add a week",
        permission="contests.add_round",
        text="A week has its own problems and deadline. $Teams see its problems from its start on.",
        submit="Add it",
        form=WeekForm,
        icon="add",
        fits=is_class,
    )
    def add_week(self, request: HttpRequest, row: Activity, said: Said) -> str:
        return save_part(said)

    @act(
        "Change times",
        permission="contests.change_activity",
        text="Everybody sees the new times at once. The minute of each submission is counted from the start that you save.",
        submit="Save",
        form=Times,
        icon="schedule",
    )
    def change_times(self, request: HttpRequest, row: Activity, said: Said) -> str:
        saved: SavedChange = said["save"]()
        changed = saved.plan.after
        until = format_html("to {}", html.minute(changed.closes_at)) if changed.closes_at else "on, without an end"
        return saved.message(format_html("{} runs from {} {}.", changed.title, html.minute(clock_start(changed)), until))

    @act(
        "Start now",
        permission="contests.change_activity",
        text="The $contest starts at once.",
        submit="Start now",
        form=Starting,
        icon="play_arrow",
        fits=lambda row: not has_started(row, at=database_now()),
    )
    def start_now(self, request: HttpRequest, row: Activity, said: Said) -> SafeString:
        return _until(said["save"](), "has started")

    @act(
        "Add minutes",
        permission="contests.change_activity",
        text="The $contest ends later, and so does each $part that is not over. A freeze that has not begun moves with the end.",
        submit="Add them",
        form=ByMinutes,
        icon="more_time",
        fits=lambda row: _is_running(row) and row.closes_at is not None,
    )
    def extend(self, request: HttpRequest, row: Activity, said: Said) -> SafeString:
        return _until(said["save"](), "goes on")

    @act(
        "End now",
        permission="contests.change_activity",
        text="What $teams send from now on does not count. Extra time runs from now.",
        submit="End now",
        form=Ending,
        icon="stop",
        variant=ActionVariant.DANGER,
        fits=_is_running,
    )
    def end_now(self, request: HttpRequest, row: Activity, said: Said) -> str:
        saved: SavedChange = said["save"]()
        return saved.message(f"{row.title} has ended.")

    @act(
        "Add an interruption",
        permission="contests.change_activity",
        text="For a power cut, say. The $contest's clock stands still in between: what is sent then counts as sent when it stopped.",
        submit="Take this time out",
        form=Interrupting,
        icon="pause_circle",
        fits=lambda row: has_started(row, at=database_now()),
    )
    def interrupt(self, request: HttpRequest, row: Activity, said: Said) -> str:
        saved: SavedChange = said["save"]()
        minutes = (said["ends_at"] - said["starts_at"]) // MINUTE
        return saved.message(f"{many(minutes, 'minute')} do not count{_end_moved(saved)}.")

    @act(
        "Change when the clock goes on",
        permission="contests.change_activity",
        text="The power is back earlier than you thought, or later.",
        submit="Save",
        form=GoingOn,
        icon="resume",
        fits=lambda row: row.interruption_at(database_now()) is not None,
    )
    def go_on(self, request: HttpRequest, row: Activity, said: Said) -> SafeString:
        saved: SavedChange = said["save"]()
        return saved.message(format_html("The clock goes on at {}{}.", html.minute(said["ends_at"]), _end_moved(saved)))

    @act(
        "Take an interruption back",
        permission="contests.change_activity",
        text="Its time counts again, and places change at once.",
        submit="Take it back",
        form=TakingBack,
        icon="play_circle",
        fits=lambda row: row.interruptions.exists(),
    )
    def take_back(self, request: HttpRequest, row: Activity, said: Said) -> str:
        saved: SavedChange = said["save"]()
        return saved.message(f"Its time counts again{_end_moved(saved)}.")

    @act(
        "Count late submissions",
        permission=COUNT_PERMISSION,
        text="A deadline was extended after $teams had sent these. Each counts at the time it was sent, even beyond a limit of tries.",
        submit="Count them",
        form=CountingLate,
        icon="more_time",
        fits=store.has_late_submissions,
    )
    def count_late(self, request: HttpRequest, row: Activity, said: Said) -> str:
        counted = said["save"]().counted
        return f"{many(counted, 'late submission')} {'counts' if counted == 1 else 'count'} now."

    @act(
        "New passwords for all $teams",
        permission="contests.reset_team_password",
        text="Each $team gets a new password, which you print. Passwords that were printed before no longer work, and $teams that are "
        "logged in have to log in again.",
        submit="Make new passwords",
        form=Renewing,
        icon="print",
        variant=ActionVariant.DANGER,
        is_long=True,
    )
    def print_passwords(self, request: HttpRequest, row: Activity, said: Said) -> Done:
        return renew_all(request, row)

    @act(
        "Reveal the scoreboard",
        permission="contests.change_activity",
        text="The scoreboard shows the results of the freeze at once. This cannot be undone.",
        submit="Reveal it",
        form=Revealing,
        icon="visibility",
        fits=lambda row: is_frozen(row, at=database_now()),
    )
    def reveal(self, request: HttpRequest, row: Activity, said: Said) -> str:
        said["save"]()
        return worded(f"{who_sees_the_scoreboard(row, at=database_now())} the final scoreboard now.", row)

    @act(
        "Delete the $contest",
        permission="contests.add_activity",
        text="For a $contest that was made by mistake: it goes with its $teams' places and its list of problems. The accounts and the "
        "problem library stay. A $contest with submissions cannot be deleted.",
        submit="Delete it",
        form=Removing,
        icon="delete",
        variant=ActionVariant.DANGER,
        then="changelist",
    )
    def remove(self, request: HttpRequest, row: Activity, said: Said) -> str:
        prepare.remove(row.id)
        return f"{row.title} was deleted."

    @act(
        "Delete all submissions",
        permission="judging.delete_submission",
        text="Everything that was sent is deleted for ever, also what arrives at this moment. $Teams and problems stay. "
        "This cannot be undone.",
        submit="Delete them all",
        form=Erasing,
        icon="restart_alt",
        variant=ActionVariant.DANGER,
        fits=lambda row: row.demo,
        is_long=True,
    )
    def reset(self, request: HttpRequest, row: Activity, said: Said) -> str:
        withdrawn = reset_rehearsal(row.id, by=actor(request), reason=said["reason"])
        return f"{many(withdrawn, 'submission')} of {row.title} {'was' if withdrawn == 1 else 'were'} deleted."
