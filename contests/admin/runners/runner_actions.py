"""The acts on a runner's key: allow it, change its pools, give it a channel key, revoke it."""

from typing import Any
from uuid import UUID

from django.http import HttpRequest
from unfold.enums import ActionVariant

from contests.admin.runners.runner_dialogs import (
    Approval,
    ChannelKeying,
    ChannelNewcomer,
    Forgetting,
    Pausing,
    Resuming,
    Retagging,
    Revocation,
)
from contests.admin.shared.actions import Said, Secret, act, actor
from contests.admin.shared.base import Watched
from contests.admin.shared.bulk_actions import bulk_act
from judging import queue
from judging.text import many
from runners.models import Runner, RunnerState, pools_of


def is_pending(row: Runner) -> bool:
    """Return True while no operator has decided about it."""
    return row.state == RunnerState.PENDING


def _approved(row: Runner) -> bool:
    return row.state == RunnerState.APPROVED


def _live(row: Runner) -> bool:
    return row.state != RunnerState.REVOKED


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
        "Allow",
        permission="runners.approve_runner",
        text="From now on this key may be given submissions to judge. Compare its fingerprint with the one the machine shows.",
        submit="Allow this machine",
        form=Approval,
        icon="check",
        variant=ActionVariant.PRIMARY,
        fits=is_pending,
    )
    def approve(self, request: HttpRequest, row: Runner, said: Said) -> str:
        queue.approve(row.id)
        return f"{row.name} may judge now."

    @bulk_act(
        "Allow the selected machines",
        permission="runners.approve_runner",
        text="From now on these keys may be given submissions to judge. Compare each fingerprint with the one its machine shows.",
        submit="Allow these machines",
        form=Approval,
        variant=ActionVariant.PRIMARY,
    )
    def approve_many(self, request: HttpRequest, row: Runner, said: Said) -> str:
        queue.approve(row.id)
        return "may judge now."

    @act(
        "Pause",
        permission="runners.pause_runner",
        text="The machine is given no new submissions until it is resumed. It finishes what it holds.",
        submit="Pause this machine",
        form=Pausing,
        icon="pause",
        variant=ActionVariant.WARNING,
        fits=lambda row: _approved(row) and row.paused_at is None,
    )
    def pause(self, request: HttpRequest, row: Runner, said: Said) -> str:
        queue.pause_runner(row.id, reason=said["reason"], by=actor(request))
        return f"{row.name} is paused."

    @act(
        "Resume",
        permission="runners.pause_runner",
        text="The machine is given submissions again. What it failed at before no longer counts against it.",
        submit="Resume this machine",
        form=Resuming,
        icon="play_arrow",
        variant=ActionVariant.PRIMARY,
        fits=lambda row: _approved(row) and row.paused_at is not None,
    )
    def resume(self, request: HttpRequest, row: Runner, said: Said) -> str:
        queue.resume_runner(row.id)
        return f"{row.name} is given submissions again."

    @bulk_act(
        "Pause the selected machines",
        permission="runners.pause_runner",
        text="They are given no new submissions until they are resumed. They finish what they hold.",
        submit="Pause these machines",
        form=Pausing,
        variant=ActionVariant.WARNING,
    )
    def pause_many(self, request: HttpRequest, row: Runner, said: Said) -> str:
        queue.pause_runner(row.id, reason=said["reason"], by=actor(request))
        return "is paused."

    @bulk_act(
        "Resume the selected machines",
        permission="runners.pause_runner",
        text="They are given submissions again.",
        submit="Resume these machines",
        form=Resuming,
    )
    def resume_many(self, request: HttpRequest, row: Runner, said: Said) -> str:
        queue.resume_runner(row.id)
        return "is given submissions again."

    @act(
        "Change machine groups",
        permission="runners.retag_runner",
        text="From now on the machine is given submissions of these groups. It finishes what it judges.",
        submit="Change its groups",
        form=Retagging,
        icon="sell",
        fits=_live,
    )
    def retag(self, request: HttpRequest, row: Runner, said: Said) -> str:
        kept = queue.retag(row.id, tags=said["tags"])
        return f"{row.name} serves {', '.join(pools_of(kept))} now."

    @bulk_act(
        "Change machine groups of the selected machines",
        permission="runners.retag_runner",
        text="From now on all of them are given submissions of exactly these groups. They finish what they judge.",
        submit="Change their groups",
        form=Retagging,
    )
    def retag_many(self, request: HttpRequest, row: Runner, said: Said) -> str:
        kept = queue.retag(row.id, tags=said["tags"])
        return f"serves {', '.join(pools_of(kept))} now."

    @act(
        "Channel key",
        permission="runners.key_runner",
        text="A key for the channel, one WebSocket instead of polling. It is shown once; put it into the machine's settings.",
        submit="Make a key",
        form=ChannelKeying,
        icon="vpn_key",
        fits=_approved,
    )
    def channel_key(self, request: HttpRequest, row: Runner, said: Said) -> Secret:
        key = queue.replace_channel_key(row.id, by=actor(request))
        return Secret(f"A new channel key was made. {_address(request, row.id)}", key)

    @act(
        "Add a machine for the channel",
        permission="runners.key_runner",
        text="For clients that know only the channel and never register. It may judge at once; its key is shown this once.",
        submit="Add it and make its key",
        form=ChannelNewcomer,
        icon="add_link",
        then="changelist",
    )
    def add_for_channel(self, request: HttpRequest, row: None, said: Said) -> Secret:
        runner, key = queue.add_channel_runner(said["name"], problem_types=said["problem_types"], tags=said["tags"])
        self.log_addition(request, Runner.objects.get(id=runner), f"Added for the channel. {said['reason']}")
        return Secret(f"{said['name']} may judge over the channel now. {_address(request, runner)}", key)

    @act(
        "Remove for ever",
        permission="runners.revoke_runner",
        text="The machine with this key never judges again, unless it registers with a new key. This cannot be undone.",
        submit="Remove it for ever",
        form=Revocation,
        icon="key_off",
        variant=ActionVariant.DANGER,
        fits=_live,
    )
    def revoke(self, request: HttpRequest, row: Runner, said: Said) -> str:
        back = queue.revoke(row.id, by=actor(request), reason=said["reason"])
        return f"{row.name} never judges again; {many(len(back), 'submission')} went back to the queue."

    @act(
        "Forget",
        permission="runners.delete_runner",
        text="The revoked key's row is removed. What it judged keeps its id; if the key comes again it starts as pending.",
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
