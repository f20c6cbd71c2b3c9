"""The rows, the panel, the alert, the API and the offer agree on the workers that a pool needs."""

import re
from datetime import timedelta

import pytest

from contests.models import Activity, ContestOptions, Reservation
from contests.pools import reservation
from contests.pools.routing import retag_activity
from judging import queue
from judging.admin.pool_rows import pool_rows, with_tiles
from judging.health import incidents
from judging.health.survey import Survey
from judging.queue.fallbacks import name_fallback
from runners.models import Pool, Runner
from tests import factories
from tests.support.fleets import Fleet
from tests.support.open_forms import OpenForm
from tests.support.pool_steps import UNSAFE, alerts, judge, lend, move, runners
from tests.support.queue import claimed
from tests.support.reading import links, texts, words
from tests.support.three_pools import ThreePools

pytestmark = pytest.mark.exhaustive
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


def one_after_the_other(site):
    twin(site)
    Activity.objects.filter(slug="seniors").update(closes_at=site.clock.now() + timedelta(minutes=30))
    move(site, "twin", days=1 / 48)


def two_pools(site):
    retag_activity(site.seniors.id, pools=["hall", "spare"])
    cut(site, 9)


def twin_with_a_second_pool(site):
    twin(site, ["hall", "spare"], seconds=25)
    last(6).update(tags=["spare"])


def shared_runners(site):
    twin(site, ["annex"])
    runners("hall").update(tags=["annex", "hall"])


def borrowed(site):
    cut(site, 9)
    for number in (1, 2, 3):
        lend(f"spare-{number}", "hall")


def before_the_start(site):
    cut(site, 9)
    move(site, "seniors", days=1 / 48)


def homework(site):
    ContestOptions.objects.create(activity=twin(site), kind="class")


CASES = {
    # Workers, needed, colour, whether it is a red alert, and the runners on offer.
    "enough": (lambda site: None, 12, 9, "good", False, 0),
    "just enough": (lambda site: cut(site, 3), 9, 9, "good", False, 0),
    "over half": (lambda site: cut(site, 7), 5, 9, "warn", False, 4),
    "under half": (lambda site: cut(site, 8), 4, 9, "bad", True, 5),
    "lost 23 hours ago": (lambda site: cut(site, 9, hours=23), 3, 9, "bad", True, 6),
    "always small": (lambda site: cut(site, 9, hours=25), 3, 9, "bad", False, 6),
    "paused": (lambda site: last(9).update(paused_at=site.clock.now()), 3, 9, "bad", False, 6),
    "unwell": (lambda site: last(9).update(fault="No disk."), 3, 9, "bad", True, 6),
    "unable": (lambda site: last(9).update(problem_types=["other@1"]), 3, 9, "bad", False, 6),
    "before the start": (before_the_start, 3, 9, "bad", False, 6),
    "borrowed": (borrowed, 6, 9, "warn", False, 3),
    "two at once": (twin, 12, 18, "warn", False, 6),
    "one after the other": (one_after_the_other, 12, 9, "good", False, 0),
    "two pools": (two_pools, 9, 9, "good", False, 0),
    "another's second pool": (twin_with_a_second_pool, 6, 9, "warn", False, 3),
    "shared runners": (shared_runners, 12, 18, "warn", False, 6),
    "homework": (homework, 12, 9, "good", False, 0),
}


def row_of(page):
    [row] = [row for row in texts(page, "tbody tr, .az-pools tr") if re.match(r"\s*hall\b", row)]
    return row


def offered(text):
    return int(found[1]) if (found := re.search(r"Add (\d+) runners? to", text)) else 0


@pytest.mark.parametrize("case", CASES)
def test_all_users_of_the_need_agree(site, operator, case):
    arrange, workers, needed, tone, is_red, lent = CASES[case]
    arrange(site)

    for address in ("/admin/health/", "/admin/runners/pool/"):
        page = operator.get(address)
        assert f"{workers} of {needed} needed" in row_of(page)
        assert f"{workers} of {needed} needed" in texts(page, f".az-need .az-{tone}")
        assert offered(row_of(page)) == lent
    page = operator.get(SENIORS)
    [headline] = texts(page, "#judging strong")
    assert re.search(rf"need (about )?{needed}( runners)?\. You have {workers}\.$", headline)
    assert texts(page, f"#judging h2 .az-{tone}")
    assert offered(texts(page, "#judging")[0]) == lent
    assert [(alert.red, offered(alert.button)) for alert in alerts("too_few")] == [(True, lent)] * is_red
    [pool] = operator.get("/api/v1/pools?name=hall").json()["results"]
    assert pool["workersNeeded"] == needed


def test_the_need_lasts_from_an_hour_before_the_start_until_the_end(site, operator):
    def needed():
        return operator.get("/api/v1/pools?name=hall").json()["results"][0]["workersNeeded"]

    found = []
    for minutes in (61, 60, -299, -300):
        move(site, "seniors", days=minutes / 1440)
        found.append(needed())

    assert found == [None, 9, 9, None]


def test_a_contest_without_a_forecast_is_named_and_forbids_green(site, operator):
    twin(site, seconds=0)

    health, page = operator.get("/admin/health/"), operator.get(SENIORS)

    assert "12 of 9 needed Not counted: Twin" in row_of(health)
    assert texts(health, ".az-need .az-good") == ["2 of 2 needed"]
    assert "also judges Twin" in texts(page, "#judging")[0]
    assert not texts(page, "#judging h2 .az-good")


def test_the_alert_names_its_cause_and_its_offer_mends_it(site, operator):
    cut(site, 9)
    [alert] = alerts("too_few")
    assert alert.words == "The pool hall lacks 6 of the 9 runners that it needs. Of its runners, 9 are away."
    told = {alert.key: alert.headline}

    assert OpenForm(operator, str(alert.dialog)).send()

    incidents.record(alerts("too_few"))
    assert incidents.news_for(told, {}).ended == [(alert.key, "The pool hall has enough runners again.", "")]


def test_a_fallback_is_named_but_not_counted(site, operator):
    name_fallback("hall", "spare")
    cut(site, 9)

    [alert] = alerts("too_few")
    row, [panel] = row_of(operator.get("/admin/health/")), texts(operator.get(SENIORS), "#judging")

    assert "3 of 9 needed" in row
    assert all("fallback pool spare judges meanwhile" in text for text in (alert.words, row, panel))


def test_a_dead_pool_has_one_alert(site):
    cut(site, 12)

    assert alerts("contest")
    assert not alerts("too_few")


def test_the_panels_remedy_fits_the_cause(site, operator):
    move(site, "seniors")
    runners("spare").update(paused_at=site.clock.now())
    cut(site, 12, hours=12)
    page = operator.get(SENIORS)
    assert "12 are away" in texts(page, "#judging")[0]
    assert not links(page, "Add a runner")
    limited = factories.OperatorFactory(user__permissions=["judging.view_submission"])
    Activity.objects.filter(slug="seniors").update(organization=limited.organization)
    limited_page = factories.logged_in(limited.user).get(SENIORS)
    assert "12 are away" in texts(limited_page, "#judging")[0]
    assert "Runners" not in texts(limited_page, "#judging a")

    Fleet.add(tags=["hall"], max_members=5)
    page = operator.get(SENIORS)
    assert texts(page, "#judging h2 .az-bad")
    assert OpenForm(operator, links(page, "Change size")[0]).send(max_members=9)
    assert not texts(operator.get(SENIORS), "#judging h2 .az-badge")

    twin(site, seconds=0)
    move(site, "twin")
    [address] = links(operator.get("/admin/contest/twin/"), "Add or try one")
    assert operator.get(address).status_code == 200


def page_of(pool):
    return f"/admin/runners/pool/{Pool.objects.get(name=pool).pk}/"


def ids(rows):
    return list(rows.values_list("id", flat=True))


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


def test_an_idle_trial_is_a_note_and_a_pause_is_undone_by_its_button(site, operator):
    Activity.objects.filter(slug="juniors").update(demo=True)
    runners("lab").update(last_seen_at=None)
    twin(site, seconds=0)
    for runner in ids(runners("hall")):
        queue.pause_runner(runner, reason="closing")
    site.send("hall")

    found = alerts("contest")

    assert [(alert.headline.split()[0], alert.red) for alert in found] == [("Seniors", True), ("Twin", True), ("Juniors", False)]
    assert "closing" in found[0].remedy
    assert not found[2].button
    [address] = links(operator.get(SENIORS), "Resume the runners of hall")
    assert OpenForm(operator, address).send()
    assert [alert.red for alert in alerts("contest")] == [False]
    site.send("lab")
    assert [alert.red for alert in alerts("contest")] == [True]


def test_the_overview_folds_silent_runners_and_no_pool_with_them_is_green(site, operator):
    cut(site, 3)

    lines = [line for line in texts(operator.get(SENIORS), ".az-task p") if "answer" in line]

    assert lines == ["3 runners do not answer: hall-10, hall-11 and hall-12."]
    assert texts(operator.get("/admin/runners/pool/"), "td .az-warn") == ["9 idle, 3 away"]


def test_tiles_show_what_their_row_counts_and_a_lacking_sandbox(site, operator):
    rows = pool_rows(Survey(), [])
    site.send("lab")
    claimed(runners("lab-1").get().id)
    assert {tile.status for row in with_tiles(rows) for tile in row.tiles} == {"idle"}

    runners("spare-1").update(machine=UNSAFE)
    assert "spare-1 idle no sandbox" in texts(operator.get("/admin/health/"), ".az-machines a")
    assert "spare-1: spare (idle, no sandbox)" in words(operator.get(f"/admin/contests/activity/{site.seniors.id}/reserve/"))
