"""Lets the form that submits a program offer to run it."""

from django import template

from contests.runs.runnable import Runnable
from contests.site.runs.offer import offer_for
from contests.site.submit import SubmitForm
from contests.site.viewer import Viewer

register = template.Library()


@register.simple_tag
def run_offer(viewer: Viewer, form: SubmitForm) -> Runnable | None:
    """Return the problem on whose page the form stands, if the reader can run programs at it."""
    assignment = form.tasks.get(form["page"].value())
    return offer_for(viewer, assignment) if assignment else None
