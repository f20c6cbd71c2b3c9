"""The rarer filters of a contest's submissions: a set of teams, a language, a machine and a span of time."""

from collections.abc import Iterator, Mapping

from django import forms
from django.db.models import Q

from config.shared.admin.time_fields import MomentField
from contests.admin.shared.teams_field import TeamsField
from contests.models import Activity
from contests.site.languages import name_of
from contests.site.wording import worded
from judging.models import LeaseToken
from runners.agent.rules.language_table import languages

NAMES = ("teams", "language", "machine", "since", "until")


class MoreFilters(forms.Form):
    """Nothing fits while a field is wrong, so that a typing error never widens a rejudging."""

    language = forms.ChoiceField(required=False, choices=lambda: [("", "All"), *((one.id, one.title) for one in languages())])
    machine = forms.CharField(label="Runner", required=False, widget=forms.TextInput({"placeholder": "Its name"}))
    since = MomentField(label="Sent from", required=False, widget=forms.TextInput({"type": "datetime-local"}))
    until = MomentField(label="Sent before", required=False, widget=forms.TextInput({"type": "datetime-local"}))

    def __init__(self, data: Mapping[str, str], contest: Activity) -> None:
        super().__init__(data)
        self.contest = contest
        self.fields["teams"] = TeamsField(contest)
        self.fields["teams"].label = worded("$Teams", contest)
        self.order_fields(NAMES)

    def condition(self) -> Q:
        return Q(*self._conditions()) if self.is_valid() else Q(id=None)

    def _conditions(self) -> Iterator[Q]:
        chosen = self.cleaned_data
        for name, lookup in (("teams", "team__in"), ("since", "created_at__gte"), ("until", "created_at__lt")):
            if chosen[name]:
                yield Q((lookup, chosen[name]))
        if chosen["machine"]:
            yield Q(id__in=LeaseToken.objects.filter(runner__name__iexact=chosen["machine"]).values("job__submission"))
        if chosen["language"]:
            used = self.contest.submissions.values_list("language", flat=True).distinct()
            # One language has several names.
            yield Q(language__in=[name for name in used if name_of(name) == name_of(chosen["language"])])
