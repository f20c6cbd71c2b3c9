"""Whatever stands in the query of a page's address, the answer is one that was foreseen."""

import re
import sys
from pathlib import Path
from urllib.parse import urlencode

import pytest

from contests.visibility.access import Role
from tests.support.pages.routes import filled, routes_below, walk

READS = re.compile(r"\b(GET|query_params)\b")
METHODS = {"GET", "HEAD", "POST"}
ODD = ["\x00", "9" * 4301, "9" * 30, "s" + "9" * 4301]
NUMBERS = ["1", "9" * 30, "9" * 4301]
ENOUGH = 100
PAGES = ("contests/", "admin/contest/", "login", "api/v1/activities")


def pages():
    """Yield the route of each page of a contest, with the words that stand where its module reads a query."""
    for route, pattern in routes_below("").items():
        if route.startswith(PAGES):
            view = getattr(pattern.callback, "cls", None) or getattr(pattern.callback, "view_class", pattern.callback)
            source = Path(str(sys.modules[view.__module__].__file__)).read_text(encoding="utf-8")
            reading = [line for line in source.splitlines() if READS.search(line)]
            yield route, sorted(set(re.findall(r'"(\w+)"', "".join(reading))) - METHODS)


@pytest.mark.exhaustive
def test_no_query_and_no_number_is_an_error_of_ours(cup):
    cup.at("running")
    sent = cup.judged(cup.ravens, "Accepted")
    known = {"slug": "cup", "letter": "A", "problem": "A", "part": "input", "team": cup.ravens.id}
    asked = []
    for route, names in pages():
        for number in NUMBERS if "<int:number>" in route else NUMBERS[:1]:
            address = filled(f"/{route}", known | {"number": number}, otherwise=sent.id)
            queries = [urlencode({name: value}) for name in names for value in ODD]
            asked += [address, *(f"{address}?{query}" for query in queries)]

    errors = []
    # The operators' pages send a team to their login before they read anything.
    of_teams = [address for address in asked if not address.startswith("/admin/")]
    for role, addresses in ((Role.TEAM, of_teams), (Role.JURY, asked)):
        visits = walk(cup.browser(role), addresses)
        errors += [address for address, answer, _ in visits if answer.status_code >= 500]

    assert errors == []
    assert len(asked) > ENOUGH
