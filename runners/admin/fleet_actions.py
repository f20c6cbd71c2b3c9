"""The acts that only a fleet has: add it, replace its token, change its largest size."""

from datetime import timedelta
from typing import Any

from django import forms
from django.http import HttpRequest
from unfold.widgets import UnfoldAdminIntegerFieldWidget, UnfoldAdminTextInputWidget, UnfoldBooleanSwitchWidget

from config.shared.admin.actions import Note, Said, Secret, act
from judging import queue
from judging.queue.fleets import LARGEST_SIZE, OLD_TOKEN_LASTS, USUAL_SIZE
from judging.text import many
from runners.admin.pool_choice import PoolChoice
from runners.admin.runner_actions import Keys
from runners.admin.runner_dialogs import AboutRunners
from runners.models import Runner, RunnerState

HOW_TO_JOIN = "Save it in a file, and start each runner with --fleet-token FILE."


class Sizing(Note):
    """Ask for a fleet's largest size."""

    max_members = forms.IntegerField(
        label="Largest size",
        min_value=1,
        max_value=LARGEST_SIZE,
        initial=USUAL_SIZE,
        widget=UnfoldAdminIntegerFieldWidget,
        help_text="Further runners wait until a member leaves.",
    )


class NewFleet(PoolChoice, Sizing):
    """Ask for a fleet's name, size and pools."""

    name = forms.CharField(
        widget=UnfoldAdminTextInputWidget({"placeholder": "cloud"}),
        help_text="Lowercase letters, digits and hyphens. The autoscaler finds the fleet by this name.",
    )
    field_order = ("name", "max_members")

    def worn(self) -> list[str]:
        return []


class Resizing(Sizing, AboutRunners):
    """Ask for another largest size."""

    shows_stored_values = True

    def __init__(self, *given: Any, **about: Any) -> None:
        super().__init__(*given, **about)
        self.initial["max_members"] = self.row.max_members


class NewToken(Note, AboutRunners):
    """Ask whether the present token may still be used for a day."""

    at_once = forms.BooleanField(
        label="Stop the present token at once",
        required=False,
        widget=UnfoldBooleanSwitchWidget,
        help_text="Choose this if it has leaked, and revoke the members that you do not know.",
    )


def _is_live_fleet(row: Runner) -> bool:
    return row.is_fleet and row.state == RunnerState.APPROVED


class Fleets(Keys):
    """The runners' acts, and those of fleets."""

    actions_list: Any = [*Keys.actions_list, "add_fleet"]
    actions_detail: Any = ["resize_fleet", "fleet_token", *Keys.actions_detail]

    @act(
        "Add a fleet",
        permission="runners.approve_runner",
        text="Every runner that has the fleet's token is approved at once, and so can read submissions and tests.",
        submit="Add it and make its token",
        form=NewFleet,
        icon="hub",
        then="changelist",
    )
    def add_fleet(self, request: HttpRequest, row: None, said: Said) -> Secret:
        fleet, token = queue.add_fleet(said["name"], tags=said["tags"], max_members=said["max_members"])
        self.log_addition(request, Runner.objects.get(id=fleet), f"Added as a fleet. {said['reason']}".strip())
        return Secret(f"This is the token of the fleet {said['name']}. {HOW_TO_JOIN}", token)

    @act(
        "New token",
        permission="runners.approve_runner",
        text="Members stay. The present token admits runners for another 24 hours, so that you can hand out the new one.",
        submit="Make a token",
        form=NewToken,
        icon="vpn_key",
        fits=_is_live_fleet,
    )
    def fleet_token(self, request: HttpRequest, row: Runner, said: Said) -> Secret:
        token = queue.replace_fleet_token(row.id, old_lasts=timedelta(0) if said["at_once"] else OLD_TOKEN_LASTS)
        return Secret(f"The fleet {row.name} has a new token. {HOW_TO_JOIN}", token)

    @act(
        "Change size",
        permission="runners.approve_runner",
        text="Members beyond the new size stay until they leave.",
        submit="Change the largest size",
        form=Resizing,
        icon="unfold_more",
        fits=_is_live_fleet,
    )
    def resize_fleet(self, request: HttpRequest, row: Runner, said: Said) -> str:
        queue.resize_fleet(row.id, max_members=said["max_members"])
        return f"{row.name} can have {many(said['max_members'], 'member')} now."
