"""Join a contest with an account: by a button, or by the contest's code."""

from http import HTTPStatus
from typing import Any

from django import forms
from django.conf import settings
from django.contrib.auth.decorators import login_required
from django.http import Http404, HttpRequest, HttpResponse, HttpResponseBase
from django.shortcuts import redirect
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from contests.accounts import joining, personal_codes
from contests.accounts.admission import must_ask_to_join
from contests.errors import EnrolmentClosed
from contests.models import Activity
from contests.site import contest as contest_pages
from contests.site.accounts.forms import AccountPage, NameField, code_field, notice, redirect_after_joining
from contests.site.accounts.registration import WRONG_CODE, Register
from contests.site.wording import translated
from judging.transactions import joint_transaction


class JoinForm(forms.Form):
    """A team's name and, unless the contest is known and open to all, a code. A personal code needs no name."""

    code = code_field()
    name = NameField()
    personal_code = ""
    data: Any

    def __init__(self, *args: Any, contest: Activity | None, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.contest = contest
        if contest:
            del self.fields["code"]
        elif settings.OPENID:
            self.fields["name"].help_text = _("As the results will show it. With a personal code, the name on your slip is used.")

    def clean_code(self) -> None:
        typed = self.cleaned_data["code"]
        self.contest = joining.contest_with_code(typed)
        if self.contest is None and personal_codes.place_with_code(typed):
            self.personal_code = typed
        elif self.contest is None:
            raise forms.ValidationError(WRONG_CODE)

    def clean(self) -> None:
        """The list of contests sends a code alone. If that needs a name, propose one."""
        is_code_alone = "name" not in self.data
        if self.personal_code or is_code_alone:
            self.errors.pop("name", None)
        if is_code_alone:
            self.data = self.data.copy()
            self.data["name"] = self.initial.get("name", "")
            if self.contest:
                self.add_error("name", _("Check your name, and then join."))


class Join(AccountPage):
    """The page on which a logged-in user joins."""

    form_class = JoinForm

    def dispatch(self, request: HttpRequest, contest: Activity | None = None) -> HttpResponseBase:
        self.contest = contest
        self.account: Any = request.user
        if self.account.is_staff:
            return notice(request, _("Join"), _("Operators cannot take part. Log out first."), status=HTTPStatus.FORBIDDEN)
        self.extra_context = {"title": contest.title if contest else _("Join with a code"), "submit": _("Join")}
        return super().dispatch(request)

    def get_form_kwargs(self) -> dict[str, Any]:
        latest = self.account.participations.order_by("joined_at").values_list("name", flat=True).last()
        initial = {"code": self.request.GET.get("code"), "name": latest or self.account.get_full_name() or self.account.username}
        return super().get_form_kwargs() | {"contest": self.contest, "initial": initial}

    def form_valid(self, form: JoinForm) -> HttpResponse:
        try:
            if form.contest is None:
                joined = personal_codes.redeem(form.personal_code, self.account)
            else:
                with joint_transaction():
                    joined = joining.admit(form.contest, self.account, name=form.cleaned_data["name"])
        except EnrolmentClosed as refusal:
            form.add_error("code" if form.personal_code else "name", refusal.detail)
            return self.form_invalid(form)
        return redirect_after_joining(self.account, joined)


def by_code(request: HttpRequest) -> HttpResponseBase:
    """Ask for a code, and for a new account unless one is logged in."""
    return (Join.as_view() if request.user.is_authenticated else Register.as_view(by_code=True))(request)


@login_required
def by_button(request: HttpRequest, slug: str) -> HttpResponseBase:
    """Join a contest that is open to all. For any other, known or not, ask for a code."""
    if Activity.objects.filter(slug=slug, participants__user=request.user.pk).exists():
        return redirect("contest", slug)
    account: Any = request.user
    contest = joining.open_to_all().filter(slug=slug).first()
    # The reason for which it had to ask can have gone.
    if joining.is_waiting(account, slug) and (contest is None or must_ask_to_join(contest)):
        words = gettext_noop("You have asked to join. Wait for the $organisers to let you in. This page then opens by itself.")
        if joining.is_turned_away(account, slug):
            words = gettext_noop(
                "The $organisers did not let you in. If that is a mistake, say so. This page opens by itself if you are let in."
            )
        asked = Activity.objects.filter(slug=slug).first()
        return contest_pages.reloading(notice(request, _("Join"), translated(words, asked)))
    return Join.as_view()(request, contest=contest) if contest else redirect("join")


def contest_or_join(request: HttpRequest, slug: str) -> HttpResponse:
    """Show a contest's page. An account that can see it only after joining is asked to join."""
    try:
        return contest_pages.page(request, slug)
    except Http404:
        if request.user.is_authenticated and joining.open_to_all().filter(slug=slug).exclude(participants__user=request.user).exists():
            return redirect("join_contest", slug)
        if request.user.is_authenticated and joining.is_waiting(request.user, slug):
            return redirect("join_contest", slug)
        raise
