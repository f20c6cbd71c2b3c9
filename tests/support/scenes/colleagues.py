"""Invite a colleague through the pages."""

from django.test import Client

from tests.support.pages.reading import texts

PASSWORD = "seven herons wade"


def link_in(answer) -> str:
    [link] = texts(answer, ".az-secret code")
    return link


def invite(teacher: Client, contest, name: str = "Second teacher") -> str:
    return link_in(teacher.post(f"/admin/contests/activity/{contest.id}/add-teacher/", {"name": name}))


def accepting(link: str, login: str = "second", *, password: str = PASSWORD) -> Client:
    """Return the browser of a new account that has accepted."""
    browser = Client()
    assert browser.post(link, {"username": login, "password1": password, "password2": password}).status_code == 302
    return browser
