"""The dialogs about runners with their warnings, and the text of a runner's history."""

from collections.abc import Iterable

from django import forms
from django.db.models import Q, QuerySet
from django.utils.html import format_html
from unfold.widgets import UnfoldAdminTextInputWidget, UnfoldBooleanSwitchWidget

from config.shared.admin import html
from config.shared.admin.actions import Dialog, Note
from config.shared.admin.confirmation import Sworn
from judging import queue
from judging.files.images import IMAGE_TYPE
from judging.health import waits
from judging.health.why_waiting import Need, Squad
from judging.markup import pieces
from judging.models import Job
from judging.rules.states import JobState
from judging.text import many
from runners import registration
from runners.admin.asking_first import AsksAtOnce
from runners.admin.pool_choice import PoolChoice
from runners.models import ChannelKey, Runner

MOST_NAMED = 8


def held_by(runners: Iterable[Runner]) -> QuerySet[Job]:
    """Return the jobs that these runners hold, and those of the members of these fleets."""
    ids = [runner.id for runner in runners]
    return Job.objects.filter(Q(runner__in=ids) | Q(runner__fleet__in=ids), state=JobState.RUNNING)


def _takes_any(runners: Iterable[Runner], need: Need) -> bool:
    return any(Squad(frozenset(runner.problem_types), runner.external, runner.pools).takes(need) for runner in runners)


class AboutRunners(Dialog):
    """A dialog about one runner or several."""

    @property
    def runners(self) -> list[Runner]:
        """Those it is about."""
        return self.row if isinstance(self.row, list) else [self.row]

    @property
    def named(self) -> str:
        """Return the name of the one runner that it is about, for the heading."""
        return "" if isinstance(self.row, list) else self.row.name


class Approval(AboutRunners):
    """Ask if the operator compared the fingerprints."""

    compared = forms.BooleanField(
        label="I have compared the fingerprint with the one that the runner shows",
        widget=UnfoldBooleanSwitchWidget,
        error_messages={"required": "Compare the fingerprints first: anybody can register a key under any name."},
    )

    def effects(self) -> Iterable[object]:
        for runner in self.runners:
            yield html.part("runners/name_cell", row=runner, whole_key=True)
        waiting = waits.kinds()
        fitting = sum(_takes_any(self.runners, kind.need) for kind in waiting)
        if waiting:
            yield f"May take {_share(fitting, len(waiting))} now."


def _share(fitting: int, kinds: int) -> str:
    """Return how many of the kinds of waiting work these are, in words."""
    if fitting == kinds:
        return "all the work that waits"
    return f"{fitting} of the {kinds} kinds of work that wait" if fitting else "none of the work that waits"


class Pausing(AsksAtOnce, Note, AboutRunners):
    """Show the jobs that they still finish, and the work that no other runner could judge."""

    def effects(self) -> Iterable[object]:
        held = held_by(self.runners).count()
        if held:
            yield f"{many(held, 'job')} being judged now, to be finished first."

    def change(self) -> None:
        for runner in self.runners:
            queue.pause_runner(runner.id, reason="")


class Resuming(Note, AboutRunners):
    """Show why the runners were paused."""

    def effects(self) -> Iterable[object]:
        for runner in self.runners:
            if runner.paused_reason:
                yield format_html("{} was paused: {}", runner.name, runner.paused_reason)


class Revocation(AsksAtOnce, Sworn, AboutRunners):
    """Ask why the key is revoked. Show the jobs that go back, and the work that no other runner could judge."""

    def effects(self) -> Iterable[object]:
        held = held_by(self.runners).select_related("lane__problem", "submission")
        jobs = list(held.order_by("claimed_at")[: MOST_NAMED + 1])
        if self.row.is_fleet:
            yield "Its token and all its members are revoked too."
        elif self.row.fleet_id:
            yield "This keeps nobody out: whoever has the fleet's token can join with a new key. Replace the token, or revoke the fleet."
        if not jobs:
            yield "It holds no lease now."
        for job in jobs[:MOST_NAMED]:
            yield f"Goes back to the queue: {pieces.job_name(job)}"
        if len(jobs) > MOST_NAMED:
            yield "… and more."

    def change(self) -> None:
        members = self.row.members.values_list("id", flat=True)
        registration.revoke(self.row.id, *members, reason="")


class ChannelKeying(Note, AboutRunners):
    """Say what becomes of the channel key that the runner has."""

    def effects(self) -> Iterable[object]:
        if ChannelKey.objects.filter(runner=self.row).exists():
            yield "The key it has now no longer works: its connection is closed, and what it judges there goes back to the queue."


class ChannelNewcomer(PoolChoice, Note):
    """Ask for the name of a runner that only uses the channel, for its problem types and its pools."""

    name = forms.CharField(max_length=128, widget=UnfoldAdminTextInputWidget)
    problem_types = forms.CharField(
        initial=IMAGE_TYPE,
        widget=UnfoldAdminTextInputWidget,
        help_text="Separated by commas. A client that only runs container images can judge image@1 and nothing else.",
        max_length=1000,
    )
    field_order = ("name", "problem_types")

    def worn(self) -> list[str]:
        return []

    def clean_problem_types(self) -> list[str]:
        """At least one."""
        types = [word.strip() for word in str(self.cleaned_data["problem_types"]).split(",") if word.strip()]
        if not types:
            raise forms.ValidationError("A runner judges at least one type of problem.")
        return types


class Forgetting(Note, AboutRunners):
    """Confirm that a revoked key is forgotten."""


class Retagging(PoolChoice, Note, AboutRunners):
    """The pools of a runner or of several; with none at all it serves `default`."""

    def effects(self) -> Iterable[object]:
        """Yield how many runners, what they hold, and how much of what waits they may take now."""
        held = held_by(self.runners).count()
        yield f"{many(len(self.runners), 'runner')}; {many(held, 'job')} being judged now, to be finished first."
        waiting = waits.kinds()
        fitting = sum(_takes_any(self.runners, kind.need) for kind in waiting)
        if waiting:
            yield f"With their present pools they can take {_share(fitting, len(waiting))}."

    def worn(self) -> list[str]:
        shared = set(self.all_worn()).intersection(*(runner.pools for runner in self.runners))
        return sorted(shared)

    def all_worn(self) -> list[str]:
        return sorted({tag for runner in self.runners for tag in runner.pools})

    def retag(self, tags: list[str]) -> None:
        for runner in self.runners:
            # The act refuses a member of a fleet, and goes on with the others.
            if runner.fleet_id is None:
                queue.retag(runner.id, tags=tags)
