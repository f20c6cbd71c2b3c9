"""The key of a team's drafts. tests/system/browser/test_editor.py has the drafts themselves."""

import pytest
from django.test import Client

from tests.factories import StaffFactory, logged_in


@pytest.mark.quick
def test_only_the_team_gets_the_key_of_its_drafts(cup):
    cup.at("running")
    address = "/contests/cup/draft-key"
    first, again, other = (logged_in(team.user).get(address) for team in (cup.ravens, cup.ravens, cup.otters))

    assert first.json() == again.json()
    assert first.json()["key"] != other.json()["key"]
    assert "no-store" in first["Cache-Control"]
    assert Client().get(address).status_code == logged_in(StaffFactory(role="judge")).get(address).status_code == 404
