"""The dialog that changes a contest's versions of languages, and the overview's note when Assize has done so."""

from collections.abc import Iterator
from datetime import datetime, timedelta
from typing import Any

from django import forms
from django.urls import reverse
from django.utils.html import format_html
from unfold.widgets import UnfoldAdminSelectWidget

from config.shared.admin.confirmation import ConfirmWarningsMixin
from config.shared.admin.forms import NoteForm
from config.shared.signing import actor
from contests.admin.contest.options import switch
from contests.admin.submissions.rejudge_dialogs import organization_for
from contests.language_versions.changing import DIALOG, PERMISSION, Choices, label_of
from contests.models import Activity, options_of
from contests.notices import WARNING, Button, Notice
from judging.text import listed
from runners.agent.rules.language_table import find_language
from runners.agent.rules.language_versions import leading_language, version_title

REJUDGE = "judging.rejudge_submission"
NOTED_FOR = timedelta(weeks=1)


class VersionsForm(ConfirmWarningsMixin, NoteForm):
    """A field for each of the teams' languages of which the contest's runners have another version."""

    def __init__(self, *args: Any, obj: Activity, **kwargs: Any) -> None:
        super().__init__(*args, obj=obj, **kwargs)
        self.choices = Choices(obj)
        ticked = {leading_language(name) for name in options_of(obj).languages} or self.choices.standings.keys()
        self.languages = [name for name in self.choices.standings if name in ticked and len(self.choices.offers_of(name)) > 1]
        for language in self.languages:
            known = find_language(language)
            self.fields[language] = forms.ChoiceField(
                label=known.title if known else language,
                choices=[(offer.version, label_of(language, offer)) for offer in self.choices.offers_of(language)],
                initial=self.choices.standings[language].version,
                required=False,
                widget=UnfoldAdminSelectWidget,
            )
        if self.request.user.has_perm(REJUDGE):
            self.fields["rejudge"] = switch(
                "Rejudge the earlier submissions in these languages",
                "The new verdicts stay on hold until you apply them.",
            )
        self.order_fields([*self.languages, "rejudge"])

    def get_refusal(self) -> str:
        return "" if self.languages else "Its runners have no other version of any language. An administrator can add a toolchain."

    def changes(self) -> dict[str, str]:
        chosen = {language: self.cleaned_data.get(language) for language in self.languages}
        return self.choices.changes_in({language: version for language, version in chosen.items() if version})

    def get_consequences(self) -> list[str]:
        return list(self.choices.consequences(self.changes()))

    def save(self) -> str:
        """Return what holds now, in words."""
        changes = self.changes()
        if not changes:
            return "No version was changed."
        self.choices.choose(changes)
        titles = dict.fromkeys(version_title(language, version) for language, version in changes.items())
        words = format_html("{} has {} now.", self.obj.title, listed(list(titles)))
        by, organization = actor(self.request), organization_for(self.request)
        if self.cleaned_data.get("rejudge") and self.choices.rejudge(changes, by=by, organization=organization):
            address = reverse("jury_rejudgings", args=[self.obj.slug])
            return format_html('{} <a class="az-link" href="{}">The rejudging has begun.</a>', words, address)
        return words


def moved_notices(contest: Activity, now: datetime) -> Iterator[Notice]:
    """Yield a note for each version that the contest has lately left by itself."""
    moved = contest.language_versions.filter(moved_at__gt=now - NOTED_FOR).order_by("language")
    # C and C++ move together.
    notes = {(version_title(row.language, row.moved_from), version_title(row.language, row.version)): row for row in moved}
    for (old, new), row in notes.items():
        yield Notice(
            WARNING,
            f"{new} has taken the place of {old}.",
            f"No runner had {old} any more. Earlier verdicts stay.",
            Button.dialog("Change versions", reverse(DIALOG, args=[contest.id]), PERMISSION),
            since=row.moved_at,
            icon="info",
            for_setup=True,
        )
