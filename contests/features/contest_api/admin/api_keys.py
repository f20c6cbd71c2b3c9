"""The page where a director connects tools: the Contest API's address, and keys to make and revoke."""

from django import forms
from django.conf import settings
from django.contrib import messages
from django.core.exceptions import PermissionDenied
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.urls import reverse
from unfold.widgets import UnfoldAdminSelectWidget, UnfoldAdminTextInputWidget

from config.shared.limit import is_for_single_contests
from config.shared.pages.not_done import with_form_status
from contests.admin.shared.page import contest_page, limit_in, note, shown
from contests.admin.submissions.downloads import READ_SOURCE
from contests.features.contest_api.keys import create_key
from contests.models import Activity, KeyRole
from contests.site.viewer import Viewer

READ = ("judging.view_submission", READ_SOURCE, "contests.view_clarification")
WRITE = (*READ, "contests.answer_clarification")
NEEDS: dict[str, tuple[str, ...]] = {KeyRole.PUBLIC: (), KeyRole.ANALYST: READ, KeyRole.JUDGE: WRITE, KeyRole.ADMIN: WRITE}
"""A key can do no more than the operator who makes it."""


class KeyForm(forms.Form):
    """A new key."""

    name = forms.SlugField(
        max_length=60,
        widget=UnfoldAdminTextInputWidget,
        help_text="The tool's user name, such as resolver.",
        error_messages={"invalid": "Use only letters, digits and hyphens."},
    )
    role = forms.ChoiceField(
        choices=[("", "Choose one"), *KeyRole.choices], widget=UnfoldAdminSelectWidget, help_text="The resolver and a shadow need Analyst."
    )


@contest_page("contests.change_activity")
def page(request: HttpRequest, viewer: Viewer) -> HttpResponse:
    """A new key is shown once, in the answer to its POST."""
    contest, form, made = viewer.contest, KeyForm(request.POST or None), {}
    if "revoke" in request.POST:
        _revoke(request, contest)
        return HttpResponseRedirect(request.path)
    if form.is_valid() and contest.api_keys.filter(name=form.cleaned_data["name"]).exists():
        form.add_error("name", "A key has this name already. Revoke it, or choose another name.")
    if form.is_valid():
        made, form = _create(request, contest, **form.cleaned_data), KeyForm()
    address = request.build_absolute_uri(settings.PUBLIC_URL + reverse("ccs_contest", args=[contest.slug]))
    facts = {"form": form, "made": made, "address": address, "keys": contest.api_keys.order_by("name")}
    answer = shown(request, "contest_api/api_keys.html", viewer, "Contest API", **facts)
    return answer if made else with_form_status(request, answer)


def _create(request: HttpRequest, contest: Activity, *, name: str, role: str) -> dict[str, str]:
    # A colleague's key would go on working after she has been removed.
    if not request.user.has_perms(NEEDS[role]) or is_for_single_contests(limit_in(request)):
        raise PermissionDenied
    secret = create_key(contest, name=name, role=role)
    note(request, contest, f"Made the Contest API key {name} ({role}).")
    return {"name": name, "secret": secret}


def _revoke(request: HttpRequest, contest: Activity) -> None:
    for key in contest.api_keys.all():
        if str(key.id) == request.POST["revoke"]:
            key.delete()
            note(request, contest, f"Revoked the Contest API key {key.name}.")
            messages.success(request, f"The key {key.name} no longer works.")
