"""Contests: their times, teams and results, and under Advanced the pools that judge them."""

from datetime import datetime
from typing import Any

from django.conf import settings
from django.contrib import admin, messages
from django.core.exceptions import PermissionDenied
from django.db.models import QuerySet
from django.http import HttpRequest, HttpResponse
from django.urls import reverse
from django.utils.html import format_html
from django.utils.safestring import SafeString
from unfold.enums import ActionVariant

from config.shared.admin import html
from config.shared.admin.action_views import ActionResult
from config.shared.admin.decorators import column, dialog_action
from config.shared.admin.filters import SeenSelectFilter
from config.shared.admin.forms import NoteForm
from config.shared.admin.options import BaseAdmin
from config.shared.database import Clock, database_now
from config.shared.signing import actor
from contests.accounts.admission import ADMIT
from contests.admin.contest.interruptions import AddInterruptionForm, EndInterruptionForm, RemoveInterruptionForm
from contests.admin.contest.language_versions import VersionsForm
from contests.admin.contest.new_contest import new_contest
from contests.admin.contest.plain_forms import TIMES, ActivityForm
from contests.admin.contest.rounds import PartForm, RoundInline, save_part
from contests.admin.contest.times import AddMinutesForm, ChangeTimesForm, CountLateForm, EndNowForm, RevealForm, StartNowForm
from contests.admin.contest.twins import AllowTwinsForm
from contests.admin.contest.weeks import WeekForm
from contests.admin.runners.pool_fields import PoolFieldsMixin, RetagContestForm, ability, following
from contests.admin.runners.reservation import GiveRunnersBackForm, ReserveRunnersForm, has_room
from contests.admin.shared.consequences import revealed_in_words
from contests.admin.shared.time_change import COUNT_PERMISSION, SavedChange
from contests.admin.teams.admitting import AdmitForm
from contests.admin.teams.computers import MOVE
from contests.admin.teams.erasing import DeleteContestForm, EraseForm, warning_of_locked_files
from contests.admin.teams.team_sheet import NewPasswordsForm, renew_all
from contests.models import Activity
from contests.models.contest_api import postponed
from contests.models.options import is_class
from contests.pools import reservation, routing
from contests.pools.priority import prioritise_contest
from contests.schedule import prepare, store
from contests.site import confinement
from contests.standings.compute import MINUTE
from contests.submissions.erase import reset_rehearsal
from contests.visibility.access import clock_start, has_ended, has_started, is_frozen
from contests.visibility.hidden_twins import ALLOW
from judging.admin.priorities import ContestPriorityForm
from judging.models import Lane
from judging.text import many
from runners.models import pools_of

ADVANCED_ACTIONS = {"retag", "prioritise", "reserve", "give_back", "reset"}
"""The actions that a contest's own pages do not offer, so that its form under Advanced does."""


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
    if has_ended(saved.plan.after, at=saved.plan.now):
        return ", and the contest stays over"
    if old is None or new is None or old == new:
        return ""
    return f", and the contest ends {'later' if new > old else 'sooner'}"


@admin.register(Activity)
class ActivityAdmin(PoolFieldsMixin, BaseAdmin):
    """All contests and courses."""

    form = ActivityForm
    list_display: Any = ["name", "state", "opens", "closes"]
    list_display_links = None
    list_filter: Any = [("organization", SeenSelectFilter)]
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
    inlines = [RoundInline]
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
        "make_public",
        "admit",
        "free_computers",
        "allow_twins",
        "change_versions",
        "retag",
        "prioritise",
        "reserve",
        "give_back",
        "reset",
        "remove",
    ]

    def get_actions_detail(self, request: HttpRequest, object_id: Any) -> list[Any]:
        names = [name for name in self.actions_detail if name in ADVANCED_ACTIONS]
        return self.get_object_actions(request, self.get_object(request, str(object_id)), names)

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

    def save_model(self, request: HttpRequest, obj: Any, form: Any, change: Any) -> None:
        """Write the times by their plan, and of the rest what was edited."""
        if form.plan:
            store.write_plan(obj, form.plan)
            messages.info(request, SavedChange(form.plan).message("The times were changed."))
        obj.save(update_fields=[name for name in form.changed_data if name not in TIMES])

    def save_formset(self, request: HttpRequest, form: Any, formset: Any, change: Any) -> None:
        """Rounds, each by what was edited of it."""
        formset.save(commit=False)
        for row, names in formset.changed_objects:
            row.save(update_fields=names)
        for row in formset.new_objects:
            row.save()

    @dialog_action(
        description="Retag",
        permissions=["contests.retag_activity"],
        help_text="Runners of these pools judge the $contest, from now on. $Parts with pools of their own keep them.",
        form_submit_text="Retag this $contest",
        form_class=RetagContestForm,
        icon="sell",
        site_wide=True,
    )
    def retag(self, request: HttpRequest, contest: Activity, form: RetagContestForm) -> str:
        kept = routing.retag_activity(contest.id, pools=form.cleaned_data["tags"])
        return f"{contest.title} is judged in {', '.join(pools_of(kept))} now."

    @dialog_action(
        description="Change versions",
        permissions=["contests.change_activity"],
        help_text="The $contest has one version of each language. Only runners with that version judge its submissions.",
        form_class=VersionsForm,
    )
    def change_versions(self, request: HttpRequest, contest: Activity, form: VersionsForm) -> str:
        return form.save()

    @dialog_action(
        description="Change priority",
        permissions=["contests.retag_activity"],
        help_text="Runners take all waiting jobs of a higher priority first. The new priority applies at once to the $contest's waiting "
        "jobs.",
        form_submit_text="Change it",
        form_class=ContestPriorityForm,
        site_wide=True,
        is_available=lambda contest: not contest.original,
        atomic=False,
    )
    def prioritise(self, request: HttpRequest, contest: Activity, form: ContestPriorityForm) -> str:
        priority = form.cleaned_data["priority"]
        prioritise_contest(contest, priority, by=actor(request), reason=form.cleaned_data["reason"])
        return f"{contest.title} has the priority {priority.name.lower()} now."

    @dialog_action(
        description="Reserve runners",
        permissions=["contests.reserve_room"],
        help_text="These runners judge this $contest and nothing else, from their next job on, until they are given back.",
        form_submit_text="Reserve them",
        form_class=ReserveRunnersForm,
        site_wide=True,
        icon="meeting_room",
        is_available=lambda contest: not has_room(contest),
    )
    def reserve(self, request: HttpRequest, contest: Activity, form: ReserveRunnersForm) -> str:
        form.reserve()
        count = len(form.cleaned_data["runners"])
        return f"{count} runner{' judges' if count == 1 else 's judge'} only {contest.title} now, as {form.cleaned_data['pool']}."

    @dialog_action(
        description="Give runners back",
        permissions=["contests.reserve_room"],
        help_text="The runners and the $contest get back the pools they had. Waiting jobs move to those pools at once.",
        form_submit_text="Give them back",
        form_class=GiveRunnersBackForm,
        site_wide=True,
        icon="no_meeting_room",
        is_available=has_room,
    )
    def give_back(self, request: HttpRequest, contest: Activity, form: GiveRunnersBackForm) -> str:
        pool = reservation.give_back(contest.id)
        return f"The runners of {pool} are back in their pools."

    @dialog_action(
        description="Add a $part",
        permissions=["contests.add_round"],
        help_text="A day or a week with its own problems and deadline. All $parts add up to one ranking.",
        form_submit_text="Add it",
        form_class=PartForm,
    )
    def add_part(self, request: HttpRequest, contest: Activity, form: PartForm) -> str:
        return save_part(form)

    @dialog_action(
        description="Add a week",
        permissions=["contests.add_round"],
        help_text="A week has its own problems and deadline. $Teams see its problems from its start on.",
        form_submit_text="Add it",
        form_class=WeekForm,
        is_available=is_class,
    )
    def add_week(self, request: HttpRequest, contest: Activity, form: WeekForm) -> str:
        return save_part(form)

    @dialog_action(
        description="Change times",
        permissions=["contests.change_activity"],
        help_text="Everybody sees the new times at once. The minute of each submission is counted from the start that you save.",
        form_class=ChangeTimesForm,
    )
    def change_times(self, request: HttpRequest, contest: Activity, form: ChangeTimesForm) -> str:
        saved = form.save()
        changed = saved.plan.after
        until = format_html("to {}", html.minute(changed.closes_at)) if changed.closes_at else "on, without an end"
        return saved.message(format_html("{} runs from {} {}.", changed.title, html.minute(clock_start(changed)), until))

    @dialog_action(
        description="Start now",
        permissions=["contests.change_activity"],
        help_text="The $contest starts at once.",
        form_submit_text="Start now",
        form_class=StartNowForm,
        is_available=lambda row: not has_started(row, at=database_now()),
    )
    def start_now(self, request: HttpRequest, contest: Activity, form: StartNowForm) -> SafeString:
        return _until(form.save(), "has started")

    @dialog_action(
        description="Add minutes",
        permissions=["contests.change_activity"],
        help_text="The $contest ends later, and so does each $part that is not over. A freeze that has not begun moves with the end.",
        form_submit_text="Add them",
        form_class=AddMinutesForm,
        is_available=lambda row: _is_running(row) and row.closes_at is not None,
    )
    def extend(self, request: HttpRequest, contest: Activity, form: AddMinutesForm) -> SafeString:
        return _until(form.save(), "goes on")

    @dialog_action(
        description="End now",
        permissions=["contests.change_activity"],
        help_text="What $teams send from now on does not count. Any extra time that was already given runs from now.",
        form_submit_text="End now",
        form_class=EndNowForm,
        variant=ActionVariant.DANGER,
        is_available=_is_running,
    )
    def end_now(self, request: HttpRequest, contest: Activity, form: EndNowForm) -> str:
        saved = form.save()
        return saved.message(f"{contest.title} has ended.")

    @dialog_action(
        description="Add an interruption",
        permissions=["contests.change_activity"],
        help_text="For a power cut, say. The $contest's clock stops between these two times. "
        "A submission made during the interruption counts as made when the clock stopped.",
        form_submit_text="Take this time out",
        form_class=AddInterruptionForm,
        is_available=lambda row: has_started(row, at=database_now()),
    )
    def interrupt(self, request: HttpRequest, contest: Activity, form: AddInterruptionForm) -> str:
        saved = form.save()
        minutes = (form.cleaned_data["ends_at"] - form.cleaned_data["starts_at"]) // MINUTE
        verb = "does" if minutes == 1 else "do"
        return saved.message(f"{many(minutes, 'minute')} {verb} not count{_end_moved(saved)}.")

    @dialog_action(
        description="Change when the clock goes on",
        permissions=["contests.change_activity"],
        help_text="Use this if the interruption ends earlier or later than you expected.",
        form_class=EndInterruptionForm,
        is_available=lambda row: row.interruption_at(database_now()) is not None,
    )
    def go_on(self, request: HttpRequest, contest: Activity, form: EndInterruptionForm) -> SafeString:
        saved = form.save()
        return saved.message(format_html("The clock goes on at {}{}.", html.minute(form.cleaned_data["ends_at"]), _end_moved(saved)))

    @dialog_action(
        description="Take an interruption back",
        permissions=["contests.change_activity"],
        help_text="Its time counts again, and places change at once.",
        form_submit_text="Take it back",
        form_class=RemoveInterruptionForm,
        is_available=lambda row: row.interruptions.exists(),
    )
    def take_back(self, request: HttpRequest, contest: Activity, form: RemoveInterruptionForm) -> str:
        saved = form.save()
        return saved.message(f"Its time counts again{_end_moved(saved)}.")

    @dialog_action(
        description="Count late submissions",
        permissions=[COUNT_PERMISSION],
        help_text="A deadline was extended after $teams had sent these. Each counts at the time it was sent, even if no tries were left.",
        form_submit_text="Count them",
        form_class=CountLateForm,
        is_available=store.has_late_submissions,
    )
    def count_late(self, request: HttpRequest, contest: Activity, form: CountLateForm) -> str:
        counted = form.save().counted
        return f"{many(counted, 'late submission')} {'counts' if counted == 1 else 'count'} now."

    @dialog_action(
        description="New passwords for all $teams",
        permissions=["contests.reset_team_password"],
        help_text="Each $team gets a new password, which you print. Passwords that were printed before no longer work, and $teams that are "
        "logged in have to log in again.",
        form_submit_text="Make new passwords",
        form_class=NewPasswordsForm,
        variant=ActionVariant.DANGER,
        atomic=False,
    )
    def print_passwords(self, request: HttpRequest, contest: Activity, form: NewPasswordsForm) -> ActionResult:
        return renew_all(request, contest, form.teams)

    @dialog_action(
        description="Reveal the scoreboard",
        permissions=["contests.change_activity"],
        help_text="The scoreboard shows the results of the freeze at once. This cannot be undone.",
        form_submit_text="Reveal it",
        form_class=RevealForm,
        is_available=lambda row: is_frozen(row, at=database_now()),
    )
    def reveal(self, request: HttpRequest, contest: Activity, form: RevealForm) -> str:
        form.save()
        return revealed_in_words(contest, at=database_now())

    @dialog_action(
        description="Let them in",
        permissions=[ADMIT],
        help_text="These accounts have joined by themselves, and a $part has personal windows or limited tries. "
        "With a second account, a $team could read the problems early, or try more often.",
        form_submit_text="Let them in",
        form_class=AdmitForm,
    )
    def admit(self, request: HttpRequest, contest: Activity, form: AdmitForm) -> str:
        return form.save()

    @dialog_action(
        description="Free all computers",
        permissions=[MOVE],
        help_text="Each $team confirms a computer again, such as after a move to another room. The networks still hold.",
        form_submit_text="Free them",
        form_class=NoteForm,
    )
    def free_computers(self, request: HttpRequest, contest: Activity, form: NoteForm) -> str:
        confinement.free_computers(contest)
        return "All computers are free."

    @dialog_action(
        description="Allow it",
        permissions=[ALLOW],
        help_text="$Teams can then read these secret problems in the contest that is named. This cannot be undone.",
        form_submit_text="Allow it",
        form_class=AllowTwinsForm,
    )
    def allow_twins(self, request: HttpRequest, contest: Activity, form: AllowTwinsForm) -> str:
        return form.save()

    @dialog_action(
        description="Make it public",
        permissions=["contests.change_activity"],
        help_text="Anyone can read its problems without logging in. Unless the scoreboard is hidden, they also see it with "
        "all names. You can undo this under Settings.",
        form_submit_text="Make it public",
        form_class=NoteForm,
    )
    def make_public(self, request: HttpRequest, contest: Activity, form: NoteForm) -> SafeString:
        Activity.objects.filter(id=contest.id).update(public=True)
        address = request.build_absolute_uri(settings.PUBLIC_URL + reverse("contest", args=[contest.slug]))
        return format_html('It is public. Share <a href="{0}">{0}</a>', address)

    @dialog_action(
        description="Delete the $contest",
        permissions=["contests.add_activity"],
        help_text="Use this for a $contest that was made by mistake. "
        "It is deleted together with its lists of $teams and problems. The accounts and the "
        "problem library stay. A $contest with submissions cannot be deleted.",
        form_submit_text="Delete it",
        form_class=DeleteContestForm,
        variant=ActionVariant.DANGER,
        redirect_to="changelist",
    )
    def remove(self, request: HttpRequest, contest: Activity, form: DeleteContestForm) -> str:
        prepare.remove(contest.id)
        return f"{contest.title} was deleted."

    @dialog_action(
        description="Delete all submissions",
        permissions=["judging.delete_submission"],
        help_text="All submissions are deleted for ever, including any that are arriving right now. $Teams and problems stay. "
        "This cannot be undone.",
        form_submit_text="Delete them all",
        form_class=EraseForm,
        icon="restart_alt",
        variant=ActionVariant.DANGER,
        is_available=lambda row: row.demo,
        atomic=False,
    )
    def reset(self, request: HttpRequest, contest: Activity, form: EraseForm) -> str:
        with warning_of_locked_files(request):
            withdrawn = reset_rehearsal(contest.id, by=actor(request), reason=form.cleaned_data["reason"])
        return f"{many(withdrawn, 'submission')} of {contest.title} {'was' if withdrawn == 1 else 'were'} deleted."
