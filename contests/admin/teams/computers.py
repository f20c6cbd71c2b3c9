"""The teams that a confined contest has refused, and the dialog that moves one to another computer."""

from collections.abc import Iterable, Iterator
from datetime import datetime, timedelta
from functools import cached_property
from typing import Any

from django import forms
from django.db.models import F
from django.urls import reverse
from django.utils.html import format_html
from unfold.widgets import UnfoldAdminRadioSelectWidget

from config.shared.admin import html
from config.shared.admin.forms import ActionForm
from contests.models import Activity, Computer, Participant, options_of
from contests.models.options import is_in_networks
from contests.notices import WARNING, WRONG, Button, Notice
from contests.site.confinement import allow_computer

MOVE = "contests.change_participant"
SHOWN_FOR = timedelta(minutes=30)
"""After a team's last refused request. A refused page repeats its request for as long as it is open."""
MOST_SHOWN = 20


def allowable(team: Participant) -> list[Computer]:
    """Return the team's refused browsers that are within the networks, the latest first.

    A program has no cookie. Bound at a shared address, it would lock out itself and the browser.
    """
    options = options_of(team.activity)
    refused = team.computers.filter(is_bound=False).exclude(digest="") if options.one_computer else ()
    return [one for one in refused if is_in_networks(one.address, options.networks)]


def _label(computer: Computer) -> str:
    return f"{computer}, the earlier one" if computer.replaced_at else str(computer)


class AllowComputerForm(ActionForm):
    """One of the computers from which the team was refused."""

    computer = forms.TypedChoiceField(
        coerce=int,
        widget=UnfoldAdminRadioSelectWidget,
        help_text="The refused browser shows the same address and code.",
    )

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        field: Any = self.fields["computer"]
        field.choices = [(key, _label(one)) for key, one in self.refused.items()]
        self.initial["computer"] = next(iter(self.refused), None)

    @cached_property
    def refused(self) -> dict[int, Computer]:
        return {one.id: one for one in allowable(self.obj)}

    def get_summary(self) -> Iterable[object]:
        for old in self.obj.computers.filter(is_bound=True):
            yield format_html("It replaces {}, in use since {}.", old, html.minute(old.at))

    def save(self) -> str:
        computer = self.refused[self.cleaned_data["computer"]]
        allow_computer(self.obj, computer)
        return f"{self.obj.called} now works at {computer}."


def refusal_notices(contest: Activity, now: datetime) -> Iterator[Notice]:
    """Yield a line for each team that was refused lately, and would be again."""
    if not contest.is_confined:
        return
    options = options_of(contest)
    computers = Computer.objects.filter(team__activity=contest)
    bound = set(computers.filter(is_bound=True).values_list("team", flat=True)) if options.one_computer else set()
    inside: dict[Participant, Computer] = {}
    programs: dict[Participant, Computer] = {}
    outside: dict[Participant, Computer] = {}
    refused = computers.filter(is_bound=False, at__gt=now - SHOWN_FOR).exclude(at=F("replaced_at"))
    for one in refused.select_related("team"):
        if not is_in_networks(one.address, options.networks):
            outside.setdefault(one.team, one)
        elif one.team_id in bound:
            (inside if one.digest else programs).setdefault(one.team, one)

    # By name, because each further refusal would move a line under the operator's pointer.
    for team in sorted(inside, key=str)[:MOST_SHOWN]:
        title = f"{team.called} was refused at a second computer:"
        address = reverse("admin:contests_participant_allow_computer", args=[team.id])
        button = Button.dialog("Allow this computer", address, MOVE)
        yield Notice(WRONG, title, f"{_label(inside[team])}.", button, icon="computer")
    for team in sorted(programs, key=str)[:MOST_SHOWN]:
        title = f"A program of {team.called} was refused at {programs[team].address}."
        detail = "It passes only from the address of the confirmed browser, and only if nobody else works there."
        button = Button("Open settings", reverse("jury_settings", args=[contest.slug]))
        yield Notice(WARNING, title, detail, button, icon="computer")
    for team in sorted(outside, key=str)[:MOST_SHOWN]:
        title = f"{team.called} was refused outside the networks:"
        button = Button("Open settings", reverse("jury_settings", args=[contest.slug]))
        yield Notice(WARNING, title, f"{outside[team].address}.", button, icon="computer")
