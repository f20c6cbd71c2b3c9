"""The form that starts a run. It is the form that submits, with an input and two more buttons."""

import io
from typing import Any
from uuid import UUID

from django import forms
from django.http import QueryDict
from django.template import Context
from django.utils.translation import gettext as _

from contests.features.runs.limits import LIMITS
from contests.features.runs.runnable import Runnable, runnable
from contests.features.runs.site.offer import may_run, offer_for
from contests.features.runs.start import require_allowance, start_run
from contests.models import options_of
from contests.site.submit import SubmitForm
from contests.site.viewer import Viewer
from contests.submissions.sources import Source, store_sources
from judging import files
from judging.queue import SourceFile
from runners.agent.rules.file_names import pasted_name
from runners.agent.rules.pythons import BY_DEFAULT
from runners.agent.running import INPUT_ROLE

SAMPLES, OWN_INPUT = "samples", "input"


def program_too_large() -> str:
    return _("A program for a run can have %(most)d kB. You can still submit it.") % {"most": LIMITS.run_source_bytes // 1000}


def input_too_large() -> str:
    return _("An input can have %(most)d kB.") % {"most": LIMITS.run_input_bytes // 1000}


class RunForm(SubmitForm):
    """`run` is the button that was pressed."""

    key = forms.CharField(widget=forms.HiddenInput, max_length=64, required=False)
    input = forms.CharField(required=False, strip=False)
    run = forms.ChoiceField(choices=[(SAMPLES, SAMPLES), (OWN_INPUT, OWN_INPUT)], required=False)

    def __init__(self, viewer: Viewer, data: QueryDict, uploads: Any) -> None:
        super().__init__(viewer, data, uploads)
        self._viewer = viewer

    def _ask(self, given: dict[str, Any]) -> None:
        """Ask nothing: a run that was a mistake costs nothing."""

    def clean(self) -> dict[str, Any]:
        given = super().clean()
        if self.errors:
            return given
        if sum(len(source.content) for source in given["sources"]) > LIMITS.run_source_bytes:
            raise forms.ValidationError(program_too_large())
        problem = self._problem(given)
        own_input = self._own_input(given["input"]) if given["run"] == OWN_INPUT else None
        if own_input is None and not problem.samples:
            raise forms.ValidationError(_("This problem has no sample to run. Type an input."))
        return given | {"runnable": problem, "own_input": own_input}

    def _problem(self, given: dict[str, Any]) -> Runnable:
        assignment, language = given["task"], given["tool"]
        if not options_of(self._viewer.contest).runs:
            raise forms.ValidationError(_("Runs are switched off here. You can still submit."))
        if not may_run(self._viewer, assignment):
            raise forms.ValidationError(_("You cannot run programs for this problem now."))
        version = self.versions.get(assignment.id)
        if problem := runnable(assignment, version, language=language.id):
            return problem
        if runnable(assignment, version):
            words = _("%(language)s cannot be run at the moment. You can still submit.")
            raise forms.ValidationError(words % {"language": language.title})
        raise forms.ValidationError(_("Programs for this problem cannot be run at the moment. You can still submit."))

    def _own_input(self, typed: str) -> bytes:
        """Return the input as a test has it. Browsers send CR LF, and people do not end their last line."""
        text = typed.replace("\r\n", "\n")
        if len(text.encode()) > LIMITS.run_input_bytes:
            raise forms.ValidationError(input_too_large())
        if text and not text.endswith("\n"):
            text += "\n"
        return text.encode()

    def start(self) -> UUID:
        """Start the run that a valid form describes, and return its id. Raises a Refusal."""
        given = self.cleaned_data
        language, own_input = given["tool"], given["own_input"]
        require_allowance(self.team)
        named = [Source(source.name or pasted_name(source.content, language), source.content) for source in given["sources"]]
        stored = list(store_sources(named, team=self.team.id))
        if own_input:
            kept = files.store(io.BytesIO(own_input), name=INPUT_ROLE, uploaded_by=self.team.id, most_bytes=len(own_input))
            stored.append(SourceFile(INPUT_ROLE, INPUT_ROLE, kept.id, kept.sha256))
        return start_run(
            self.team,
            given["runnable"],
            files=stored,
            language=language.id,
            own_input=own_input is not None,
            is_default=BY_DEFAULT in given["named"],
        )


def panel_facts(page: Context) -> dict[str, Any]:
    """Return what the form that submits needs to offer a run: its problem, and the sizes that the page's script checks."""
    form = page["form"]
    assignment = form.tasks.get(form["page"].value())
    limits = {
        "input_bytes": LIMITS.run_input_bytes,
        "input_refusal": input_too_large(),
        "program_bytes": LIMITS.run_source_bytes,
        "program_refusal": program_too_large(),
    }
    # The button and the result are two panels, and the answer costs a query.
    offers: dict[UUID, Runnable | None] = page["viewer"].once(_no_offers)
    if assignment and assignment.id not in offers:
        offers[assignment.id] = offer_for(page["viewer"], assignment)
    return {"runnable": offers[assignment.id] if assignment else None, "limits": limits}


def _no_offers(_viewer: Viewer) -> dict[UUID, Runnable | None]:
    return {}
