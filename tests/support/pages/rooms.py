"""A contest that is confined to a room, and browsers at its seats."""

import pytest

from contests.models import ContestOptions
from tests import factories
from tests.support.pages.reading import words

SEAT, NEXT_SEAT, HOME = "10.1.2.3", "10.1.2.4", "192.0.2.9"
PAGE = "/contests/cup/problems/A"


@pytest.fixture
def exam(cup):
    cup.at("running")
    ContestOptions.objects.create(activity=cup.activity, networks=["10.1.2.0/24"], one_computer=True, runs=True)
    return cup


def at(address, client):
    client.defaults["REMOTE_ADDR"] = address
    return client


def browser(team, address):
    return at(address, factories.logged_in(team.user))


def seated(team, address=SEAT):
    client = browser(team, address)
    assert "Use this computer" in words(client.get(PAGE))
    assert client.post("/contests/cup/computer", {"next": PAGE}).url == PAGE
    return client
