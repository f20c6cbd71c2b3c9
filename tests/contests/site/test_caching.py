"""Proxies may keep what a reader gets without a login, and nothing else."""

import pytest
from django.test import Client

from contests.visibility.access import Role
from tests.support.pages.shared_pages import shared_page

PUBLIC = "public, max-age=0, s-maxage=1, stale-while-revalidate=1"
PAGES = ["/", *(f"/contests/cup/{page}" for page in ("scoreboard", "hall", "problems", "problems/A", "statements"))]


def is_public(answer) -> bool:
    return "public" in answer.get("Cache-Control", "")


@pytest.mark.quick
def test_public_pages_set_no_cookie_and_name_what_they_depend_on(cup):
    cup.at("running")

    for path in PAGES:
        answer = Client().get(path)

        assert (answer.status_code, answer["Cache-Control"], dict(answer.cookies)) == (200, PUBLIC, {}), path
        assert {"Cookie", "Accept-Language"} <= set(answer["Vary"].split(", ")), path


@pytest.mark.parametrize("role", [Role.TEAM, Role.JURY])
def test_no_page_is_public_after_a_login(cup, role):
    cup.at("running")
    browser = cup.browser(role)

    for path in [*PAGES, "/contests/cup", "/contests/cup/colors.css", "/contests/cup/problems/A/samples.zip"]:
        answer = browser.get(path)
        answer.getvalue()  # closes a file

        assert answer["Cache-Control"].startswith(("private", "no-store")), path


def test_a_browser_may_store_nothing_that_it_got_after_a_login_but_pictures_and_styles(cup):
    cup.at("running")
    sent = cup.sent(cup.ravens)
    own = [f"/contests/cup/submissions/{sent.id}{end}" for end in ("", "/source")]
    of_both = [*PAGES, "/contests/cup/problems/A/samples.zip", "/account/password", f"/api/v1/activities/cup/submissions/{sent.id}"]
    of_the_jury = ["/admin/contest/cup/", "/admin/contest/cup/teams/", f"/admin/judging/submission/{sent.id}/change/"]
    team, jury = cup.browser(Role.TEAM), cup.browser(Role.JURY)

    for browser, paths in ((team, [*own, *of_both]), (jury, [*of_both, *of_the_jury])):
        for path in paths:
            answer = browser.get(path, follow=True)
            answer.getvalue()

            assert (answer.status_code, answer["Cache-Control"]) == (200, "private, no-store"), path
            if "html" in answer["Content-Type"]:
                assert "judging/logout." in answer.text, path
    assert team.get("/contests/cup/colors.css")["Cache-Control"] == "private, max-age=60"


def test_a_page_that_newcomers_share_is_not_stored_either(cup):
    cup.at("running")

    page = shared_page(cup.browser(Role.TEAM), "/problems/A")

    assert dict(page.headers)[b"cache-control"] == b"private, no-store"
    assert b"judging/logout." in page.body


def test_neither_a_refusal_nor_a_form_is_public(cup):
    cup.at("before")
    paths = ["/login", "/contests/cup/problems/A", "/contests/cup/colors.css", "/contests/unknown"]
    assert [path for path in paths if is_public(Client().get(path))] == []

    cup.activity.public = False
    cup.at("running")

    assert [path for path in PAGES if is_public(Client().get(path))] == ["/"]


def test_of_the_shared_pages_only_those_without_blanks_are_public(cup):
    cup.at("running")

    strangers = dict(shared_page(Client(), "/scoreboard").headers)
    login = dict(shared_page(Client(), "/login").headers)
    teams = [dict(shared_page(cup.browser(Role.TEAM), door).headers) for door in ("/problems/A", "/colors.css")]

    assert strangers[b"cache-control"] == PUBLIC.encode()
    assert {b"Cookie", b"Accept-Language", b"Accept-Encoding"} <= set(strangers[b"vary"].split(b", "))
    assert b"set-cookie" not in strangers
    assert [b"private" in headers[b"cache-control"] for headers in (login, *teams)] == [True, True, True]
