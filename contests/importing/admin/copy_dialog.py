"""The dialog that copies a whole contest or class."""

from collections.abc import Iterator
from typing import Any

from django import forms
from django.contrib import admin
from django.utils import timezone
from unfold.widgets import UnfoldAdminTextInputWidget

from config.shared.admin import html
from config.shared.admin.forms import ActionForm
from config.shared.admin.time_fields import MomentField
from contests.importing.contest_copy import own_pools
from contests.problems.packages import TITLE_LENGTH
from judging.text import cut


class CopyContestForm(ActionForm):
    """The copy's name and start."""

    title = forms.CharField(label="Name", max_length=TITLE_LENGTH, widget=UnfoldAdminTextInputWidget)
    opens_at = MomentField(label="Start")

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.initial["title"] = cut(f"Copy of {self.obj.title}", TITLE_LENGTH)
        self.fields["opens_at"].help_text = f"{html.zone_name()}. To keep the deadlines on their weekdays, start on the original's weekday."

    def may_choose_pools(self) -> bool:
        """Return True if this account could give the copy its pools by Retag."""
        site: Any = admin.site
        return self.request.user.has_perm("contests.retag_activity") and site.organization(self.request) is None

    def get_summary(self) -> Iterator[object]:
        """Yield the weekday of the present start, and warnings about times, readers and runners."""
        if self.obj.opens_at:
            yield f"The original starts on a {timezone.localtime(self.obj.opens_at):%A}."
        if self.obj.interruptions.exists():
            # Nothing stores whether an interruption moved the end.
            yield "The original was interrupted. If its end was moved for that, the copy is longer too. Check its times afterwards."
        if self.obj.public or self.obj.enrolment_open:
            yield "The copy is open to strangers too. They can read its problems from its start on, even before the original shows them."
        has_pools = own_pools(self.obj) or self.obj.rounds.exclude(pools=[]).exists()
        if has_pools and not self.may_choose_pools():
            yield "The usual runners will judge the copy, because your account cannot choose runners."

    def clean(self) -> dict[str, Any]:
        """Add whether the pools come along."""
        return (super().clean() or {}) | {"with_pools": self.may_choose_pools()}
