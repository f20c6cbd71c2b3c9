"""A pool that falls behind, and the remedy that its alert names."""

from datetime import timedelta

import pytest
from django.db import connection

from contests.models import Activity, ContestOptions, Reservation
from contests.pools.priority import prioritise_contest
from contests.pools.routing import retag_activity
from judging import queue
from judging.alerts.checks.pools import BEHIND
from judging.alerts.checks.work.kinds import SLOW
from judging.alerts.current import current_alerts
from judging.capacity import history, waits
from judging.capacity.backlogs import backlogs
from judging.capacity.place_in_queue import waiting
from judging.models import Job, Lane
from judging.rules.states import Priority
from runners.models import Runner
from tests import factories
from tests.support.jobs.fleets import Fleet, metric
from tests.support.jobs.three_pools import ThreePools
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import attributes, links, texts, words
from tests.support.scenes.colleagues import accepting, invite

SPARES = Runner.objects.filter(name__startswith="spare")


@pytest.fixture
def site(transactional_db, clock):
    return ThreePools(clock)


@pytest.fixture
def starved(site):
    # Without a measured job, Seniors would keep all its runners.
    site.send("hall")
    site.play(25, sending=["lab"])
    return site


@pytest.fixture
def operator(site):
    return factories.logged_in(factories.UserFactory(superuser=True))


def told():
    [alert] = [alert for alert in current_alerts() if alert.kind in {BEHIND, SLOW}] or [None]
    return alert


@pytest.mark.exhaustive
def test_team_page_api_and_metrics_have_one_estimate(starved, operator):
    [pool] = operator.get("/api/v1/pools?name=lab").json()["results"]
    wait = pool["expectedWaitSeconds"]
    behind = f"The pool lab is behind: a new job waits about {wait // 60} min."

    assert wait == pytest.approx(15 * 55 / 2, rel=0.1)
    assert metric('assize_pool_expected_wait_seconds{pool="lab"}') == wait
    assert metric('assize_pool_waiting_jobs{pool="lab"}') == pool["waitingJobs"] == 15
    assert metric('assize_pool_runners_by_status{pool="lab",status="busy"}') == pool["runnersByStatus"]["busy"] == 2
    assert texts(operator.get("/admin/live/"), "tr.az-bad .az-status") == [behind]
    assert texts(operator.get("/admin/runners/pool/"), "#result_list .az-status-bad") == [behind]
    assert waiting(Job.objects.get(id=starved.send("lab").job)).seconds == pytest.approx(wait + 55, abs=5)


@pytest.mark.exhaustive
def test_only_free_runners_that_could_claim_the_work_are_proposed(starved, operator):
    assert "With 6 idle runners of spare, it would catch up in about" in told().remedy

    SPARES.filter(name="spare-1").update(problem_types=["other@1"])
    SPARES.filter(name="spare-2").update(fault="No disk.")
    SPARES.filter(name="spare-3").update(withdrawn=[str(starved.works["lab"].version.id)])
    SPARES.filter(name="spare-4").update(external=True)
    assert "With 2 idle runners of spare, it would still need" in told().remedy

    soon = factories.ActivityFactory(opens_at=starved.clock.now() + timedelta(minutes=30))
    Reservation.objects.create(activity=soon, pool="spare")
    assert "With 5 idle runners of hall" in told().remedy

    Reservation.objects.create(activity=starved.seniors, pool="hall")
    assert (told().button, told().remedy.endswith("it needs 5 more runners.")) == ("", True)

    soon.reservation.delete()
    [address] = links(operator.get("/admin/contest/juniors/"), "Add 2 runners to lab")
    dialog = OpenForm(operator, address + "&add=%00")
    assert not SPARES.filter(tags__contains=["lab"])
    assert dialog.send()
    assert {runner.name for runner in SPARES.filter(tags=["lab", "spare"])} == {"spare-5", "spare-6"}


@pytest.mark.exhaustive
def test_right_after_a_retag_no_more_runners_are_asked_for(starved):
    SPARES.update(tags=["lab", "spare"])
    assert "With its 6 idle runners at work, it catches up in about" in told().remedy
    assert not told().button

    SPARES.update(problem_types=["other@1"])
    assert told().button == "Add 5 runners to lab"


def test_the_side_bar_of_a_job_shows_its_contest(site, operator):
    for pool, contest in (("lab", "juniors"), ("hall", "seniors")):
        page = operator.get(f"/admin/judging/job/{site.send(pool).job}/change/")
        assert set(links(page, "Clarifications")) == {f"/admin/contest/{contest}/clarifications/"}


@pytest.mark.exhaustive
def test_readers_see_only_what_their_role_allows(starved, operator):
    limited = factories.OperatorFactory(user__permissions=["judging.view_submission", "judging.view_job", "runners.retag_runner"])
    Activity.objects.filter(slug="juniors").update(organization=limited.organization)
    reader = factories.StaffFactory(permissions=["judging.view_job"])

    overview = factories.logged_in(limited.user).get("/admin/contest/juniors/")

    assert "The pool lab is behind" in words(overview)
    assert "That delays" not in words(overview)
    assert not links(overview, "Add 6 runners")
    ContestOptions.objects.create(activity=starved.juniors, kind="class")
    retag_activity(starved.juniors.id, pools=["lab", "annex"])
    page = accepting(invite(operator, starved.juniors)).get("/admin/contest/juniors/")
    for_colleague = words(page)
    assert for_colleague.count("Submissions wait too long. Tell the administrator.") == 1
    assert BEHIND.key(starved.juniors.id) in attributes(page, "input[value]", "value")
    assert {"lab", "spare"}.isdisjoint(for_colleague.split())
    assert not texts(factories.logged_in(reader).get("/admin/live/"), "[role=button]")


@pytest.mark.exhaustive
def test_homework_is_a_note_however_long_it_waits(starved):
    assert told().red
    ContestOptions.objects.create(activity=starved.juniors, kind="class")
    starved.play(75, sending=["lab"])

    assert backlogs(starved.clock.now())["lab"].estimate.waited > 600
    assert not told().red

    Activity.objects.filter(slug="juniors").update(closes_at=starved.clock.now())
    assert not told().red

    prioritise_contest(starved.juniors, Priority.PRACTICE, by="user:1", reason="a contest")
    retag_activity(starved.seniors.id, pools=["lab"])
    starved.send("hall")
    assert (told().kind, told().red) == (SLOW, False)

    starved.clock.forward(hours=2)
    Runner.objects.update(last_seen_at=starved.clock.now())
    assert [alert.red for alert in current_alerts() if alert.kind is SLOW] == [True, True]


@pytest.mark.exhaustive
def test_runners_of_a_rivals_other_pool_do_not_shorten_the_wait(starved):
    retag_activity(starved.seniors.id, pools=["hall", "lab"])
    for _ in range(12):
        starved.send("hall")
    starved.work()

    assert told().button == "Add 6 runners to lab"
    assert backlogs(starved.clock.now())["lab"].estimate.wait == pytest.approx(15 * 55 / 2, rel=0.1)
    assert waiting(Job.objects.get(id=starved.send("lab").job)).seconds == pytest.approx(17 * 55 / 2, rel=0.1)


@pytest.mark.exhaustive
def test_a_pool_whose_runners_work_off_anothers_queue_promises_nothing(starved, operator):
    Runner.objects.filter(tags=["lab"]).update(tags=["annex", "lab"])
    retag_activity(starved.seniors.id, pools=["annex"])
    assert metric('assize_pool_expected_wait_seconds{pool="annex"}') is None

    starved.send("hall")
    assert "Its runners are busy with another pool." in "".join(texts(operator.get("/admin/live/"), "tr.az-warn, tr.az-bad"))


def test_a_job_that_nobody_can_claim_leaves_the_wait_known(site):
    site.send("lab")
    Lane.objects.filter(pools=["lab"]).update(paused_at=site.clock.now())

    assert metric('assize_pool_expected_wait_seconds{pool="lab"}') == 0


@pytest.mark.exhaustive
def test_a_contest_gets_only_priorities_of_teams_and_its_rejudges_keep_theirs(site, operator):
    judged = site.send("lab")
    site.play(7, sending=[])
    queue.rejudge(judged.submission, by="user:1", reason="new tests", priority=Priority.CONTEST)
    address = f"/admin/contests/activity/{site.juniors.id}/prioritise/"

    assert texts(operator.get(address), "[name=priority] option") == ["urgent", "contest", "practice"]
    assert OpenForm(operator, address).send(priority="0")
    assert Job.objects.get(attempt=2).priority == Priority.CONTEST


@pytest.mark.exhaustive
def test_a_fleet_is_proposed_by_name_and_only_an_able_one_is_awaited(starved):
    Fleet.add("other", tags=["lab"]).come_and_go(problemTypes=["other@1"])
    Fleet.add(tags=["spare"]).join()

    assert told().red
    assert told().button == "Add 6 runners and the fleet cloud to lab"


@pytest.mark.exhaustive
def test_a_fleet_gets_time_to_grow(starved):
    fleet = Fleet.add(tags=["lab"])
    assert (told().red, told().remedy.endswith("The fleet cloud is still growing.")) == (False, True)

    starved.play(30, sending=["lab"])
    assert told().red
    fleet.join()
    assert not told().red


@pytest.mark.exhaustive
def test_neither_one_teams_burst_nor_a_rejudging_is_an_alarm(site):
    team = next(site.teams["lab"])
    sent = [site.send("lab", team) for _ in range(30)]
    site.play(10, sending=[])
    sent.append(site.send("lab", team))
    assert backlogs(site.clock.now())["lab"].estimate.arrivals == 3
    site.play(10, sending=[])
    assert told() is None

    for receipt in sent:
        queue.rejudge(receipt.submission, by="user:1", reason="new tests", priority=Priority.CONTEST)
    site.play(10, sending=[])
    assert told() is None


@pytest.mark.exhaustive
def test_the_charts_take_a_pool_and_a_period(site, operator, monkeypatch):
    site.play(15)
    site.clock.forward(hours=2)

    def charts(**chosen):
        return operator.get("/admin/live/tempo/", chosen)

    assert "hall lab 0 judged" in words(charts())
    assert "hall lab 14 judged" in words(charts(hours=6))
    assert words(charts(hours=168, pool="lab")).startswith("lab 4 judged")
    assert "0 judged" in words(charts(pool="\x00"))
    assert charts(hours=5).status_code == 400
    monkeypatch.setattr(history, "MOST_READ", 3)
    assert "From a sample: about 14 judged" in words(charts(hours=168))
    assert "From a sample: about 0 judged" in words(charts(hours=168, pool="spare"))


def test_a_large_pool_folds_into_counts_and_keeps_what_needs_a_person(site, operator):
    factories.RunnerFactory.create_batch(30, tags=["hall"], state="approved", last_seen_at=site.clock.now())
    factories.RunnerFactory(name="new", tags=["hall"])
    Runner.objects.filter(name="hall-7").update(fault="No disk.")

    assert "Approve new hall-7 unwell 41 idle, 1 unwell" in words(operator.get("/admin/live/"))


def test_the_alerts_show_when_the_pools_cannot_be_read(operator, monkeypatch):
    monkeypatch.setattr(waits, "heaps", lambda **_: connection.cursor().execute("SELECT 1 / 0"))

    page = words(operator.get("/admin/health/"))

    assert "Assize cannot check waiting work" in page
    assert "The pools cannot be read." in page


def test_a_pool_whose_idle_runners_claim_nothing_does_not_look_well(site, operator):
    site.send("lab")
    site.clock.forward(minutes=11)
    Runner.objects.update(last_seen_at=site.clock.now())

    assert texts(operator.get("/admin/live/"), "tr.az-bad .az-status") == [
        "Submissions to Juniors have been waiting for more than ten minutes."
    ]
    assert texts(operator.get("/admin/runners/pool/"), "#result_list .az-bad") == ["2 idle"]
