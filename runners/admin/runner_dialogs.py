"""The dialogs about runners with their warnings, and the text of a runner's history."""

from collections.abc import Iterable
from dataclasses import dataclass

from django import forms
from django.db import connection
from django.db.models import Q, QuerySet
from django.utils.html import format_html
from unfold.widgets import UnfoldAdminTextInputWidget, UnfoldBooleanSwitchWidget

from config.shared.admin import html
from config.shared.admin.actions import Dialog, Note
from config.shared.admin.confirmation import Sworn
from config.shared.contests import contests
from judging.files.images import IMAGE_TYPE
from judging.health import queries, waits
from judging.health.why_waiting import Need, Squad, stranded, strength, without
from judging.markup import pieces
from judging.models import Job, Lane
from judging.rules.states import JobState
from judging.text import many
from runners.admin.pool_choice import PoolChoice
from runners.models import ChannelKey, Runner, RunnerState, pools_of

MOST_NAMED = 8
RECENT = 200

# Bounded by the index on (runner, claimed_at): a machine that judged a million jobs is read no further back.
_RECORD = f"""
SELECT count(DISTINCT job_id), count(DISTINCT job_id) FILTER (WHERE failure <> ''),
       avg(extract(epoch FROM ended_at - claimed_at)) FILTER (WHERE ending = 'reported' AND failure = '')
FROM (SELECT d.job_id, d.failure, d.ending, d.ended_at, d.claimed_at FROM judging_delivery d
      WHERE d.runner_id = %s AND d.ended_at IS NOT NULL ORDER BY d.claimed_at DESC LIMIT {RECENT}) d
"""


@dataclass(frozen=True, slots=True)
class Record:
    """A runner's last deliveries that ended, by their jobs; `seconds` is the mean time to a report, None without one."""

    jobs: int
    failed: int
    seconds: float | None

    @property
    def failing(self) -> float:
        """The share of its jobs that it brought no verdict for, in percent. Whose fault that was judging/health/blame.py says."""
        return 100 * self.failed / self.jobs if self.jobs else 0.0


def record_of(runner: Runner) -> Record:
    with connection.cursor() as cursor:
        cursor.execute(_RECORD, [runner.id])
        return Record(*cursor.fetchone())


def held_by(runners: Iterable[Runner]) -> QuerySet[Job]:
    """Return the jobs that these runners hold, and those of the members of these fleets."""
    ids = [runner.id for runner in runners]
    return Job.objects.filter(Q(runner__in=ids) | Q(runner__fleet__in=ids), state=JobState.RUNNING)


def alone(runner: Runner, *, pools: Iterable[str] | None = None) -> Squad:
    """A runner or a fleet as a squad of its own, with the pools it has or would have."""
    serves = frozenset(pools_of(runner.pools if pools is None else pools))
    approved = int(runner.state == RunnerState.APPROVED and runner.paused_at is None)
    if runner.is_fleet or runner.fleet_id:
        rows = Runner.objects.filter(Q(id=runner.id) | Q(fleet=runner), state=RunnerState.APPROVED)
        approved = sum("approved" in queries.counted_as(row) for row in queries.with_contact(rows))
    return Squad(frozenset(runner.problem_types), runner.external, serves, approved=approved)


def newly_stranded(leaving: list[Squad], joining: list[Squad]) -> list[Need]:
    """Waiting work that some runner may take now, and none could after the change."""
    fleet = queries.squads()
    served = [kind.need for kind in waits.kinds() if strength(kind.need, fleet).approved]
    return stranded(served, [*without(fleet, leaving), *joining])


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
        fitting = sum(any(alone(runner).takes(kind.need) for runner in self.runners) for kind in waiting)
        if waiting:
            yield f"May take {_share(fitting, len(waiting))} now."


def _share(fitting: int, kinds: int) -> str:
    """Return how many of the kinds of waiting work these are, in words."""
    if fitting == kinds:
        return "all the work that waits"
    return f"{fitting} of the {kinds} kinds of work that wait" if fitting else "none of the work that waits"


def _left_without(runners: list[Runner]) -> Iterable[object]:
    """Warn of each kind of waiting work that no runner is left for."""
    for lost in newly_stranded([alone(runner) for runner in runners], []):
        yield format_html(
            '<span class="az-bad">No runner is left for waiting work:</span> {}',
            _contests_with(lost) or html.need(lost.problem_type, external=lost.external, names=lost.pools),
        )


def _contests_with(need: Need) -> str:
    """Return the names of the contests in which such work waits; empty if it belongs to none."""
    lanes = [heap.lane for heap in waits.heaps() if heap.wait.need == need]
    found = {contests().contest_of(lane) for lane in Lane.objects.filter(id__in=lanes)}
    return ", ".join(sorted(contest.title for contest in found - {None}))


class Pausing(Note, AboutRunners):
    """Show the jobs that they still finish, and the work that no other runner could judge."""

    def effects(self) -> Iterable[object]:
        held = held_by(self.runners).count()
        if held:
            yield f"{many(held, 'job')} being judged now, to be finished first."
        yield from _left_without(self.runners)


class Resuming(Note, AboutRunners):
    """Show why the runners were paused."""

    def effects(self) -> Iterable[object]:
        for runner in self.runners:
            if runner.paused_reason:
                yield format_html("{} was paused: {}", runner.name, runner.paused_reason)


class Revocation(Sworn, AboutRunners):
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
        yield from _left_without(self.runners)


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
        fitting = sum(any(alone(runner).takes(kind.need) for runner in self.runners) for kind in waiting)
        if waiting:
            yield f"With their present pools they can take {_share(fitting, len(waiting))}."

    def worn(self) -> list[str]:
        shared = set(self.all_worn()).intersection(*(runner.pools for runner in self.runners))
        return sorted(shared)

    def all_worn(self) -> list[str]:
        return sorted({tag for runner in self.runners for tag in runner.pools})

    def stranded(self, tags: list[str]) -> list[Need]:
        """By the fleet without these runners as they are and with them as they would be."""
        return newly_stranded([alone(runner) for runner in self.runners], [alone(runner, pools=tags) for runner in self.runners])
