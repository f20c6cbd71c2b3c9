"""In any order of reserving, borrowing, retagging, reinstalling and giving back, the dialogs tell the truth.

The expected places are read from the dialogs' own words. A further test checks the words against
the rule, because a dialog and its change could be wrong alike.
"""

import random
import re

import pytest

from contests.models import Activity, Reservation
from contests.pools import reservation, routing
from judging import queue
from judging.models import Job
from runners.models import Loan, Pool, Runner, RunnerState, lent_to, pools_of, reserved_loans
from tests import factories
from tests.support.pages.open_forms import OpenForm

pytestmark = pytest.mark.django_db
STEPS = 30


def live_runners():
    return Runner.objects.filter(state=RunnerState.APPROVED).order_by("name")


def places():
    runners = {runner.name: set(runner.pools) for runner in live_runners()}
    return runners | {contest.title: set(pools_of(contest.pools)) for contest in Activity.objects.all()}


def text_of(dialog):
    return " ".join(dialog.form.get_text(" ").split())


def confirm(dialog, **typed):
    assert dialog.send(**typed) or dialog.send(**typed, anyway="on"), dialog.errors


def pool_dialog(client, pool, action):
    return OpenForm(client, f"/admin/runners/pool/{Pool.objects.get(name=pool).pk}/{action}/")


def promised(text):
    """Return the places that the dialog "Give runners back" names."""
    said = {}
    for pools, names in re.findall(r"Back to ([^:.]+): ([^.]+)\.", text):
        said |= {name: set(pools.split(", ")) for name in re.findall(r"pc-\d", names)}
    for title, pools in re.findall(r"(Cup|Exam) (?:goes back to|stays in) ([^.]+)\.", text):
        said[title] = set(pools.split(", "))
    return said


class Operator:
    """Each step uses one dialog, and returns the places that it was promised."""

    def __init__(self, client, chance):
        self.client, self.chance = client, chance

    def some(self, rows):
        return self.chance.sample(list(rows), min(len(rows), self.chance.randint(1, 2)))

    def pools(self):
        return list(Pool.objects.order_by("name").values_list("name", flat=True))

    def reserve(self):
        contests = Activity.objects.filter(reservation=None).order_by("slug")
        runners = self.some(live_runners().exclude(id__in=reserved_loans().values("runner")))
        if not contests or not runners:
            return {}
        contest, pool = self.chance.choice(contests), f"room-{self.chance.getrandbits(32)}"
        dialog = OpenForm(self.client, f"/admin/contests/activity/{contest.id}/reserve/")
        confirm(dialog, pool=pool, runners=[runner.id for runner in runners])
        return {name: {pool} for name in [contest.title, *(runner.name for runner in runners)]}

    def borrow(self):
        pool, runner = self.chance.choice(self.pools()), self.chance.choice(live_runners())
        dialog = pool_dialog(self.client, pool, "retag-runners")
        confirm(dialog, runners=[*dialog.values.get("runners", []), runner.id], is_loan="on")
        return {runner.name: runner.pools | {pool}}

    def retag(self):
        row = self.chance.choice([*live_runners(), *Activity.objects.order_by("slug")])
        is_runner = isinstance(row, Runner)
        name = row.name if is_runner else row.title
        kept = places()[name] if self.chance.random() < 0.6 else set()
        pools = kept | set(self.some(self.pools()))
        model = "runners/runner" if is_runner else "contests/activity"
        confirm(OpenForm(self.client, f"/admin/{model}/{row.id}/retag/"), pools=sorted(pools))
        return {name: pools}

    def reinstall(self):
        old = self.chance.choice(live_runners())
        loans = set(map(str, old.loans.values_list("pool", "pools_before")))
        queue.revoke(old.id, by="user:1", reason="Its disk broke.")
        key = factories.pending_box(name=old.name, tags=tuple(self.some(self.pools())))
        dialog = OpenForm(self.client, f"/admin/runners/runner/{key.id}/approve/")
        text, takes_place = text_of(dialog), self.chance.random() < 0.7
        confirm(dialog, compared="on", takes_pools="on" if takes_place else False)
        if takes_place:
            assert set(map(str, key.runner.loans.values_list("pool", "pools_before"))) == loans
            assert f"in {', '.join(sorted(old.pools))} is revoked" in text
            return {old.name: set(old.pools)}
        pools = re.findall(r"(?:It asks for|it will serve) ([^.]+)\.", text)[-1].split(", ")
        assert not Reservation.objects.filter(pool__in=pools).exists()
        return {old.name: set(pools)}

    def give_back(self):
        reserved = set(Reservation.objects.values_list("pool", flat=True))
        pools = [pool for pool in self.pools() if pool in reserved or lent_to(pool).exists()]
        if not pools:
            return {}
        pool = self.chance.choice(pools)
        dialog = pool_dialog(self.client, pool, "give-back")
        said = promised(text_of(dialog))
        confirm(dialog)
        assert not Loan.objects.filter(pool=pool).exists()
        assert pool not in reserved or not live_runners().filter(tags__contains=[pool]).exists()
        return said


@pytest.fixture
def site(db):
    for number, tags in enumerate([("hall",), ("hall",), ("hall", "lab"), ("lab",), ()]):
        factories.box(name=f"pc-{number}", tags=tags)
    factories.ActivityFactory(slug="exam", title="Exam")
    return factories.ActivityFactory(slug="cup", title="Cup", pools=["hall"])


@pytest.mark.exhaustive
@pytest.mark.parametrize("seed", range(3))
def test_every_runner_and_contest_is_where_the_dialog_said(client, site, seed):
    operator = Operator(client, random.Random(seed))
    steps = [operator.reserve, operator.borrow, operator.retag, operator.reinstall, operator.give_back]
    done = []

    for _ in range(STEPS):
        step = operator.chance.choice(steps)
        done.append(step.__name__)
        expected = places() | step()

        assert places() == expected, done


@pytest.fixture
def room(site):
    return reservation.reserve(site.id, runners=[runner.id for runner in live_runners()[:2]], pool="room")


@pytest.mark.exhaustive
def test_a_reinstalled_runner_and_a_retagged_contest_go_home(client, site, room):
    before = places()
    queue.revoke(live_runners()[0].id, by="user:1", reason="Its disk broke.")
    key = factories.pending_box(name="pc-0")
    approving = OpenForm(client, f"/admin/runners/runner/{key.id}/approve/")
    assert "its place in the reservation of room" in text_of(approving)
    assert "takes_pools" not in approving.values
    confirm(approving, compared="on", takes_pools="on")
    routing.retag_activity(site.id, pools=["room", "default"])

    dialog = pool_dialog(client, "room", "give-back")
    said = promised(text_of(dialog))
    confirm(dialog)

    assert said == {"pc-0": {"hall"}, "pc-1": {"hall"}, "Cup": {"default", "hall"}}
    assert places() == before | said


def test_giving_back_asks_again_after_a_retag(client, room):
    dialog = pool_dialog(client, "room", "give-back")
    queue.retag(live_runners()[0].id, tags=["room", "default"])

    assert not dialog.send()

    assert promised(text_of(dialog))["pc-0"] == {"default", "hall"}


def test_returning_a_job_asks_again_if_it_has_another_lease(client):
    receipt = factories.submission()
    factories.claimed(factories.box())
    dialog = OpenForm(client, f"/admin/judging/job/{receipt.job}/give-back/")
    queue.give_back(receipt.job, by="user:1", reason="")
    factories.claimed(factories.box(name="sound"))

    assert not dialog.send()

    assert "sound" in text_of(dialog)
    assert Job.objects.get(id=receipt.job).state == "running"
    assert dialog.send()


@pytest.mark.parametrize("action", ["reserve", "borrow"])
def test_choosing_runners_asks_again_after_a_retag(client, site, action):
    runner = live_runners()[3]
    if action == "reserve":
        dialog = OpenForm(client, f"/admin/contests/activity/{site.id}/reserve/")
    else:
        dialog = pool_dialog(client, "hall", "retag-runners")
    chosen = [*dialog.values.get("runners", []), runner.id]
    queue.retag(runner.id, tags=["finals"])

    assert not dialog.send(runners=chosen)

    assert "Something has changed" in text_of(dialog)
    assert "pc-3: finals" in text_of(dialog)
    confirm(dialog, runners=chosen)


@pytest.mark.parametrize("door", ["dialog", "call", "another pool"])
def test_a_key_stays_in_the_room_that_it_asked_for_only_if_an_operator_chose_that(client, room, door):
    key = factories.pending_box(name="pc-9", tags=("room",))
    if door == "dialog":
        dialog = OpenForm(client, f"/admin/runners/runner/{key.id}/retag/")
        confirm(dialog, pools=["lab", "room"])
    elif door == "call":
        queue.retag(key.id, tags=["lab", "room"])
    else:
        dialog = pool_dialog(client, "lab", "retag-runners")
        confirm(dialog, runners=[*dialog.values["runners"], key.id])

    queue.approve(key.id)

    assert places()["pc-9"] == ({"lab"} if door == "another pool" else {"lab", "room"})
