"""No page of a class, and no dialog on one, speaks of teams, a jury or a contest."""

import re
from urllib.parse import urljoin, urlsplit

import pytest
from bs4 import BeautifulSoup
from django.urls import resolve

from config.shared.database import database_now
from contests.models import Clarification
from contests.visibility.access import Role
from runners.models import Runner
from tests.factories import ActivityFactory
from tests.support.pages.reading import attributes, links, texts
from tests.support.scenes.classes import as_class

WORD = re.compile(
    r".{0,40}\b(?:teams?|jury|contests?|clarifications?|affiliations?|seats?|disqualify"
    r"|(?<!take )(?<!takes )(?<!no )parts?(?! of))\b.{0,40}",
    re.IGNORECASE,
)
OTHER_THINGS = re.compile(
    r"All contests|Problems of contests|names the columns: [^.]*"
    r"|[Cc]ontest (?:package|system|API)|--contest|contest\.(?:json|yaml)|\S*/contests?/\S*"
)
"""These mean the same in a class."""
FOLLOWED = re.compile(r"/admin/contest/cup/|/contests/cup")


def shown_text(answer) -> str:
    page = BeautifulSoup(answer.content.decode(), "html.parser")
    for unseen in page.select("script, style, template, .material-symbols-outlined, [name=kind]"):
        unseen.decompose()
    hints = [one.get(name, "") for name in ("placeholder", "aria-label", "title") for one in page.select(f"[{name}]")]
    return OTHER_THINGS.sub("", " ".join(" | ".join([page.get_text(" "), *hints]).split()))


def wrong_words(browser, start: str) -> dict[str, list[str]]:
    """Follow the links to one page of each route, and open each dialog."""
    wrong, opened, waiting = {}, set(), [start]
    while waiting:
        address = waiting.pop(0)
        route = resolve(urlsplit(address).path).view_name
        if route in opened:
            continue
        opened.add(route)
        answer = browser.get(address, follow=True)
        if answer.streaming:
            answer.getvalue()  # closes its file
        if answer.streaming or not answer.get("Content-Type", "").startswith("text/html"):
            continue
        if found := WORD.findall(shown_text(answer)):
            wrong[route] = found
        dialogs = re.findall(r'hx-get="(/admin/[^"?]+)"', answer.content.decode())
        waiting += [*filter(FOLLOWED.match, (urljoin(address, link) for link in links(answer))), *dialogs]
    return wrong


@pytest.mark.exhaustive
def test_a_class_never_says_team(cup, client):
    as_class(cup).at("running")
    cup.judged(cup.ravens, "Wrong answer")
    Clarification.objects.create(activity=cup.activity, team=cup.ravens, question="Why?")
    pupil = cup.browser(Role.TEAM)

    wrong = wrong_words(client, "/admin/contest/cup/") | wrong_words(pupil, "/contests/cup")
    for phase in ("before", "results shown"):
        cup.at(phase)
        for browser, address in ((client, "/admin/contest/cup/"), (pupil, "/contests/cup")):
            if found := WORD.findall(shown_text(browser.get(address))):
                wrong[phase, address] = found

    assert not wrong, "\n".join(map(str, wrong.items()))
    buttons = texts(client.get(f"/admin/contest/cup/teams/{cup.ravens.id}/"), ".az-acts a")
    assert [label for label in buttons if label in {"Delete", "Erase"}] == ["Erase"]


def test_judging_is_folded_in_a_class_while_a_runner_can_judge_it(cup, client):
    as_class(cup)
    is_open = "details.az-nav[open] > summary"
    assert [text.split()[0] for text in texts(client.get("/admin/contest/cup/"), is_open)] == ["Judging"]

    cup.judged(cup.ravens, "Accepted")
    Runner.objects.update(last_seen_at=database_now())

    assert texts(client.get("/admin/contest/cup/"), is_open) == []


def test_a_contest_s_name_switches_and_classes_come_first(cup, client):
    club = ActivityFactory(slug="club")
    address = f"/admin/contest/{club.slug}/"
    assert attributes(client.get(address), ".az-switch a", "href")[0] == address

    as_class(cup)

    assert attributes(client.get(address), ".az-switch a", "href")[0] == "/admin/contest/cup/"
