"""A contest's forecast, its borrowed runners, and the account of its judging."""

import pytest

from contests.admin.results.everything import members
from contests.models import Activity, ContestOptions
from contests.pools import reservation, usage
from contests.pools.routing import retag_activity
from contests.submissions.erase import erase_participant
from judging import queue
from judging.alerts import incidents, periods
from judging.alerts.checks.queue import AUDIT
from judging.alerts.checks.runners import UNWELL
from judging.alerts.kinds import Alert
from judging.models import AlertPeriod, Lane
from judging.queue.runners.loans import return_loans
from runners.models import Loan, Pool, lent_to
from tests import factories
from tests.support.jobs.fleets import Fleet
from tests.support.jobs.pool_steps import UNSAFE, alerts, judge, lend, move, runners, wait
from tests.support.jobs.queue import claimed, renew, report
from tests.support.jobs.three_pools import ThreePools
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import links, texts, told, words
from tests.support.scenes.colleagues import accepting, invite

JUNIORS = "/admin/contest/juniors/"
FORECAST = "/api/v1/activities/juniors/judging"


@pytest.fixture
def site(transactional_db, still_clock):
    return ThreePools(still_clock)


@pytest.fixture
def operator(site):
    return factories.logged_in(factories.UserFactory(superuser=True))


def end(site):
    wait(site, seconds=1)
    Activity.objects.filter(slug="juniors").update(closes_at=site.clock.now())


def panel(client):
    return "".join(texts(client.get(JUNIORS), "#judging"))


@pytest.mark.exhaustive
@pytest.mark.parametrize(("seconds", "needed", "tone"), [(50, 2, "good"), (100, 4, "warn"), (101, 5, "bad")])
def test_page_and_api_compare_the_need_with_the_workers(site, operator, seconds, needed, tone):
    judge(site, "lab", seconds + 30, asideMs=30_000)
    move(site)

    page = operator.get(JUNIORS)

    short = f"The pool lab has too few runners: it needs {needed}, has 2."
    assert texts(page, "#judging strong") == ["2 runners, and a new job waits 0 s." if tone == "good" else short]
    assert texts(page, f"#judging h2 .az-{tone}")
    assert ("can judge every problem" in words(page)) is (tone == "good")
    assert operator.get(FORECAST).json() == {"workersNeeded": needed, "workers": 2, "jobSeconds": seconds}


def test_only_workers_that_answer_and_can_judge_count(site, operator):
    runners("spare").update(tags=["lab"], workers=3)
    runners("spare-1").update(fault="No disk.")
    runners("spare-2").update(last_seen_at=None)
    runners("spare-3").update(paused_at=site.clock.now())
    runners("spare-4").update(problem_types=["other@1"])
    move(site)

    assert operator.get(FORECAST).json() == {"workers": 8}
    assert "You have 8 workers." in panel(operator)

    ContestOptions.objects.create(activity=site.juniors, languages=["cpp", "python3"])
    runners("spare").update(languages=["python3"], missing_languages=["cpp"])
    assert operator.get(FORECAST).json() == {"workers": 2}


@pytest.mark.exhaustive
def test_a_fleet_and_a_contest_without_a_rush_get_no_tick(site, operator):
    judge(site, "lab", 120)
    move(site, hours=7 * 24)
    assert "2 runners can judge about 1 submission a minute." in panel(operator)
    assert "workersNeeded" not in operator.get(FORECAST).json()
    assert texts(operator.get("/admin/live/"), "td > small").count("Juniors (not begun)") == 1

    move(site)
    Fleet.add(tags=["lab"])
    assert "must reach 3 runners." in panel(operator)
    assert not texts(operator.get(JUNIORS), "#judging h2 :is(.az-good, .az-warn, .az-bad)")


@pytest.mark.exhaustive
def test_overlapping_contests_are_named_and_keep_what_they_need(site, operator):
    judge(site, "lab", 250)
    runners("spare").update(machine=UNSAFE)
    move(site)
    assert "Add 8 runners to lab" in panel(operator)

    move(site, "seniors")
    assert "runners to lab" not in panel(operator)
    judge(site, "hall", 225)
    runners("lab").update(speed_ms=10)
    runners("hall").update(speed_ms=20)
    assert "the pool would be unequal: hall-3 needs 2.0 times as long" in panel(operator)
    [address] = links(operator.get(JUNIORS), "Add 3 runners to lab")
    assert OpenForm(operator, address).send()
    assert "runners to lab" not in panel(operator)

    retag_activity(site.seniors.id, pools=["lab"])
    assert "it needs 19, has 5." in panel(operator)
    assert "The forecast is for 10 teams, together with Seniors." in panel(operator)
    limited = factories.OperatorFactory(user__permissions=["judging.view_submission"])
    Activity.objects.filter(slug="juniors").update(organization=limited.organization)
    assert "Seniors" not in panel(factories.logged_in(limited.user))


@pytest.mark.exhaustive
def test_a_colleague_and_a_team_get_neither_panel_nor_forecast(site, operator):
    ContestOptions.objects.create(activity=site.juniors, kind="class")
    colleague = accepting(invite(operator, site.juniors))
    for days in (1, -1):
        move(site, days=days)
        assert panel(operator)
        assert not panel(colleague)
    for client in (colleague, factories.logged_in(next(site.teams["lab"]).user)):
        assert client.get(FORECAST).status_code == 403


@pytest.mark.exhaustive
def test_a_dead_pool_borrows_and_is_asked_before_it_gives_back(site, operator):
    runners("spare").update(tags=[])
    runners("lab").update(last_seen_at=None)
    [address] = links(operator.get(JUNIORS), "Add 6 runners to lab")
    assert OpenForm(operator, address).send()
    assert not alerts("contest")
    queue.retag(runners("spare-1").get().id, tags=["annex", "default", "lab"])

    page = f"/admin/runners/pool/{Pool.objects.get(name='lab').pk}"
    dialog = OpenForm(operator, links(operator.get(f"{page}/change/"), "Give runners back")[0])
    assert not dialog.send()
    assert "No runner would be left to judge Juniors." in dialog.errors
    assert dialog.send(anyway="on")

    assert [one.pools for one in runners("spare").order_by("name")] == [{"annex", "default"}, *[{"default"}] * 5]
    assert not links(operator.get(f"{page}/change/"), "Give runners back")
    history = words(operator.get(f"{page}/history/"))
    assert "Borrowed: spare-1, " in history
    assert "lab gave back spare-1, " in history


@pytest.mark.exhaustive
def test_giving_back_asks_if_the_rest_cannot_carry_the_load(site, operator):
    for number in (1, 2, 3):
        lend(f"spare-{number}", "lab")
    site.play(20, sending=["lab"])

    dialog = operator.get(f"/admin/runners/pool/{Pool.objects.get(name='lab').pk}/give-back/")

    assert "The other runners of lab are too few" in words(dialog)
    move(site)
    assert "Juniors would be left with too few runners." in words(operator.get(dialog.wsgi_request.path))


@pytest.mark.exhaustive
def test_a_loan_follows_a_rename_and_ends_with_a_move_or_a_reservation(site):
    kept, moved, reserved = (lend(f"spare-{number}", "lab") for number in (1, 2, 3))
    lend("hall-2", "lab")
    queue.retag(moved, tags=["lab"])
    reservation.reserve(site.seniors.id, runners=[reserved], pool="room")
    lend("spare-4", "room")
    reservation.give_back(site.seniors.id)
    usage.rename("lab", to="hall")

    assert [runner.id for runner in lent_to("hall")] == [kept]
    return_loans("hall")
    assert [runner.id for runner in runners("spare").exclude(tags=["spare"])] == [moved]
    assert not Loan.objects.exists()


@pytest.mark.exhaustive
def test_a_job_without_a_new_test_is_a_note_until_it_is_unusually_long(site):
    site.send("lab")
    job = claimed(runners("lab-1").get().id, lease_seconds=600)

    def after(minutes, *, done=0):
        wait(site, minutes=minutes)
        renew(job, 600)
        queue.note_tests(job.row.id, token=job.row.token, runner=job.row.runner, done=done, tests=4)
        return [alert.red for alert in alerts("stalled")]

    assert [after(9), after(2)] == [[], [False]]
    judge(site, "lab", 7 * 60)
    assert [after(2), after(1)] == [[False], [True]]
    assert [after(1, done=1), after(9, done=1), after(2, done=1)] == [[], [], [True]]
    Lane.objects.update(external=True)
    assert not alerts("stalled")


@pytest.mark.exhaustive
def test_the_account_has_its_own_alerts_and_says_what_it_lacks(site, operator, monkeypatch):
    incidents.record([])
    judge(site, "lab", 10)
    end(site)
    assert "No lease was lost, and there was no red alert." in panel(operator)

    team = next(site.teams["lab"])
    unwell = [Alert(UNWELL, f"{name} is unwell.", "", name, concerns=frozenset([name[:-2]])) for name in ("lab-1", "lab-2", "hall-1")]
    incidents.record([*unwell, Alert(AUDIT, f"The row of {team.name} differs.", "")])
    end(site)
    incidents.record([])
    erase_participant(team.id, by="user:1", reason="asked")
    assert "lab-1 is unwell. And 1 more of this kind." in panel(operator)
    assert "The row of an erased team differs." in panel(operator)

    monkeypatch.setattr(periods, "MOST_KEPT", 1)
    wait(site, minutes=1)
    incidents.record(unwell[:1])
    incidents.record([])
    assert AlertPeriod.objects.count() == 1
    assert "There is no record of alerts before" in panel(operator)
    assert "unwell" not in panel(operator)


def test_a_period_keeps_its_worst_numbers_and_ends_with_other_words(still_clock):
    for count, title in ((2, "Secret"), (10, "Secret"), (3, "Secret"), (3, "Open")):
        incidents.record([Alert(AUDIT, f"{count} at {title}.", "", concerns=frozenset([title]))])
    still_clock.forward(minutes=20)
    incidents.record([])

    assert list(AlertPeriod.objects.exclude(ended_at=None).order_by("id").values_list("headline", "concerns")) == [
        ("10 at Secret.", ["Secret"]),
        ("3 at Open.", ["Open"]),
        ("The site was down, or did not look for alerts.", []),
    ]


@pytest.mark.exhaustive
def test_account_jobs_and_table_have_the_same_waits(site, operator):
    judge(site, "lab", 200)
    rejudged = judge(site, "lab", 20)
    cancelled = site.send("lab")
    queue.cancel(cancelled.job, by="user:1", reason="by mistake")
    for sent in (cancelled, rejudged):
        wait(site, seconds=30)
        queue.rejudge(sent.submission, by="user:1", reason="again")
        report(claimed(runners("lab-1").get().id))
    end(site)

    page = operator.get(JUNIORS)
    assert texts(page, "#judging .az-figure b") == ["3", "30 s", "3 min 20 s", "3 min 20 s"]
    [slow] = links(page, "1 waited over 3 min")
    assert texts(operator.get(slow), ".field-wait") == ["3 min 20 s"]
    [table] = next(parts for name, parts in members(str(site.juniors.id)) if name == "submissions.csv")
    assert {line.rpartition(",")[2] for line in table.decode().splitlines()} == {"wait in seconds", "20", "30", "200"}


@pytest.mark.exhaustive
def test_health_folds_a_crisis_and_scripts_get_all_of_it(site, operator):
    site.play(2, sending=["hall"])
    queue.revoke(runners("hall").exclude(id__in=site.held)[0].id, by="user:1", reason="old")
    selected = {"action": "pause_many", "confirmed": "1", "anyway": "on", "_selected_action": [one.id for one in runners("hall")]}
    operator.post("/admin/runners/runner/", selected)
    [answer] = told(operator)
    assert answer.endswith("(1 skipped: revoked).")
    runners("spare").update(fault="No disk.")
    queue.sweep()

    page = operator.get("/admin/health/")

    stopped, unwell = texts(page, "#live .az-alarm")
    assert "Seniors cannot be judged." in stopped
    assert (unwell.count("is unwell"), unwell.count("No disk.")) == (6, 1)
    assert texts(page, "#mark-health") == ["7 alerts"]
    assert "11 paused, 2 still judging" in words(page)
    assert len(operator.get("/api/v1/alerts").json()["alerts"]) == 7 + 11
