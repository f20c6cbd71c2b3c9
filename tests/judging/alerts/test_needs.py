"""The number of workers that a pool needs, and the remedies and questions that follow from that."""

import re
from datetime import timedelta

import pytest

from contests.models import Activity, ContestOptions, Reservation
from contests.pools import reservation
from contests.pools.routing import retag_activity
from judging import queue
from judging.admin.pool_rows import pool_rows, with_tiles
from judging.alerts import incidents
from judging.alerts.messages import ended_paragraphs
from judging.alerts.news import news_for
from judging.capacity.survey import Survey
from judging.models import Incident
from runners.models import Pool, Runner
from tests import factories
from tests.support.jobs.fleets import Fleet
from tests.support.jobs.pool_steps import UNSAFE, alerts, judge, lend, move, runners
from tests.support.jobs.queue import claimed
from tests.support.jobs.three_pools import ThreePools
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import links, texts, words

SENIORS = "/admin/contest/seniors/"


@pytest.fixture
def site(transactional_db, still_clock):
    """Seniors runs, and needs 9 of the hall's 12 runners. Juniors runs, and needs the lab's 2."""
    site = ThreePools(still_clock)
    judge(site, "hall", 225)
    judge(site, "lab", 50)
    return site


@pytest.fixture
def operator(site):
    return factories.logged_in(factories.UserFactory(superuser=True))


def last(count):
    return Runner.objects.filter(name__in=[f"hall-{12 - number}" for number in range(count)])


def cut(site, count, **ago):
    last(count).update(last_seen_at=site.clock.now() - timedelta(**ago or {"minutes": 4}))


def twin(site, pools=("hall",), slug="twin", *, seconds=225):
    """Add a contest like Seniors."""
    own = dict(site.works), dict(site.teams)
    contest = site._contest(slug, "hall", site.clock.now())
    if seconds:
        judge(site, "hall", seconds)
    site.works, site.teams = own
    retag_activity(contest.id, pools=list(pools))
    return contest


def two_pools(site):
    retag_activity(site.seniors.id, pools=["hall", "spare"])
    cut(site, 9)


def twin_with_a_second_pool(site):
    twin(site, ["hall", "spare"], seconds=25)
    last(6).update(tags=["spare"])


def homework(site):
    ContestOptions.objects.create(activity=twin(site), kind="class")


CASES = {
    # Workers, needed, and the runners on offer. test_pool_states.py has the situations of a single pool.
    "two pools": (two_pools, 9, 9, 0),
    "another's second pool": (twin_with_a_second_pool, 6, 9, 3),
    "paused": (lambda site: last(9).update(paused_at=site.clock.now()), 3, 9, 6),
    "homework": (homework, 12, 9, 0),
}


def row_of(page):
    [row] = [row for row in texts(page, "tbody tr, .az-pools tr") if re.match(r"\s*hall\b", row)]
    return row


def offered(text):
    return int(found[1]) if (found := re.search(r"Add (\d+) runners? to", text)) else 0


@pytest.mark.exhaustive
@pytest.mark.parametrize("case", CASES)
def test_all_users_of_the_need_agree(site, operator, case):
    arrange, workers, needed, lent = CASES[case]
    arrange(site)

    rows = [row_of(operator.get(address)) for address in ("/admin/health/", "/admin/runners/pool/")]
    for text in (*rows, words(operator.get(SENIORS))):
        assert re.findall(r"needs \d+, has \d+", text) == [f"needs {needed}, has {workers}"] * (workers < needed)
        assert offered(text) == lent
    assert not alerts("too_few")
    [pool] = operator.get("/api/v1/pools?name=hall").json()["results"]
    assert pool["workersNeeded"] == needed


@pytest.mark.exhaustive
def test_the_need_lasts_from_an_hour_before_the_start_until_the_end(site, operator):
    def needed():
        return operator.get("/api/v1/pools?name=hall").json()["results"][0]["workersNeeded"]

    found = []
    for minutes in (61, 60, -299, -300):
        move(site, "seniors", days=minutes / 1440)
        found.append(needed())

    assert found == [None, 9, 9, None]


@pytest.mark.exhaustive
def test_a_contest_without_a_forecast_is_named_and_forbids_green(site, operator):
    twin(site, seconds=0)

    health, page = operator.get("/admin/health/"), operator.get(SENIORS)

    assert "The forecast does not count Twin." in row_of(health)
    assert texts(health, ".az-status-good") == ["2 runners, and a new job waits 0 s."]
    assert "also judges Twin" in texts(page, "#judging")[0]
    assert not texts(page, "#judging h2 .az-good")


@pytest.mark.exhaustive
def test_the_alert_names_its_cause_and_its_offer_mends_it(site, operator):
    cut(site, 9)
    [alert] = alerts("too_few")
    assert alert.words == "9 of 12 runners in hall are away: it needs 9, has 3. A new job waits 0 s."
    incidents.record([alert])
    told = {alert.key: Incident.objects.get().facts}

    assert OpenForm(operator, str(alert.dialog)).send()

    incidents.record(alerts("too_few"))
    assert ended_paragraphs(news_for(told, {}).ended) == ["Resolved: The pool hall has enough runners again."]


@pytest.mark.exhaustive
def test_a_dead_pool_has_one_alert(site):
    cut(site, 12)

    assert alerts("contest")
    assert not alerts("too_few")


@pytest.mark.exhaustive
def test_the_panels_remedy_fits_the_cause(site, operator):
    move(site, "seniors")
    runners("spare").update(paused_at=site.clock.now())
    cut(site, 12, hours=12)
    page = operator.get(SENIORS)
    assert "12 of 12 runners in hall are away" in texts(page, "#judging")[0]
    assert not links(page, "Add a runner")
    limited = factories.OperatorFactory(user__permissions=["judging.view_submission"])
    Activity.objects.filter(slug="seniors").update(organization=limited.organization)
    limited_page = factories.logged_in(limited.user).get(SENIORS)
    assert "12 of 12 runners in hall are away" in texts(limited_page, "#judging")[0]
    assert "Runners" not in texts(limited_page, "#judging a")

    Fleet.add(tags=["hall"], max_members=5)
    page = operator.get(SENIORS)
    assert texts(page, "#judging h2 .az-bad")
    assert OpenForm(operator, links(page, "Change size")[0]).send(max_members=9)
    assert not texts(operator.get(SENIORS), "#judging h2 :is(.az-good, .az-warn, .az-bad)")

    twin(site, seconds=0)
    move(site, "twin")
    [address] = links(operator.get("/admin/contest/twin/"), "Add or try one")
    assert operator.get(address).status_code == 200


def page_of(pool):
    return f"/admin/runners/pool/{Pool.objects.get(name=pool).pk}/"


def ids(rows):
    return list(rows.values_list("id", flat=True))


@pytest.mark.exhaustive
@pytest.mark.parametrize("door", ["pool", "contest"])
def test_joining_a_reserved_pool_and_giving_it_back_both_ask(site, operator, door):
    [address] = links(operator.get(SENIORS), "Reserve runners")
    assert OpenForm(operator, address).send(pool="room", runners=ids(runners("hall")))
    retagging = OpenForm(operator, f"/admin/contests/activity/{site.juniors.id}/retag/")
    assert not retagging.send(pools=["room"])
    assert "room is reserved for Seniors." in retagging.errors
    assert retagging.send(anyway="on")

    page = operator.get(page_of("room") + "change/")
    assert "Reserved for Seniors: 12 runners." in words(page)
    [address] = links(page if door == "pool" else operator.get(SENIORS + "settings/"), "Give runners back")
    dialog = OpenForm(operator, address)
    assert not dialog.send()
    assert "No runner would be left to judge Juniors." in dialog.errors
    assert dialog.send(anyway="on")

    assert not Reservation.objects.exists()
    assert {runner.pools for runner in runners("hall")} == {frozenset(["hall"])}


def test_reserving_and_borrowing_ask_before_a_contest_has_too_few(site, operator):
    reserving = OpenForm(operator, f"/admin/contests/activity/{site.juniors.id}/reserve/")
    borrowing = OpenForm(operator, page_of("lab") + "retag-runners/")

    assert not reserving.send(runners=ids(last(4)))
    assert not borrowing.send(runners=ids(runners("lab-1")))

    assert "Seniors would be left with too few runners." in reserving.errors
    assert "Juniors would be left with too few runners." in borrowing.errors
    assert reserving.send(runners=ids(last(3)))


@pytest.mark.exhaustive
def test_a_reserved_pool_can_give_back_only_its_loans(site, operator):
    reservation.reserve(site.seniors.id, runners=ids(runners("hall")), pool="room")
    address = page_of("room") + "give-back/"
    retagger = factories.StaffFactory(permissions=["runners.retag_runner", "runners.view_pool"])
    for client, sent in ((operator, {}), (factories.logged_in(retagger), {"ends_reservation": "on"})):
        lend("spare-1", "room")
        assert client.post(address, sent).status_code == 302
        assert runners("spare-1").get().tags == ["spare"]
        client.post(address, sent)
        assert Reservation.objects.exists()

    lend("spare-1", "room")
    assert OpenForm(operator, address).send()
    assert not Runner.objects.filter(tags__contains=["room"]).exists()
    assert not Reservation.objects.exists()


@pytest.mark.exhaustive
def test_an_idle_trial_is_no_alert_and_a_pause_is_undone_by_its_button(site, operator):
    Activity.objects.filter(slug="juniors").update(demo=True)
    runners("lab").update(last_seen_at=None)
    twin(site, seconds=0)
    for runner in ids(runners("hall")):
        queue.pause_runner(runner, reason="closing")
    site.send("hall")

    found = alerts("contest")

    assert [(alert.headline.split()[0], alert.red) for alert in found] == [("Seniors", True), ("Twin", True)]
    assert "closing" in found[0].remedy
    [address] = links(operator.get(SENIORS), "Resume the runners of hall")
    assert OpenForm(operator, address).send()
    assert not alerts("contest")
    site.send("lab")
    assert [alert.red for alert in alerts("contest")] == [True]


@pytest.mark.exhaustive
def test_the_overview_folds_silent_runners_and_no_pool_with_them_is_green(site, operator):
    cut(site, 3)

    lines = [line for line in texts(operator.get(SENIORS), ".az-task p") if "answer" in line]

    assert lines == ["3 runners do not answer: hall-10, hall-11 and hall-12."]
    assert texts(operator.get("/admin/runners/pool/"), "td .az-warn") == ["9 idle, 3 away"]


@pytest.mark.exhaustive
def test_tiles_show_what_their_row_counts_and_a_lacking_sandbox(site, operator):
    rows = pool_rows(Survey(), [])
    site.send("lab")
    claimed(runners("lab-1").get().id)
    assert {tile.status for row in with_tiles(rows) for tile in row.tiles} == {"idle"}

    runners("spare-1").update(machine=UNSAFE)
    assert "spare-1 idle no sandbox" in texts(operator.get("/admin/health/"), ".az-machines a")
    assert "spare-1: spare (idle, no sandbox)" in words(operator.get(f"/admin/contests/activity/{site.seniors.id}/reserve/"))
