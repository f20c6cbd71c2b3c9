"""Every page of the operators' site that a link or a button leads to, from the first page on."""

import html
import re
from urllib.parse import urljoin, urlsplit

import pytest

from contests.features.comments import changes
from contests.lines import Place
from contests.models import Clarification, ContestSubmission
from contests.visibility.access import Role
from judging import rejudging
from judging.rejudging import Wanted
from tests import factories

LINK = re.compile(r'(?:href|hx-get)="([^"#]+)')
# The manual has its own tests, and to ask for it would begin to render it.
NOT_PAGES = ("/static/", "/admin/logout", "/api/", "/manual/")
ENOUGH = 150


def kind_of(address: str) -> str:
    """Return an address without ids and chosen values: one page of each kind is enough."""
    return re.sub(r"[0-9a-f]{8}-[0-9a-f-]{27}|/\d+/|=[^&]*", "*", address)


def walk(client, start):
    """Return the status of one page of each kind."""
    todo, statuses = {kind_of(start): start}, {}
    while left := [kind for kind in todo if kind not in statuses]:
        address = todo[left[0]]
        answer = client.get(address, follow=True)
        statuses[left[0]] = answer.status_code
        if "html" in answer.headers.get("Content-Type", ""):
            for link in LINK.findall(answer.content.decode()):
                found = urljoin(answer.request["PATH_INFO"], html.unescape(link))
                if not urlsplit(found).netloc and not found.startswith(NOT_PAGES):
                    todo.setdefault(kind_of(found), found)
    return statuses


@pytest.mark.exhaustive
def test_every_link_leads_to_a_page(cup):
    cup.at("running")
    sent = cup.judged(cup.ravens, "Wrong answer", props={"failedTest": 1})
    cup.sent(cup.otters)
    commented = ContestSubmission.objects.get(id=sent.id)
    changes.comment(commented, Place(1, 1), "Why 1?", by="user:1")
    changes.answer(commented, Place(1, 1), "It is the sum.")
    factories.pending_box()
    Clarification.objects.create(activity=cup.activity, team=cup.ravens, question="Why?")
    rejudging.begin([sent.id], by="user:1", wanted=Wanted(reason="again"))

    statuses = walk(cup.browser(Role.JURY), "/admin/")

    assert {kind: status for kind, status in statuses.items() if status >= 400} == {}
    assert len(statuses) > ENOUGH
    assert {f"/admin/contest/cup/{page}" for page in ("problems/write", "similar/", "teams/addresses/")} <= statuses.keys()
