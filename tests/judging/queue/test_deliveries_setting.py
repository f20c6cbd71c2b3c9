"""ASSIZE_DELIVERIES is the number of leases for new problems."""

import pytest

from config.settings import _limits
from judging.models import Problem

pytestmark = pytest.mark.quick


def test_a_new_problem_follows_it_and_a_stored_one_does_not(db, settings, monkeypatch):
    Problem.objects.create(slug="old")
    monkeypatch.setenv("ASSIZE_DELIVERIES", "2")
    settings.LIMITS = _limits()

    Problem.objects.create(slug="new")

    assert dict(Problem.objects.values_list("slug", "max_deliveries")) == {"old": 5, "new": 2}


@pytest.mark.parametrize(("given", "taken"), [("0", 5), ("100000", 32767)])
def test_a_number_that_no_problem_can_have_stops_no_site(monkeypatch, given, taken):
    monkeypatch.setenv("ASSIZE_DELIVERIES", given)

    with pytest.warns(UserWarning, match="ASSIZE_DELIVERIES"):
        assert _limits().deliveries == taken
