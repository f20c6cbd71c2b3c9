"""The one list of what is wrong, and all who read it."""

from datetime import timedelta

import pytest
from django.core import checks
from django.test import Client

from config.operations.doctor.judging import check_judging
from config.shared.database import database_now
from contests.models import Activity, ContestOptions, PersonalTime, Round
from contests.pools.routing import retag_activity, retag_round
from judging import queue
from judging.alerts.current import current_alerts
from judging.alerts.watch import watch
from judging.capacity.history import histories
from judging.models import Job, Maintenance, present_version
from judging.queue import Nothing, Report
from judging.queue.claim import waits_for
from judging.rules.states import Priority
from runners.models import Runner
from tests import factories
from tests.support.harness.levels import first_in_gate
from tests.support.jobs.fleets import Fleet, metric
from tests.support.jobs.machines import FULL, alerts, describe, fall_silent, reference_runner, send
from tests.support.jobs.queue import report
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import links, texts, words
from tests.support.scenes.runs import SUM

NOT_CONNECTED = "Programming 1 cannot be judged. hall-1 is not connected, and the pool default has no other runner for it."


def uptime_check():
    return Client().get("/api/v1/health/judging")


def test_a_sound_site_has_no_alert(hall_1, operator):
    assert alerts() == alerts(red=False) == []
    assert (uptime_check().status_code, uptime_check().json()) == (200, {"status": "ok"})
    watch()
    assert texts(operator.get("/admin/runners/pool/"), "#mark-health") == [""]


@pytest.mark.exhaustive
def test_every_reader_hears_of_a_dead_last_runner_although_no_job_waits(hall_1, operator):
    fall_silent(hall_1)

    assert alerts() == [NOT_CONNECTED]
    watch()
    health, other_page = operator.get("/admin/health/"), operator.get("/admin/runners/pool/")
    assert NOT_CONNECTED in words(health)
    assert "Start a runner, or check its computer and network." in words(health)
    assert texts(other_page, "#mark-health") == texts(other_page, "#mark-alerts a") == ["1 alert"]
    assert texts(other_page, "title")[0].startswith("(1 alert) ")
    assert [finding.msg for finding in check_judging() if finding.level == checks.ERROR] == [NOT_CONNECTED]
    assert (metric('assize_alerts{severity="critical"}'), metric("assize_contest_stopped")) == (1, 1)


def test_the_uptime_check_fails_without_names_and_the_released_ones_do_not(hall_1):
    fall_silent(hall_1)

    answer = uptime_check()

    assert answer.status_code == 503
    assert not [name for name in ("hall-1", "Programming", "default") if name in answer.content.decode()]
    assert [Client().get(f"/api/v1/{path}").status_code for path in ("health", "health/ready")] == [200, 200]


def test_the_login_page_does_not_tell_of_alerts(hall_1):
    fall_silent(hall_1)
    watch()

    assert "alert" not in texts(Client().get("/admin/login/"), "title")[0]


def test_waiting_jobs_add_no_second_alert_to_the_same_fault(lesson, hall_1, clock):
    send(lesson.problem)
    clock.forward(minutes=11)

    assert alerts() == [NOT_CONNECTED]


def test_an_alert_keeps_the_time_at_which_it_was_first_seen(hall_1, clock):
    fall_silent(hall_1)
    watch()
    clock.forward(minutes=5)

    [alert] = [each for each in current_alerts() if each.kind.name == "contest"]

    assert timedelta(minutes=5) <= clock.now() - alert.since < timedelta(minutes=6)


@pytest.mark.parametrize(("begins_in", "is_told"), [(timedelta(minutes=59), True), (timedelta(minutes=61), False)])
def test_a_contest_that_begins_within_an_hour_needs_its_runner(hall_1, begins_in, is_told):
    Activity.objects.update(opens_at=database_now() + begins_in, closes_at=database_now() + timedelta(days=1))
    fall_silent(hall_1)

    assert ["begins soon" in each for each in alerts()] == [True] * is_told
    assert uptime_check().status_code == 200


def test_what_is_over_needs_no_runner(lesson, hall_1):
    past = {"opens_at": database_now() - timedelta(hours=2), "closes_at": database_now() - timedelta(hours=1)}
    retag_round(lesson.problem.round_id, pools=["hall"])
    assert alerts() == ["Programming 1 cannot be judged. No approved runner for icpc@1 serves the pool hall."]

    Round.objects.update(**past)
    assert alerts() == []

    retag_round(lesson.problem.round_id, pools=[])
    fall_silent(hall_1)
    Activity.objects.update(**past)
    assert alerts() == []


def test_extra_time_needs_a_runner_after_the_end(lesson, hall_1):
    Activity.objects.update(opens_at=database_now() - timedelta(hours=2), closes_at=database_now() - timedelta(minutes=1))
    PersonalTime.objects.create(activity=lesson.contest, team=lesson.ada, round=Round.objects.get(), extra_minutes=30)
    fall_silent(hall_1)

    assert alerts() == [NOT_CONNECTED]
    assert uptime_check().status_code == 503


def test_a_fleet_at_zero_is_no_fault_until_it_is_late(lesson, hall_1, clock):
    Fleet.add(tags=["cloud"])
    retag_activity(lesson.contest.id, pools=["cloud"])
    send(lesson.problem)
    assert alerts() == []

    clock.forward(minutes=6)

    assert [each.partition(".")[0] for each in alerts()] == [
        "Programming 1 cannot be judged",
        "The fleet cloud needs a runner, but no healthy runner has joined",
    ]


def test_a_lab_that_is_switched_off_is_only_a_note_while_another_runner_judges_its_pool(lesson, hall_1, clock):
    Fleet.add("lab")
    send(lesson.problem)
    assert alerts() == []

    clock.forward(minutes=6)
    Runner.objects.filter(name="hall-1").update(last_seen_at=database_now())

    assert [alert.red for alert in current_alerts() if alert.key.startswith("fleet")] == [False]


def test_maintenance_is_one_alert_and_no_error_of_doctor(hall_1):
    queue.switch_maintenance(Maintenance.CLOSED, reason="upgrade")
    fall_silent(hall_1)

    assert alerts() == ["Judging is closed for maintenance."]
    assert uptime_check().status_code == 503
    assert not any(finding.is_serious() for finding in check_judging())


def test_runners_get_a_moment_to_come_back_after_the_site_is_reopened(hall_1, clock):
    queue.switch_maintenance(Maintenance.CLOSED, reason="upgrade")
    fall_silent(hall_1)

    queue.switch_maintenance(Maintenance.OPEN)

    assert (alerts(), alerts(red=False)) == ([], ["Judging has just been reopened."])
    clock.forward(seconds=91)
    assert [alert for alert in alerts() if "hall-1 is not connected" in alert]


def test_nothing_follows_the_command_at_the_end_of_a_fault(hall_1):
    describe(hall_1, fault="The sandbox does not work. Remedy: apt-get install bubblewrap")

    [alert] = [alert for alert in current_alerts() if alert.key.startswith("unwell")]

    assert f"{alert.words}{alert.remedy}".endswith("install bubblewrap")


@pytest.mark.exhaustive
def test_an_unwell_runner_gets_no_job_until_it_is_well(lesson, hall_1, operator):
    describe(hall_1, fault=FULL)
    job = send(lesson.problem).job

    assert queue.claim(hall_1.box.id) is Nothing.PAUSED
    assert alerts() == [
        "Programming 1 cannot be judged. hall-1 is unwell, and the pool default has no other runner for it.",
        f"hall-1 is unwell, and claims nothing. {FULL}",
    ]
    assert f"unwell {FULL}" in words(operator.get("/admin/runners/runner/"))
    assert "hall-1 is unwell, and the pool default has no other" in words(operator.get("/admin/contest/school/"))
    assert (metric('assize_runners{state="unwell"}'), metric('assize_pool_runners{pool="default"}')) == (1, 0)

    describe(hall_1)

    assert alerts() == []
    assert factories.claimed(hall_1.box).row.id == job


def test_a_broken_compiler_withdraws_its_language_under_every_name_and_no_other(lesson, hall_1):
    describe(hall_1, brokenLanguages={"cpp": "cc1plus: not found"})
    assert alerts()[0].startswith("Programming 1 cannot be judged in C++. hall-1 is without a working compiler")
    assert alerts(red=False) == ["hall-1 cannot judge C++: cc1plus: not found"]
    assert uptime_check().status_code == 200

    for name in ("cpp", "C++"):
        send(lesson.problem, name)
    python = send(lesson.problem).job

    assert factories.claimed(hall_1.box).row.id == python
    assert queue.claim(hall_1.box.id) is Nothing.WANT_OF_WORK
    assert uptime_check().status_code == 503


def test_a_problem_whose_checker_needs_the_broken_compiler_waits_and_others_pass(lesson, hall_1):
    other = lesson.add(SUM)
    version = str(present_version(lesson.problem).id)
    describe(hall_1, languages=["python3"], brokenLanguages={"cpp": "it is not installed"}, withheldVersions=[version])
    send(lesson.problem)
    passing = send(other).job

    assert factories.claimed(hall_1.box).row.id == passing
    assert queue.claim(hall_1.box.id) is Nothing.WANT_OF_WORK
    assert any("hall-1 is without a working compiler for this work" in each for each in alerts())
    assert uptime_check().status_code == 503


def test_work_wakes_a_sound_runner_and_not_only_one_that_has_withdrawn(hall_1):
    reference_runner("hall-2", brokenLanguages={"cpp": "gone"})

    first, second = (waits_for(runner, Nothing.WANT_OF_WORK) for runner in Runner.objects.all())

    assert first != second


def test_a_spare_runners_language_is_a_note_unless_the_contest_names_it(hall_1):
    fall_silent(reference_runner("laptop", languages=["python3", "ruby"]))
    assert alerts() == []
    assert any("cannot be judged in Ruby" in each and "start or resume laptop" in each for each in alerts(red=False))

    ContestOptions.objects.update(languages=["python3", "ruby", "haskell"])

    assert [each.partition(".")[0] for each in alerts()] == ["Programming 1 cannot be judged in Ruby"]


@pytest.mark.parametrize(
    "odd",
    [
        {"fault": 7, "brokenLanguages": ["cpp"], "withheldVersions": "all", "versions": [], "workers": True, "speedMs": "fast"},
        {"fault": None, "brokenLanguages": {"": "x", "cpp": 1}, "withheldVersions": ["", 3], "workers": 10**30, "speedMs": 10**400},
    ],
)
def test_members_of_another_form_say_nothing_about_the_machine(hall_1, odd):
    describe(hall_1, **odd)

    columns = Runner.objects.values_list("fault", "withdrawn", "versions", "workers", "speed_ms").get()
    assert columns == ("", [], {}, 1, None)


MANY_LIBRARIES = ", ".join(f"library{number} 1.0" for number in range(30))


@first_in_gate(
    ("second", "difference"),
    [
        ({"versions": {"cpp": "g++ 12.2.0"}, "speedMs": 59}, ""),
        ({"versions": {"python3": "python3 3.13.1"}}, ""),
        ({"versions": {"cpp": "g++ 14.1.0"}}, "hall-1 has GCC 12 and hall-2 has GCC 14."),
        ({"versions": {"cpp": "g++ 12.3.0"}}, ""),
        ({"arch": "aarch64", "speedMs": 40}, "hall-1 has the architecture x86_64 and hall-2 has the architecture aarch64."),
        ({"arch": ["odd"], "speedMs": 40}, ""),
        ({"speedMs": 60}, "hall-2 needs 1.5 times as long as hall-1."),
        ({"speedMs": 400, "tags": ["slow"]}, ""),
    ],
)
def test_a_pool_whose_runners_differ_gets_a_note(hall_1, operator, second, difference):
    describe(hall_1, versions={"cpp": "g++ 12.2.0"}, speedMs=40, arch="x86_64")
    reference_runner("hall-2", **second)

    notes = alerts(red=False)

    assert notes == ([f"The runners of the pool default differ. {difference}"] if difference else [])
    assert ("unequal" in words(operator.get("/admin/runners/pool/"))) is bool(difference)


@pytest.mark.parametrize(
    ("libraries", "difference"),
    [
        (f"{MANY_LIBRARIES}, numpy 2.1.0", ""),
        (None, ""),
        (MANY_LIBRARIES, "In Python 3.11, hall-2 lacks numpy 2.1.0."),
        (f"{MANY_LIBRARIES}, numpy 1.24.2", "In Python 3.11, hall-1 lacks numpy 1.24.2. In Python 3.11, hall-2 lacks numpy 2.1.0."),
    ],
)
def test_the_note_names_a_library_that_only_some_runners_have(hall_1, libraries, difference):
    python = {"python3": "python3 3.11.2"}
    describe(hall_1, versions=python | {"python3 libraries": f"{MANY_LIBRARIES}, numpy 2.1.0"})
    reference_runner("hall-2", versions=python | {"python3 libraries": libraries})

    assert alerts(red=False) == ([f"The runners of the pool default differ. {difference}"] if difference else [])


@pytest.mark.parametrize(("version", "is_shown"), [("3.11.2", False), ("3.13.5", True), ("3.14.0", False)])
def test_teams_read_a_languages_note_where_it_holds(lesson, hall_1, version, is_shown):
    describe(hall_1, versions={"python3": f"python3 {version}"})

    page = words(lesson.browser.get("/contests/school/languages"))

    assert ("lru_cache" in page) is is_shown
    assert "tries again with: -include bits/allocator.h" in page


def test_teams_read_the_versions_of_their_own_runners(lesson, hall_1):
    describe(hall_1, versions={"cpp": "g++ 12.2.0"})
    reference_runner("elsewhere", tags=["other"], versions={"cpp": "g++ 9.1.0"})

    page = words(lesson.browser.get("/contests/school/languages"))

    assert "C++ g++ 12.2.0" in page
    assert "9.1.0" not in page


def test_a_dead_runner_does_not_look_well_in_the_lists(hall_1, operator):
    fall_silent(hall_1)

    assert texts(operator.get("/admin/runners/runner/"), "#result_list .az-bad") == ["away 3 min"]
    assert texts(operator.get("/admin/runners/pool/"), "#result_list .az-bad") == ["1 away"]
    assert operator.get("/api/v1/runners").json()["runners"][0]["condition"] == "away 3 min"


def test_a_long_rejudging_is_no_alert_but_a_teams_long_wait_is(lesson, hall_1, clock):
    submission = send(lesson.problem).submission
    report(factories.claimed(hall_1.box))
    queue.rejudge(submission, by="user:1", reason="new tests")
    clock.forward(minutes=11)
    Runner.objects.update(last_seen_at=clock.now())
    assert alerts() == []

    send(lesson.problem)
    clock.forward(minutes=11)
    Runner.objects.update(last_seen_at=clock.now())

    assert alerts() == ["Submissions to Programming 1 have been waiting for more than ten minutes."]


@pytest.mark.exhaustive
def test_one_button_judges_all_given_up_jobs_again_and_ends_their_alert(lesson, hall_1, operator):
    address = "/admin/judging/job/judge-given-up/"
    assert not links(operator.get("/admin/judging/job/"), "Judge given-up jobs again")
    failed = {send(lesson.problem).submission for _ in range(2)}
    for _ in range(10):
        report(factories.claimed(hall_1.box), Report(infrastructure_failure=True, failure_reason="no disk"))
    send(lesson.problem)
    report(factories.claimed(hall_1.box))
    assert any("2 jobs given up" in each for each in alerts())
    assert links(operator.get("/admin/judging/job/"), "Judge given-up jobs again")

    assert OpenForm(operator, address).send()

    assert not any("given up" in each for each in alerts())
    waiting = Job.objects.filter(state="queued", priority=Priority.CONTEST)
    assert set(waiting.values_list("submission", flat=True)) == failed
    assert "No job that was given up in the last 24 hours still needs judging" in words(operator.get(address))


def test_the_backlog_is_charted_with_a_scale(lesson, hall_1, operator, clock):
    for _ in range(3):
        send(lesson.problem)
    clock.forward(minutes=2)
    report(factories.claimed(hall_1.box))
    clock.forward(minutes=2)

    page = operator.get("/admin/live/tempo/")

    assert texts(page, "section:first-child .az-scale span") == ["4", "2", "0"]
    backlog = histories(timedelta(hours=1), clock.now())["default"].backlog
    assert (backlog[0], backlog[-4], backlog[-1]) == (0, 3, 2)


@first_in_gate(
    ("language", "reason", "extra", "is_red"),
    [
        ("python3", "The checker's language is not supported.", "", True),
        ("python3", "The checker is not supported.", "", True),
        ("cobol", "No such thing.", "", False),
        ("", "No such thing.", "", False),
        ("python3", "Send answers.", '{"cause":"language"}', False),
    ],
)
def test_the_submissions_own_language_decides_whose_fault_it_is(lesson, hall_1, operator, *, language, reason, extra, is_red):
    send(lesson.problem, language)
    unjudgeable = Report(infrastructure_failure=True, unjudgeable=True, failure_reason=reason, extra=extra)
    report(factories.claimed(hall_1.box), unjudgeable)

    assert any("1 job given up" in each for each in alerts()) is is_red
    assert ("Judge error on A" in words(operator.get("/admin/contest/school/"))) is is_red


def test_the_overview_shows_an_unwell_runner_of_its_pools_and_no_other(hall_1, operator):
    reference_runner("hall-2", fault=FULL)
    reference_runner("elsewhere", tags=["other"], fault=FULL)
    queue.sweep()

    page = operator.get("/admin/contest/school/")

    assert texts(page, ".az-task:has(> .az-bad) b") == ["hall-2 is unwell, and claims nothing."]
