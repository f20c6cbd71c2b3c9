"""The one-time link that creates the first administrator. The data folder keeps the hash of its token."""

import hashlib
import secrets
from http import HTTPStatus
from pathlib import Path
from typing import Any

from django.conf import settings
from django.contrib import admin
from django.contrib.auth import login
from django.contrib.auth.forms import UserCreationForm
from django.contrib.auth.hashers import UNUSABLE_PASSWORD_PREFIX
from django.contrib.auth.models import User
from django.db import transaction
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.template.response import TemplateResponse
from django.views.decorators.cache import never_cache
from unfold.widgets import BASE_INPUT_CLASSES

from config.shared.accounts import demo_passwords
from config.shared.contests import contests
from config.shared.pages.not_done import form_status

ROUTE = "admin/setup/"
"""`reverse` would load every page into the supervisor of `start`, which serves none."""


class AdministratorForm(UserCreationForm):
    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, instance=User(is_staff=True, is_superuser=True), **kwargs)
        for field in self.fields.values():
            field.widget.attrs["class"] = " ".join(BASE_INPUT_CLASSES)
            field.help_text = ""
        self.fields["password1"].help_text = "At least 8 characters, and hard to guess."

    def clean_username(self) -> str:
        login: str = self.cleaned_data["username"]
        if contests().account_named(login):
            raise User().unique_error_message(User, ["username"])
        return login

    def clean_password1(self) -> str:
        password = self.cleaned_data["password1"]
        if password in demo_passwords.PUBLISHED.values():
            self.add_error("password1", "This password is the demo's, and everybody knows it.")
        return password


def new_link() -> str | None:
    """End any earlier link. Return the path of a new one, or None if an administrator can log in."""
    _hash_file().unlink(missing_ok=True)
    if _has_administrator():
        return None
    token = secrets.token_urlsafe(24)
    _hash_file().write_text(_hash(token))
    return f"/{ROUTE}?token={token}"


@never_cache
def create(request: HttpRequest) -> HttpResponse:
    """Ask for a name and a password, make the account, and log it in."""
    if not is_valid(request.GET.get("token", "")):
        return _page(request, None)
    form = AdministratorForm(request.POST if request.method == "POST" else None)
    if not form.is_valid():
        return _page(request, form)
    try:
        with transaction.atomic():
            _hash_file().unlink()  # of two requests at once, only one can
            account = form.save()
    except FileNotFoundError:
        return _page(request, None)
    login(request, account, backend=settings.AUTHENTICATION_BACKENDS[0])
    request.opened = account  # type: ignore[attr-defined] # for LoginPolicy
    return redirect(contests().first_page())


def _page(request: HttpRequest, form: AdministratorForm | None) -> HttpResponse:
    context = admin.site.each_context(request) | {"form": form, "title": "Create the administrator"}
    return TemplateResponse(
        request, "admin/first_administrator.html", context, status=form_status(request) if form else HTTPStatus.NOT_FOUND
    )


def is_valid(token: str) -> bool:
    return is_newest(token) and not _has_administrator()


def is_newest(token: str) -> bool:
    """Return True if this is the token of the last link, and that has created no administrator."""
    try:
        return secrets.compare_digest(_hash_file().read_text(), _hash(token))
    except FileNotFoundError:
        return False


def _has_administrator() -> bool:
    return User.objects.filter(is_superuser=True, is_active=True).exclude(password__startswith=UNUSABLE_PASSWORD_PREFIX).exists()


def _hash_file() -> Path:
    return settings.DATA_DIR / "setup-link.sha256"


def _hash(token: str) -> str:
    return hashlib.sha256(token.encode()).hexdigest()
