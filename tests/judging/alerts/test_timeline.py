"""The timeline on a pool's page and in a contest's account."""

import re
from datetime import timedelta

import pytest

from config.shared.signing import signed
from contests.models import Activity
from contests.pools import reservation, usage
from judging import queue
from judging.admin.charts import chart
from judging.alerts import incidents
from judging.alerts.checks.work.kinds import CONTEST
from judging.alerts.kinds import Alert
from judging.alerts.watch import note_alerts
from judging.models import AlertPeriod, Installation, LeaseToken
from runners.models import Pool, Runner
from tests import factories
from tests.support.jobs.queue import claimed, report
from tests.support.jobs.three_pools import ThreePools
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import texts, words

SENIORS = "/admin/contest/seniors/"


@pytest.fixture
def site(transactional_db, still_clock):
    return ThreePools(still_clock)


@pytest.fixture
def admin(site):
    return factories.UserFactory(superuser=True, username="admin")


@pytest.fixture
def operator(admin):
    return factories.logged_in(admin)


def hall(*numbers):
    return [Runner.objects.get(name=f"hall-{number}").id for number in numbers]


def wait(site, **time):
    site.clock.forward(**time)
    Runner.objects.exclude(id__in=site.dead).update(last_seen_at=site.clock.now())
    note_alerts()


def end(site):
    wait(site, seconds=1)
    Activity.objects.filter(slug="seniors").update(closes_at=site.clock.now())


def lines(page):
    """Return the lines without their times."""
    times = texts(page, ".az-event p > span:first-child")
    found = [line.removeprefix(time).strip() for time, line in zip(times, texts(page, ".az-event p"), strict=True)]
    return [line for line in found if not line.startswith("The reaper has not run")]


def pool_page(client, name, view="change"):
    return client.get(f"/admin/runners/pool/{Pool.objects.get(name=name).pk}/{view}/")


def post(client, runner, act, **body):
    answer = client.post(f"/api/v1/runners/{runner}/{act}", body, content_type="application/json")
    assert answer.status_code == 200, answer.content


@pytest.mark.exhaustive
def test_what_was_done_stays_with_the_pool_that_the_runners_had(site, admin, operator):
    first, second, third = hall(1, 2, 3)
    selected = {"action": "pause_many", "confirmed": "1", "reason": "closing", "_selected_action": [first, second]}
    operator.post("/admin/runners/runner/", selected)
    post(operator, third, "pause", reason="closing")
    post(operator, third, "resume")
    post(operator, third, "pause", reason="closing")
    post(operator, third, "pause", reason="a second time")
    post(operator, first, "tags", tags=["spare"])
    post(operator, second, "revoke", reason="stolen")
    operator.post(f"/admin/runners/runner/{second}/forget/")
    post(operator, first, "resume")
    end(site)

    story = [
        "admin paused 3 runners: closing (hall-1, hall-2 and hall-3)",
        "admin resumed hall-3",
        "admin paused hall-3: closing",
        "admin retagged hall-1 from hall to spare",
        "admin revoked hall-2: stolen",
        "admin forgot hall-2",
    ]
    assert lines(operator.get(SENIORS)) == story
    assert lines(pool_page(operator, "hall")) == story[::-1]
    assert lines(pool_page(operator, "spare")) == ["admin resumed hall-1", story[3]]
    assert not lines(pool_page(operator, "lab"))
    assert "Changed runners: revoked hall-2: stolen." in words(pool_page(operator, "hall", "history"))


@pytest.mark.exhaustive
def test_a_pool_s_own_entries_are_shown_and_follow_its_new_name(transactional_db, clock):
    # Django's own entries have the server's time, so this clock must run.
    site = ThreePools(clock)
    operator = factories.logged_in(factories.UserFactory(superuser=True, username="admin"))
    lab = Pool.objects.get(name="lab")
    joined = operator.post(f"/api/v1/pools/{lab.uuid}/runners", {"add": hall(1)}, content_type="application/json")
    assert joined.status_code == 200, joined.content
    dialog = OpenForm(operator, f"/admin/runners/pool/{lab.pk}/choose-fallback/")
    assert dialog.send(fallback="spare") or dialog.send(fallback="spare", anyway="on")
    usage.rename("lab", to="attic")
    site.clock.forward(minutes=5)

    assert lines(pool_page(operator, "attic"))[0].startswith("admin, on lab: The fallback of lab is spare now.")
    assert lines(pool_page(operator, "hall")) == ["admin retagged hall-1 from hall to hall and lab"]


@pytest.mark.exhaustive
def test_resuming_a_pool_s_runners_is_one_line(transactional_db, clock):
    site = ThreePools(clock)
    operator = factories.logged_in(factories.UserFactory(superuser=True, username="admin"))
    Runner.objects.filter(tags=["lab"]).update(paused_at=clock.now())

    assert OpenForm(operator, f"/admin/runners/pool/{Pool.objects.get(name='lab').pk}/resume/").send()
    site.clock.forward(minutes=5)

    [line] = lines(pool_page(operator, "lab"))
    assert line.startswith("admin resumed 2 runners")


@pytest.mark.exhaustive
def test_a_renamed_pool_keeps_its_alerts_and_absences_but_gets_none_of_a_later_namesake(transactional_db, clock):
    site = ThreePools(clock)
    operator = factories.logged_in(factories.UserFactory(superuser=True))
    Runner.objects.filter(tags=["lab"]).update(last_seen_at=clock.now() - timedelta(minutes=3))
    note_alerts()
    before = lines(pool_page(operator, "lab"))
    assert "2 of 2 runners in lab were away." in before
    assert any(line.startswith("Juniors cannot be judged.") for line in before)
    wait(site, seconds=0)

    assert OpenForm(operator, f"/admin/runners/pool/{Pool.objects.get(name='lab').pk}/rename/").send(name="attic")
    site.clock.forward(minutes=5)
    incidents.record([Alert(CONTEST, "A namesake waits.", "", concerns=frozenset(["lab"]))])

    after = lines(pool_page(operator, "attic"))
    assert set(before) <= set(after)
    assert "A namesake waits." not in after


@pytest.mark.exhaustive
def test_a_line_has_the_cause_of_its_highest_numbers_and_counts_other_words(site, operator):
    for headline, cause in (("It lacks 5.", "8 are away."), ("It lacks 8.", "11 are away."), ("It lacks 6.", "9 are away.")):
        incidents.record([Alert(CONTEST, headline, "", cause=cause)])
        site.clock.forward(minutes=1)
    assert lines(pool_page(operator, "hall")) == ["It lacks 8. 11 are away."]

    incidents.record([Alert(CONTEST, "It has stopped.", "", cause="12 are away.")])
    assert lines(pool_page(operator, "hall")) == ["It lacks 8. And 1 more of this kind. 11 are away."]


@pytest.mark.exhaustive
def test_one_absent_runner_leaves_the_account_calm(site, operator):
    site.dead.update(hall(1))
    wait(site, minutes=3)
    AlertPeriod.objects.filter(key__startswith="reaper").delete()
    Activity.objects.filter(slug="seniors").update(closes_at=site.clock.now())
    Installation.objects.update(alerts_kept_since=site.seniors.opens_at)

    page = operator.get(SENIORS)
    assert lines(page) == ["1 of 12 runners in hall was away."]
    assert "there was no red alert" in words(page)


@pytest.mark.exhaustive
def test_the_account_has_a_pool_that_came_and_went_meanwhile(site, admin, operator):
    wait(site, minutes=1)
    with signed(f"user:{admin.pk}"):
        reservation.reserve(site.seniors.id, runners=hall(1, 2), pool="room")
        wait(site, minutes=1)
        queue.pause_runner(hall(1)[0], reason="noisy")
        reservation.give_back(site.seniors.id)
    end(site)

    assert [line for line in lines(operator.get(SENIORS)) if line.startswith("admin")] == [
        "admin retagged 2 runners from hall to room (hall-1 and hall-2)",
        "admin paused hall-1: noisy",
        "admin retagged 2 runners from room to hall (hall-1 and hall-2)",
    ]


@pytest.mark.exhaustive
def test_an_absence_begins_with_the_last_call_and_folds_its_brief_numbers(site, operator):
    site.dead.update(hall(1))
    cut_at = site.clock.now()
    wait(site, seconds=20)
    site.dead.update(hall(2, 3, 4, 5, 6))
    for seconds in (110, 20, *[240] * 10):
        wait(site, seconds=seconds)
    site.dead -= set(hall(1, 2, 3))
    wait(site, seconds=10)
    site.dead -= set(hall(4, 5))
    for seconds in (10, 120):
        wait(site, seconds=seconds)
    site.dead.clear()
    wait(site, seconds=10)
    end(site)

    away = ["6 of 12 runners in hall were away.", "1 of 12 runners in hall was away."]
    assert [line for line in lines(operator.get(SENIORS)) if line.endswith("away.")] == away
    assert [line for line in lines(pool_page(operator, "hall")) if line.endswith("away.")] == away[::-1]
    periods = AlertPeriod.objects.filter(key="away hall").order_by("id")
    assert periods[0].began_at == cut_at
    assert periods.last().ended_at == site.clock.now() - timedelta(seconds=1)
    assert periods.count() == 4


@pytest.mark.exhaustive
def test_each_cause_has_its_line_and_a_limited_operator_reads_none(site, admin, operator):
    note_alerts()
    with signed(f"user:{admin.pk}"):
        for runner in hall(*range(1, 13)):
            queue.pause_runner(runner, reason="closing", by=f"user:{admin.pk}")
        wait(site, minutes=1)
        for runner in hall(*range(1, 13)):
            queue.resume_runner(runner)
    site.cut_power("hall")
    wait(site, minutes=3)
    end(site)

    for page in (operator.get(SENIORS), pool_page(operator, "hall")):
        causes = [line for line in lines(page) if line.startswith("Seniors cannot be judged. ")]
        assert len(set(causes)) == 2
        assert sum("paused" in cause for cause in causes) == 1
        assert "12 of 12 runners in hall were away." in lines(page)
    assert not lines(pool_page(operator, "lab"))

    limited = factories.OperatorFactory(user__permissions=["judging.view_submission", "runners.view_pool"])
    Activity.objects.filter(slug="seniors").update(organization=limited.organization)
    assert lines(factories.logged_in(limited.user).get(SENIORS)) == ["Seniors cannot be judged."]


@pytest.mark.exhaustive
def test_alerts_far_apart_get_a_line_each_and_another_contest_gets_none(site, operator):
    lane = site.works["hall"].lane
    other = factories.LaneFactory(pools=["hall"])
    alerts = [Alert(CONTEST, f"{title} waits.", "", title, concerns=frozenset([one.id])) for title, one in (("It", lane), ("Other", other))]
    for found in ([alerts[0]], [], [alerts[0]], [], [], [], [alerts[0]], [], [], [], [alerts[1]], []):
        incidents.record(found)
        site.clock.forward(minutes=1)
    end(site)

    assert lines(operator.get(SENIORS)) == ["It waits.", "It waits."]
    assert lines(pool_page(operator, "hall")) == ["Other waits.", "It waits.", "It waits."]


@pytest.mark.exhaustive
def test_the_account_counts_only_the_verdicts_of_the_fallback(site, operator):
    for ends_with_verdict, is_fallback in ((True, True), (True, True), (True, False), (False, True)):
        sent = site.send("hall")
        job = claimed(hall(1)[0])
        LeaseToken.objects.filter(token=job.row.token).update(is_fallback=is_fallback)
        if not ends_with_verdict:
            queue.give_back(sent.job, by="user:1", reason="")
            job = claimed(hall(2)[0])
        report(job)
    end(site)

    assert "2 verdicts came from the fallback. It gets a job after a minute." in lines(operator.get(SENIORS))


def test_a_chart_marks_each_value_between_two_gaps():
    [dots] = chart([[1, None, 2, 2, None, 0, None, 2]]).dots

    assert re.findall(r"M(\d+) ", dots) == ["0", "5", "7"]
