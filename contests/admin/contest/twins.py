"""Let another contest show the problems that this one keeps secret."""

from collections import defaultdict
from datetime import datetime
from functools import cached_property
from typing import Any
from uuid import UUID

from django import forms
from unfold.widgets import UnfoldAdminCheckboxSelectMultipleWidget

from config.shared.admin.forms import ActionForm
from config.shared.database import database_now
from contests.models import Activity, AllowedTwin
from contests.problems.twins import read_twins
from contests.situations import missed
from contests.situations.stopped_teams import name_for
from contests.visibility.hidden_twins import SecretTwin, secret_twins
from contests.visibility.lookups import limit_of


def secrets_elsewhere(contest: Activity, now: datetime) -> dict[Activity, list[SecretTwin]]:
    """Return the twins of a contest's secret problems, by the contests that have them."""
    others = {twin.contest for twin in read_twins(contest.id)} - {contest.id}
    found = defaultdict(list)
    for other in Activity.objects.filter(id__in=others):
        for twin in secret_twins(other, at=now):
            if twin.secret.round.activity_id == contest.id:
                found[other].append(twin)
    return dict(found)


class AllowTwinsForm(ActionForm):
    """Each secret problem with a contest that has it too. Those of the contest that the address names are ticked."""

    allowed = forms.MultipleChoiceField(label="Allow", widget=UnfoldAdminCheckboxSelectMultipleWidget)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        field: Any = self.fields["allowed"]
        field.choices = list(self.labels.items())
        place = self.request.GET.get("in", "")
        self.initial["allowed"] = [value for value in self.labels if value.endswith(place)]

    @cached_property
    def labels(self) -> dict[str, str]:
        limit, labels = limit_of(self.request.user), {}
        for other, twins in secrets_elsewhere(self.obj, database_now()).items():
            for secret in sorted({twin.secret for twin in twins}, key=str):
                labels[f"{secret.id} {other.id}"] = f"{secret.slug} {secret.problem.title}, in {name_for(limit, other)}"
        return labels

    def get_refusal(self) -> str:
        return "" if self.labels else "No other contest has a problem that this one keeps secret."

    def save(self) -> str:
        chosen = self.cleaned_data["allowed"]
        pairs = [tuple(map(UUID, value.split())) for value in chosen]
        # Afterwards nothing tells that they were hidden.
        for contest in Activity.objects.filter(id__in=[other for _, other in pairs]):
            missed.note(contest, database_now())
        for secret, other in pairs:
            AllowedTwin.objects.get_or_create(secret_id=secret, activity_id=other, defaults={"allowed_at": database_now()})
        return f"Allowed: {'; '.join(self.labels[value] for value in chosen)}."
