"""The pages about runners and the queue say what is so."""

from datetime import timedelta

import pytest

from config.shared.admin.html import countdown
from config.shared.database import database_now
from runners.models import Pool, Runner, RunnerState
from tests import factories
from tests.support.pages.reading import texts, words

pytestmark = pytest.mark.django_db(transaction=True)
RUNNERS = "/admin/runners/runner/"


@pytest.fixture
def admin():
    return factories.logged_in(factories.UserFactory(superuser=True))


def runner(name, **columns):
    usual = {"state": RunnerState.APPROVED, "last_seen_at": database_now(), "tags": ["hall"]}
    return factories.RunnerFactory(name=name, **usual | columns)


def bulk(admin, action):
    chosen = list(Runner.objects.values_list("id", flat=True))
    return admin.post(RUNNERS, {"action": f"{action}_many", "_selected_action": chosen})


@pytest.mark.parametrize("rows", ["runners/pool", "runners/runner", "judging/job"])
def test_the_poll_of_a_deleted_rows_page_gets_no_other_page(admin, rows):
    address = f"/admin/{rows}/00000000-0000-7000-8000-000000000000/change/"

    assert admin.get(address, headers={"HX-Request": "true"}).status_code == 404
    assert admin.get(address).status_code == 302


def test_a_runner_whose_only_pool_is_paused_is_not_called_idle(admin):
    factories.PoolFactory(name="hall")
    Pool.objects.filter(name="hall").update(paused_at=database_now())
    runner("hall-1")
    runner("hall-2", tags=["hall", "lab"])

    assert texts(admin.get(RUNNERS), ".az-state .az-badge") == ["pool paused", "idle"]


def test_a_revoked_key_has_no_pool_and_no_speed_and_is_not_retagged(admin):
    runner("hall-1", speed_ms=100)
    runner("old-1", speed_ms=50, tags=["attic"], state=RunnerState.REVOKED, revoked_at=database_now())

    [listed] = texts(admin.get(RUNNERS), "tr.data-row:last-child:-soup-contains(old-1)")

    assert ("attic" in listed, "%" in listed) == (False, False)
    assert "1 runner; 0 jobs" in words(bulk(admin, "retag"))


def test_approving_several_runners_lists_each_once(admin):
    for name in ("new-1", "new-2"):
        factories.pending_box(name=name)

    assert " ".join(texts(bulk(admin, "approve"), ".az-effects")).count("new-1") == 1


def test_leases_are_found_by_their_runners_name(admin):
    factories.submission()
    factories.claimed(factories.box(name="hall-1"))

    found = [texts(admin.get(f"/admin/judging/delivery/?q={name}"), "tr.data-row") for name in ("hall-1", "lab-1")]

    assert list(map(len, found)) == [1, 0]


@pytest.mark.parametrize(("seconds", "said"), [(0, "expired just now"), (3, "expired 3 s ago")])
def test_an_overdue_lease_is_called_expired(seconds, said):
    now = database_now()

    assert said in countdown(now - timedelta(seconds=seconds), now)
