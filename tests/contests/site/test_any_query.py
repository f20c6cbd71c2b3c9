"""Whatever stands in the query of a page's address, the answer is one that was foreseen."""

import re
import sys
from pathlib import Path

import pytest
from django.urls import get_resolver

from contests.access import Role

READS = re.compile(r"\b(GET|query_params)\b")
METHODS = {"GET", "HEAD", "POST"}
ODD = ["\x00", "9" * 4301, "9" * 30, "s" + "9" * 4301]
NUMBERS = ["1", "9" * 30, "9" * 4301]
ENOUGH = 100
PAGES = ("contests/", "admin/contest/", "login", "api/v1/activities")


def pages(resolver, before=""):
    """Yield the route of each page of a contest, with the words that stand where its module reads a query."""
    for pattern in resolver.url_patterns:
        route = before + str(pattern.pattern)
        if hasattr(pattern, "url_patterns"):
            yield from pages(pattern, route)
        elif route.startswith(PAGES):
            view = getattr(pattern.callback, "cls", None) or getattr(pattern.callback, "view_class", pattern.callback)
            source = Path(str(sys.modules[view.__module__].__file__)).read_text(encoding="utf-8")
            reading = [line for line in source.splitlines() if READS.search(line)]
            yield route, sorted(set(re.findall(r'"(\w+)"', "".join(reading))) - METHODS)


@pytest.mark.slow
def test_no_query_and_no_number_is_an_error_of_ours(cup):
    cup.at("running")
    sent = cup.judged(cup.ravens, "Accepted")
    known = {"slug": "cup", "letter": "A", "problem": "A", "part": "input", "team": cup.ravens.id}
    asked = []
    for route, names in pages(get_resolver()):
        for number in NUMBERS if "<int:number>" in route else NUMBERS[:1]:
            address = re.sub(r"<\w+:(\w+)>", lambda found: str((known | {"number": number}).get(found[1], sent.id)), route)  # noqa: B023
            asked += [(address, {}), *((address, {name: value}) for name in names for value in ODD)]

    errors = []
    # The operators' pages send a team to their login before they read anything.
    of_teams = [call for call in asked if not call[0].startswith("admin/")]
    for role, calls in ((Role.TEAM, of_teams), (Role.JURY, asked)):
        client = cup.browser(role)
        client.raise_request_exception = False
        for address, query in calls:
            answer = client.get(f"/{address}", query)
            answer.getvalue()  # a streamed answer can fail late, and closes its file only when it is read
            if answer.status_code >= 500:
                errors.append((address, query))

    assert errors == []
    assert len(asked) > ENOUGH
