"""Lets the form that submits a program offer to run it."""

from django import template
from django.conf import settings

from contests.runs.runnable import Runnable
from contests.site.runs.form import input_too_large, program_too_large
from contests.site.runs.offer import offer_for
from contests.site.submit import SubmitForm
from contests.site.viewer import Viewer

register = template.Library()


@register.simple_tag
def run_offer(viewer: Viewer, form: SubmitForm) -> Runnable | None:
    """Return the problem on whose page the form stands, if the reader can run programs at it."""
    assignment = form.tasks.get(form["page"].value())
    return offer_for(viewer, assignment) if assignment else None


@register.simple_tag
def run_limits() -> dict[str, object]:
    """Return the sizes that the page's script checks before it sends a run, and their refusals."""
    return {
        "input_bytes": settings.LIMITS.run_input_bytes,
        "input_refusal": input_too_large(),
        "program_bytes": settings.LIMITS.run_source_bytes,
        "program_refusal": program_too_large(),
    }
