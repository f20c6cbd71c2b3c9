"""Let the jury send files to an own judge or to unit tests, also before the start."""

import json
from typing import Any
from uuid import UUID

from django import forms
from django.conf import settings
from unfold.widgets import UnfoldAdminFileFieldWidget, UnfoldAdminSelectWidget

from config.shared.admin.forms import ActionForm
from contests.errors import ProblemUnknown
from contests.models import Assignment
from contests.problems.offered import ANOTHER, offered, taken_by
from contests.problems.own_types import is_own_type
from contests.problems.statements import statement_of
from contests.site.languages import guessed
from contests.submissions.locks import hold_problem
from contests.submissions.sources import MAX_FILES, Source, main_first, store_sources
from judging import queue
from judging.models import present_version


def can_try_solution(assignment: Assignment) -> bool:
    if is_own_type(assignment.lane.problem_type):
        return True
    version = present_version(assignment)
    return version is not None and statement_of(version).runs_unit_tests


class TrySolutionForm(ActionForm):
    solution = forms.FileField(label="Files", widget=UnfoldAdminFileFieldWidget, allow_empty_file=True)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["solution"].widget.attrs["multiple"] = True
        self._offered = offered(self.obj.round.activity)
        taken = taken_by(self.obj, present_version(self.obj), self._offered)
        if taken != [ANOTHER]:
            choices = [(language.id, language.title) for language in taken]
            self.fields["language"] = forms.ChoiceField(choices=choices, widget=UnfoldAdminSelectWidget)

    def clean_solution(self) -> list[Source]:
        """Keep to the limits that teams have."""
        chosen = self.files.getlist("solution")
        if len(chosen) > MAX_FILES or len({file.name for file in chosen}) < len(chosen):
            raise forms.ValidationError(f"Choose at most {MAX_FILES} files, with different names.")
        most_bytes = settings.LIMITS.submission_bytes
        if not 0 < sum(file.size or 0 for file in chosen) <= most_bytes:
            raise forms.ValidationError(f"A submission has from 1 byte to {most_bytes // 1000} kB.")
        return main_first([Source(file.name or "", file.read()) for file in chosen])

    def save(self, *, by: str) -> UUID:
        """Submit without a team, so that it counts for nobody. Raises a Refusal."""
        version = present_version(self.obj)
        if version is None:
            raise ProblemUnknown
        sources = self.cleaned_data["solution"]
        by_name = guessed(sources[0].name, self._offered) or ANOTHER
        language = self.cleaned_data.get("language", by_name.id)
        props = {"type": self.obj.lane.problem_type, "language": language}
        new = queue.NewSubmission(
            lane=self.obj.lane_id,
            version=version.id,
            files=store_sources(sources, team=None),
            organization=self.obj.round.activity.organization_id,
            props=json.dumps(props, separators=(",", ":")),
        )
        return queue.submit(new, actor=by, admit=lambda: hold_problem(self.obj)).submission
