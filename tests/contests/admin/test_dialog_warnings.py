"""Warnings about pools and versions, each with a case that asks and one that does not.

Those about work without a runner are in tests/judging/alerts/test_asking_first.py.
"""

from dataclasses import replace

import pytest

from config.shared.database import database_now
from contests.language_versions.changing import Choices
from contests.language_versions.rules import Offer, Standing
from contests.pools.reservation import reserve
from judging.capacity import unequal_to_fallback
from runners.models import Pool
from runners.registration import note_pools
from tests import factories
from tests.support.jobs.machines import reference_runner
from tests.support.pages.open_forms import OpenForm

GCC = {"versions": {"cpp": "g++ 12"}}


@pytest.fixture
def operator(db):
    return factories.logged_in(factories.UserFactory(superuser=True))


@pytest.mark.parametrize(
    ("paused", "warning"),
    [(["lab"], "lab is paused"), (["hall"], "lab is not paused"), (["hall", "lab"], ""), ([], "")],
)
def test_a_merge_asks_if_only_one_of_the_pools_is_paused(operator, paused, warning):
    note_pools(["hall", "lab"])
    Pool.objects.filter(name__in=paused).update(paused_at=database_now(), paused_reason="Repairs")
    form = OpenForm(operator, f"/admin/runners/pool/{Pool.objects.get(name='hall').id}/rename/")

    assert form.send(name="lab") == (not warning)
    assert warning in form.errors


@pytest.mark.parametrize(("pool", "asks"), [("room", True), ("hall", False)])
def test_a_contest_asks_before_it_joins_a_reserved_pool(operator, pool, asks):
    final, other = factories.ActivityFactory(title="Final"), factories.ActivityFactory()
    reserve(final.id, runners=[factories.box().id], pool="room")
    note_pools(["hall"])
    form = OpenForm(operator, f"/admin/contests/activity/{other.id}/retag/")

    assert form.send(pools=[pool]) != asks
    assert ("room is reserved for Final." in form.errors) == asks


@pytest.mark.parametrize(
    ("tags", "judge", "warning"),
    [("spare", "a", ""), ("spare", "b", "judges differ"), ("lab", "a", "cannot be compared")],
)
def test_a_fallback_asks_if_it_has_other_judges_or_no_runner(db, tags, judge, warning):
    reference_runner("hall-1", judges={"golf@1": "a" * 64}, **GCC)
    reference_runner("spare-1", tags=[tags], judges={"golf@1": judge * 64}, **GCC)

    said = " ".join(unequal_to_fallback(Pool(name="default"), "spare"))

    assert bool(said) == bool(warning)
    assert warning in said


@pytest.mark.parametrize(
    ("lack", "warning"),
    [
        ({"libraries": frozenset()}, "Programs can no longer use: numpy."),
        ({"is_everywhere": False}, "A part of the contest has no runner with Python 3.15"),
        ({"connected": 0}, "is connected, so submissions will wait."),
    ],
)
def test_another_version_names_what_it_lacks(db, lack, warning):
    whole = Offer("3.15", workers=1, connected=1, libraries=frozenset({"numpy"}))
    choices = Choices(factories.ActivityFactory())

    def consequences(offer: Offer) -> list[str]:
        choices.standings = {"python3": Standing({offer.version: offer}, "3.11", whole.libraries)}
        return list(choices.consequences({"python3": offer.version}))

    [general] = consequences(whole)
    [_, special] = consequences(replace(whole, **lack))

    assert "takes the place of Python 3.11" in general
    assert warning in special
    assert list(choices.consequences({})) == []
