"""The forms of the actions on runners."""

from collections import Counter, defaultdict
from collections.abc import Iterable
from datetime import timedelta
from functools import cached_property
from typing import Any
from uuid import UUID

from django import forms
from django.db.models import Q, QuerySet
from django.utils.html import escape, format_html
from unfold.widgets import UnfoldAdminTextInputWidget, UnfoldBooleanSwitchWidget

from config.shared.admin import html
from config.shared.admin.confirmation import ConfirmPasswordMixin, ConfirmSummaryMixin
from config.shared.admin.forms import NoteForm, ReasonForm
from config.shared.confirmation import digest_of
from config.shared.contests import contests
from config.shared.signing import actor
from judging.capacity import earlier_namesakes, expected_work, share_of_waiting, versions_lacked_by
from judging.errors import FleetDecides, Refusal
from judging.files.images import IMAGE_TYPE
from judging.markup import pieces
from judging.models import Job
from judging.queue.runners.fallbacks import fallback_names
from judging.queue.runners.operations import (
    FLEET_IS_PAUSED,
    end_keys,
    pause_runners,
    retag_runners,
    tags_once_approved,
    take_back_revoked,
)
from judging.rules.states import JobState
from judging.text import listed, many
from runners.admin.pool_choice import PoolChoiceMixin, RetagMixin
from runners.admin.stranding import RunnersLockMixin, StrandingMixin
from runners.models import ChannelKey, Runner, RunnerState, pools_of

MOST_NAMED = 8
ANY_TIME = timedelta(days=3650)
"""The jury tries its solutions long before a contest, so every coming contest counts."""


def held_by(runners: Iterable[Runner]) -> QuerySet[Job]:
    """Return the jobs that these runners hold, and those of the members of these fleets."""
    ids = [runner.id for runner in runners]
    return Job.objects.filter(Q(runner__in=ids) | Q(runner__fleet__in=ids), state=JobState.RUNNING)


class RunnerNameMixin(RunnersLockMixin):
    @property
    def object_name(self) -> str:
        """Return the name of the one runner that it is about, for the heading."""
        return "" if isinstance(self.obj, list) else self.obj.name


class ApproveRunnerForm(ConfirmSummaryMixin, ConfirmPasswordMixin, RunnerNameMixin):
    """Ask if the operator compared the fingerprints. A key with an earlier runner's name can take that runner's place."""

    lists_objects = True
    compared = forms.BooleanField(
        label="I have compared the fingerprint with the one that the runner shows",
        widget=UnfoldBooleanSwitchWidget,
        error_messages={"required": "Compare the fingerprints first: anybody can register a key under any name."},
    )
    takes_pools = forms.BooleanField(required=False, widget=UnfoldBooleanSwitchWidget)
    revokes_old = forms.BooleanField(required=False, widget=UnfoldBooleanSwitchWidget, help_text="This cannot be undone.")

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.approvals: list[str] = []
        self.revoked: set[UUID] = set()
        earlier = list(self.predecessors.values())
        is_single = len(self.objects) == 1
        pools = {pool for runner in earlier for pool in runner.pools}
        label = f"Give it the old runner's pools: {listed(sorted(pools))}" if is_single else "Give each its old runner's pools"
        if reserved := sorted(pools & contests().reserved_pools()):
            label += f". That includes its place in the reservation of {listed(reserved)}."
        self.fields["takes_pools"].label = label
        self.fields["takes_pools"].help_text = escape(self.access_in(pools))
        live = [runner for runner in earlier if runner.state != RunnerState.REVOKED]
        self.fields["revokes_old"].label = "Revoke the old key" if len(live) == 1 else f"Revoke the {len(live)} old keys"
        offers = (("takes_pools", earlier, "runners.retag_runner"), ("revokes_old", live, "runners.revoke_runner"))
        for name, concerned, permission in offers:
            if not concerned or not self.request.user.has_perm(permission):
                del self.fields[name]
        if "revokes_old" not in self.fields:
            self.fields.pop("password", None)
        elif "password" in self.fields:
            self.fields["password"].required = bool(self.data.get("revokes_old"))
            self.fields["password"].help_text = "Needed only to revoke."
        self.order_fields(["compared", "takes_pools", "revokes_old"])

    @cached_property
    def predecessors(self) -> dict[UUID, Runner]:
        """Return the runner that each pending key may replace. If several runners or keys have one name, nothing tells which."""
        names = Counter(runner.name for runner in self.objects)
        pending = [runner for runner in self.objects if runner.state == RunnerState.PENDING and names[runner.name] == 1]
        names = Counter(old.name for old in self.namesakes)
        single = {old.name: old for old in self.namesakes if names[old.name] == 1}
        return {runner.id: single[runner.name] for runner in pending if runner.name in single}

    @cached_property
    def namesakes(self) -> list[Runner]:
        return list(earlier_namesakes([runner.name for runner in self.objects if runner.state == RunnerState.PENDING]))

    @cached_property
    def tags(self) -> dict[UUID, list[str]]:
        """Return each key's tags after its approval, unless it takes an old runner's place."""
        tags = {runner.id: runner.tags for runner in self.objects}
        pending = [runner for runner in self.objects if runner.state == RunnerState.PENDING]
        return tags | {key.id: tags_once_approved(key) for key in pending}

    @cached_property
    def readable(self) -> dict[str, set[str]]:
        """Return the titles of the contests that each pool judges, also as a fallback."""
        fallbacks = fallback_names()
        titles = defaultdict(set)
        for work in expected_work(ANY_TIME):
            for pool in work.pools:
                titles[pool].add(work.title)
                if pool in fallbacks:
                    titles[fallbacks[pool]].add(work.title)
        return titles

    def access_in(self, pools: Iterable[str]) -> str:
        titles = {title for pool in pools for title in self.readable.get(pool, ())}
        if not titles:
            return "No running or coming contest is judged there."
        return f"There it can read the tests of {listed(sorted(titles), most=MOST_NAMED)}."

    def _pools_of(self, key: Runner) -> str:
        """Say which pools a key has asked for, and which it will serve."""
        pools = sorted(pools_of(self.tags[key.id]))
        words = f"It asks for {', '.join(sorted(key.pools))}."
        if barred := sorted(key.pools.difference(pools)):
            words += f" No key joins a reserved pool ({', '.join(barred)}) by its own choice,"
            words += f" so it will serve {', '.join(pools)}."
        return f"{words} {self.access_in(pools)}"

    def get_digest(self) -> str:
        earlier = [(old.id, sorted(old.pools), self.access_in(old.pools)) for old in self.predecessors.values()]
        return digest_of([earlier, [self._pools_of(key) for key in self.objects]])

    def get_summary(self) -> Iterable[object]:
        for runner in self.objects:
            yield html.part("runners/name_cell", row=runner, whole_key=True)
            yield self._pools_of(runner)
            if earlier := [old for old in self.namesakes if old.name == runner.name]:
                keys = listed(_as_predecessor(old) for old in earlier)
                yield f"It may have been reinstalled: {keys}. But anybody can register with that name."
        if share := share_of_waiting(runner.id for runner in self.objects):
            yield f"May take {share} now."
        if lacking := versions_lacked_by(self.objects, self.tags, within=ANY_TIME):
            yield f"Gets no job in {listed(lacking, most=MOST_NAMED)}, which contests of these pools use: it has other versions."

    def clean_password(self) -> str | None:
        """Return None for an empty password, so that it does not count as a wrong guess."""
        return self.cleaned_data["password"] or None

    def take_jobs_back(self) -> str:
        """End the revocation of the old keys, after its commit. Return what was done to all selected runners."""
        done = f"{' '.join(self.approvals)} Revoked {many(len(self.revoked), 'old key')}."
        try:
            back = take_back_revoked(self.revoked, by=actor(self.request))
        except Refusal as refusal:
            return f"{done} {refusal.detail}"
        return f"{done} {many(len(back), 'job')} went back to the queue." if back else done


def _as_predecessor(runner: Runner) -> str:
    state = "revoked" if runner.state == RunnerState.REVOKED else "approved but has stopped calling"
    return f"{runner} in {', '.join(sorted(runner.pools))} is {state}"


class PauseRunnerForm(StrandingMixin, RunnerNameMixin, NoteForm):
    """Show the jobs that they still finish, and the work that no other runner could judge."""

    warns_on_opening = True

    def get_summary(self) -> Iterable[object]:
        held = held_by(self.objects).count()
        if held:
            yield f"{many(held, 'job')} being judged now, to be finished first."

    def get_consequences(self) -> list[str]:
        return self.get_stranded(lambda: pause_runners([runner.id for runner in self.objects], reason=""))


class ResumeRunnerForm(RunnerNameMixin, NoteForm):
    """Show why the runners were paused."""

    def get_summary(self) -> Iterable[object]:
        for runner in self.objects:
            if runner.paused_reason:
                yield format_html("{} was paused: {}", runner.name, runner.paused_reason)

    def get_refusal_of(self, obj: Runner) -> str:
        is_held_by_fleet = obj.fleet is not None and obj.fleet.paused_at is not None and obj.fleet not in self.objects
        return FLEET_IS_PAUSED if is_held_by_fleet else ""


class RevokeRunnerForm(StrandingMixin, ConfirmPasswordMixin, RunnerNameMixin, ReasonForm):
    """Ask why the key is revoked. Show the jobs that go back, and the work that no other runner could judge."""

    warns_on_opening = True

    def get_summary(self) -> Iterable[object]:
        held = held_by(self.objects).select_related("lane__problem", "submission")
        jobs = list(held.order_by("claimed_at")[: MOST_NAMED + 1])
        is_single = len(self.objects) == 1
        if any(runner.is_fleet for runner in self.objects):
            yield "Its token and all its members are revoked too." if is_single else "A fleet's token and members are revoked too."
        their_fleets = {runner.fleet_id for runner in self.objects if runner.fleet_id}
        if their_fleets - {runner.id for runner in self.objects}:
            yield "This keeps nobody out: whoever has the fleet's token can join with a new key. Replace the token, or revoke the fleet."
        if not jobs:
            yield "It holds no lease now." if is_single else "They hold no lease now."
        for job in jobs[:MOST_NAMED]:
            yield f"Goes back to the queue: {pieces.job_name(job)}"
        if len(jobs) > MOST_NAMED:
            yield "… and more."

    def get_consequences(self) -> list[str]:
        return self.get_stranded(lambda: end_keys([runner.id for runner in self.objects]))


class ChannelKeyForm(RunnerNameMixin, NoteForm):
    """Say what becomes of the channel key that the runner has."""

    def get_summary(self) -> Iterable[object]:
        if ChannelKey.objects.filter(runner=self.obj).exists():
            yield "The runner's current key stops working. Its connection is closed, and its jobs on that connection return to the queue."


class AddChannelRunnerForm(RunnersLockMixin, PoolChoiceMixin, NoteForm):
    """Ask for the name of a runner that only uses the channel, for its problem types and its pools."""

    name = forms.CharField(max_length=128, widget=UnfoldAdminTextInputWidget)
    problem_types = forms.CharField(
        initial=IMAGE_TYPE,
        widget=UnfoldAdminTextInputWidget,
        help_text="Separated by commas. A client that only runs container images can judge image@1 and nothing else.",
        max_length=1000,
    )
    field_order = ("name", "problem_types")

    def clean_problem_types(self) -> list[str]:
        """At least one."""
        types = [word.strip() for word in str(self.cleaned_data["problem_types"]).split(",") if word.strip()]
        if not types:
            raise forms.ValidationError("A runner judges at least one type of problem.")
        return types


class ForgetRunnerForm(RunnerNameMixin, NoteForm):
    """Confirm that a revoked key is forgotten."""


class RetagRunnerForm(RetagMixin, RunnerNameMixin, NoteForm):
    """The pools of a runner or of several; with none at all it serves `default`."""

    @property
    def runners(self) -> list[Runner]:
        """Return the chosen ones without the revoked keys, which the action skips."""
        return [runner for runner in self.objects if runner.state != RunnerState.REVOKED]

    def get_summary(self) -> Iterable[object]:
        """Yield how many runners, what they hold, and how much of what waits they may take now."""
        held = held_by(self.runners).count()
        yield f"{many(len(self.runners), 'runner')}; {many(held, 'job')} being judged now, to be finished first."
        if len(self.runners) > 1:
            by_pools = defaultdict(list)
            for runner in self.runners:
                by_pools[", ".join(sorted(runner.pools))].append(runner.name)
            for pools, names in by_pools.items():
                yield f"Now in {pools}: {listed(names, most=MOST_NAMED)}."
        if share := share_of_waiting(runner.id for runner in self.runners):
            yield f"With their present pools they can take {share}."

    def get_current_pools(self) -> list[str]:
        shared = set(self.get_pools_in_use()).intersection(*(runner.pools for runner in self.runners))
        return sorted(shared)

    def get_pools_in_use(self) -> list[str]:
        return sorted({tag for runner in self.runners for tag in runner.pools})

    def get_refusal_of(self, obj: Runner) -> str:
        return FleetDecides().detail if obj.fleet_id else ""

    def retag(self, tags: list[str]) -> None:
        retag_runners({runner.id: tags for runner in self.runners if not self.get_refusal_of(runner)})
