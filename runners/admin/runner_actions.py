"""The acts on a runner's key: approve it, retag it, give it a channel key, revoke it."""

from typing import Any
from uuid import UUID

from django.http import HttpRequest
from unfold.enums import ActionVariant

from config.shared.admin.actions import Said, Secret, act, actor
from config.shared.admin.base import Watched
from config.shared.admin.bulk_actions import bulk_act
from judging import queue
from judging.text import many
from runners.admin.runner_dialogs import Approval, ChannelKeying, ChannelNewcomer, Forgetting, Pausing, Resuming, Retagging, Revocation
from runners.models import Runner, RunnerState, pools_of


def is_pending(row: Runner) -> bool:
    """Return True while no operator has decided about it."""
    return row.state == RunnerState.PENDING


def _approved(row: Runner) -> bool:
    return row.state == RunnerState.APPROVED


def _live(row: Runner) -> bool:
    return row.state != RunnerState.REVOKED


def _on_its_own(row: Runner) -> bool:
    """Return False for a member, about which its fleet decides."""
    return row.fleet_id is None


def _address(request: HttpRequest, runner: UUID) -> str:
    """Say where a runner connects with its key."""
    slug = Runner.objects.values_list("slug", flat=True).get(id=runner)
    return f"It connects to {'wss' if request.is_secure() else 'ws'}://{request.get_host()}/v0/runners/{slug}/channel with this key."


class Keys(Watched):
    """The part of the runners' pages that acts."""

    actions: Any = ["approve_many", "retag_many", "pause_many", "resume_many"]
    actions_list: Any = ["add_for_channel"]
    actions_detail: Any = ["approve", "resume", "pause", "retag", "channel_key", "revoke", "forget"]

    @act(
        "Approve",
        permission="runners.approve_runner",
        text="From now on this key can claim jobs, and so read submissions and tests.",
        submit="Approve this runner",
        form=Approval,
        icon="check",
        variant=ActionVariant.PRIMARY,
        fits=is_pending,
    )
    def approve(self, request: HttpRequest, row: Runner, said: Said) -> str:
        queue.approve(row.id)
        return f"{row.name} is approved and may judge now."

    @bulk_act(
        "Approve the selected runners",
        permission="runners.approve_runner",
        text="From now on these keys can claim jobs, and so read submissions and tests.",
        submit="Approve these runners",
        form=Approval,
        variant=ActionVariant.PRIMARY,
    )
    def approve_many(self, request: HttpRequest, row: Runner, said: Said) -> str:
        queue.approve(row.id)
        return "is approved and may judge now."

    @act(
        "Pause",
        permission="runners.pause_runner",
        text="The runner is given no new jobs until it is resumed. It finishes what it holds.",
        submit="Pause this runner",
        form=Pausing,
        icon="pause",
        fits=lambda row: _approved(row) and row.paused_at is None,
    )
    def pause(self, request: HttpRequest, row: Runner, said: Said) -> str:
        queue.pause_runner(row.id, reason=said["reason"], by=actor(request))
        return f"{row.name} is paused."

    @act(
        "Resume",
        permission="runners.pause_runner",
        text="The runner is given jobs again. What it failed at before no longer counts against it.",
        submit="Resume this runner",
        form=Resuming,
        icon="play_arrow",
        variant=ActionVariant.PRIMARY,
        fits=lambda row: _approved(row) and row.paused_at is not None and not (row.fleet and row.fleet.paused_at),
    )
    def resume(self, request: HttpRequest, row: Runner, said: Said) -> str:
        queue.resume_runner(row.id)
        return f"{row.name} is given jobs again."

    @bulk_act(
        "Pause the selected runners",
        permission="runners.pause_runner",
        text="They are given no new jobs until they are resumed. They finish what they hold.",
        submit="Pause these runners",
        form=Pausing,
    )
    def pause_many(self, request: HttpRequest, row: Runner, said: Said) -> str:
        queue.pause_runner(row.id, reason=said["reason"], by=actor(request))
        return "is paused."

    @bulk_act(
        "Resume the selected runners",
        permission="runners.pause_runner",
        text="They are given jobs again.",
        submit="Resume these runners",
        form=Resuming,
    )
    def resume_many(self, request: HttpRequest, row: Runner, said: Said) -> str:
        queue.resume_runner(row.id)
        return "is given jobs again."

    @act(
        "Retag",
        permission="runners.retag_runner",
        text="From now on the runner is given jobs of these pools. It finishes what it holds. Without any pool it serves default.",
        submit="Retag this runner",
        form=Retagging,
        icon="sell",
        fits=lambda row: _live(row) and _on_its_own(row),
    )
    def retag(self, request: HttpRequest, row: Runner, said: Said) -> str:
        kept = queue.retag(row.id, tags=said["tags"])
        return f"{row.name} serves {', '.join(pools_of(kept))} now."

    @bulk_act(
        "Retag the selected runners",
        permission="runners.retag_runner",
        text="From now on all of them are given jobs of exactly these pools. They finish what they judge.",
        submit="Retag these runners",
        form=Retagging,
    )
    def retag_many(self, request: HttpRequest, row: Runner, said: Said) -> str:
        kept = queue.retag(row.id, tags=said["tags"])
        return f"serves {', '.join(pools_of(kept))} now."

    @act(
        "Channel key",
        permission="runners.key_runner",
        text="A key for the channel, one WebSocket instead of polling. It is shown once; put it into the runner's settings.",
        submit="Make a key",
        form=ChannelKeying,
        icon="vpn_key",
        fits=lambda row: _approved(row) and _on_its_own(row) and not row.is_fleet,
    )
    def channel_key(self, request: HttpRequest, row: Runner, said: Said) -> Secret:
        key = queue.replace_channel_key(row.id, by=actor(request))
        return Secret(f"A new channel key was made. {_address(request, row.id)}", key)

    @act(
        "Add a runner for the channel",
        permission="runners.key_runner",
        text="For clients that know only the channel and never register. It may judge at once; its key is shown this once.",
        submit="Add it and make its key",
        form=ChannelNewcomer,
        icon="add_link",
        then="changelist",
    )
    def add_for_channel(self, request: HttpRequest, row: None, said: Said) -> Secret:
        runner, key = queue.add_channel_runner(said["name"], problem_types=said["problem_types"], tags=said["tags"])
        self.log_addition(request, Runner.objects.get(id=runner), f"Added for the channel. {said['reason']}".strip())
        return Secret(f"{said['name']} may judge over the channel now. {_address(request, runner)}", key)

    @act(
        "Revoke",
        permission="runners.revoke_runner",
        text="The runner with this key never judges again, unless it registers with a new key. This cannot be undone.",
        submit="Revoke this runner",
        form=Revocation,
        icon="key_off",
        variant=ActionVariant.DANGER,
        fits=_live,
    )
    def revoke(self, request: HttpRequest, row: Runner, said: Said) -> str:
        back = queue.revoke(row.id, by=actor(request), reason=said["reason"])
        return f"{row.name} is revoked; {many(len(back), 'job')} went back to the queue."

    @act(
        "Forget",
        permission="runners.delete_runner",
        text="The revoked key's row is removed. What it judged keeps its id; if the key comes again it waits for approval.",
        submit="Forget it",
        form=Forgetting,
        icon="delete",
        variant=ActionVariant.DANGER,
        fits=lambda row: row.state == RunnerState.REVOKED,
        then="changelist",
    )
    def forget(self, request: HttpRequest, row: Runner, said: Said) -> str:
        queue.forget(row.id)
        return f"{row.name} was forgotten."
