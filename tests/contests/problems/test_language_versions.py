"""A contest has one version of each language, and only runners with that version get its jobs."""

import json
from datetime import timedelta

import pytest
from django.core.cache import cache
from django.urls import reverse

from config.shared.database import Clock, database_now
from contests.importing.contest_copy import copy_contest
from contests.language_versions.follow import choose_versions
from contests.language_versions.lanes import versions_of
from contests.language_versions.upgrade import give_first_versions
from contests.models import Activity, ContestOptions, LanguageVersion
from contests.models.opinions import Finding, VerdictCheck
from contests.pools import routing
from contests.pools.forecast import Forecast
from contests.problems.doubts import ProblemState, review_of
from contests.situations.settled import Cause, settlement_of
from contests.submissions.submit import submit
from judging import queue
from judging.alerts.current import current_alerts
from judging.capacity import stranded_by, waits
from judging.models import Lane, Rejudging, Result, Toolchain
from runners.models import Pool, Runner, RunnerState
from runners.registration import note_pools
from tests import factories
from tests.support.apis.tokens import post, program_of
from tests.support.jobs.machines import describe, reference_runner
from tests.support.jobs.opinions import Judge
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import texts, words
from tests.support.problems.dropping import problem
from tests.support.problems.held_problems import added, cup, jury

__all__ = ["cup", "jury"]
pytestmark = pytest.mark.django_db(transaction=True)
OLD = {"python3": "python3 3.11.2", "cpp": "g++ 12.2.0", "cpp17": "g++ 12.2.0"}
PATCHED = OLD | {"python3": "python3 3.11.9"}
NEW = {"python3": "python3 3.15.1", "cpp": "g++ 16.2.0", "cpp17": "g++ 16.2.0"}
WITH_NUMPY = OLD | {"python3 libraries": "numpy 1.24.2, yaml"}
LANGUAGES = ("python3", "cpp", "cpp17")
FILES = problem("Sum", "limits: {time_limit: 2}")
SOLVED = FILES | {"submissions/accepted/a.py": "print(1)"}
long = pytest.mark.exhaustive


def runner(name, versions, **machine):
    return reference_runner(name, languages=LANGUAGES, versions=versions, **machine)


def patch(api, versions, **machine):
    describe(api, languages=LANGUAGES, versions=versions, **machine)


def switch_off(api):
    Runner.objects.filter(id=api.box.id).update(last_seen_at=database_now() - timedelta(hours=1))


def send(task, language="python3", source=b"right"):
    team = factories.ParticipantFactory(activity=task.round.activity)
    source = factories.stored_file(source)
    files = (queue.SourceFile("source", "a.py", source.id, source.sha256),)
    submit(team, task, files=files, props=json.dumps({"language": language}), key=None)
    return team


def claim(api):
    answer = api.post("runner/jobs/claim", {})
    return answer.json() if answer.status_code == 200 else None


def judge(api, verdict="Accepted", **more):
    job = claim(api)
    assert api.about(job, "report", verdict=verdict, **more).status_code == 200
    return job


def python_of(contest):
    return versions_of(contest)["python3"]


def dialog(jury, contest):
    return OpenForm(jury, reverse("admin:contests_activity_change_versions", args=[contest.id]))


def change_python(jury, contest, version, **more):
    form = dialog(jury, contest)
    assert not form.send(python3=version, **more)
    asked = form.errors
    assert form.send(anyway="on")
    return asked


def red_alerts():
    return [alert for alert in current_alerts() if alert.red and alert.obstacle]


def ends_in_an_hour(contest):
    Activity.objects.filter(id=contest.id).update(closes_at=database_now() + timedelta(hours=1))


@pytest.fixture
def task(jury, cup):
    return added(jury, cup, FILES)


@pytest.mark.parametrize("name", ["python3", pytest.param("py", marks=long), pytest.param("C++17", marks=long)])
def test_only_runners_with_the_version_of_most_workers_get_a_job(cup, task, name):
    new, old = runner("new", NEW), runner("old", PATCHED, workers=2)
    send(task, name)

    assert claim(new) is None
    assert judge(old)["languageVersions"] == {"python3": "3.11", "cpp": "12"}


def test_a_verdict_fixes_the_version_of_its_language_alone_and_teams_read_it(cup, task):
    old = runner("old", OLD)
    team = send(task)
    judge(old)

    runner("new", NEW, workers=8)

    assert versions_of(cup) == {"python3": "3.11", "cpp": "16"}
    page = factories.logged_in(team.user).get(reverse("contest", args=["cup"]))
    assert {"Python 3.11", "C++ (GCC 16)", "C++ 17 (GCC 16)"} <= set(texts(page, "[name=language] option"))


@long
def test_a_runner_with_several_versions_gets_the_job_and_its_report_names_the_compiler(cup, task):
    further = [{"language": "python3", "compiler": "python3 3.15.1", "languages": ["python3"]}]
    both = runner("both", OLD, compilers=further)
    send(task)

    job = judge(both, compiler="python3 3.15.1")

    assert job["languageVersions"]["python3"] == "3.15"
    assert Result.objects.get().compiler == "python3 3.15.1"


@long
@pytest.mark.parametrize("defect", [{"isolated": False}, {"brokenLanguages": {"python3": "It crashes."}}])
def test_a_runner_that_cannot_judge_keeps_no_team_waiting_for_its_version(task, defect):
    sound, _ = runner("sound", OLD), runner("useless", NEW, workers=8, **defect)
    send(task)

    queue.sweep()

    assert claim(sound)


@long
def test_a_fleet_without_members_counts_as_having_the_sites_toolchains(jury):
    fleet = factories.RunnerFactory(
        max_members=3, state=RunnerState.APPROVED, problem_types=["icpc@1"], features=["language-versions"], languages=["cpp"]
    )
    toolchain = Toolchain.objects.create(key="a1b2c3d4", ready_at=Clock(), versions={"python3": "3.15+a1b2c3d4"})
    queue.learn_abilities()
    later = factories.ActivityFactory(slug="later")

    send(added(jury, later, FILES))

    assert python_of(later) == toolchain.versions["python3"]
    assert [heap.wait.fits(str(fleet.id)) for heap in waits.heaps()] == [True]


@long
def test_a_copy_keeps_the_versions_that_an_operator_has_chosen(jury, cup, task):
    runner("old", OLD), runner("new", NEW)
    change_python(jury, cup, "3.11")

    copy = copy_contest(cup, title="Again", start=database_now(), with_pools=True)

    assert Lane.objects.get(assignment__round__activity=copy).language_versions["python3"] == "3.11"


@long
def test_a_runner_that_names_no_version_helps(task):
    runner("old", OLD)
    send(task)

    assert claim(runner("other", {}))


def test_a_waiting_job_takes_the_connected_runners_version_without_an_alarm(cup, task):
    ContestOptions.objects.update_or_create(activity=cup, defaults={"languages": ["python3"]})
    old, new = runner("old", OLD, workers=8), runner("new", NEW)
    switch_off(old)
    choose_versions()
    assert (python_of(cup), red_alerts()) == ("3.11", [])

    send(task)
    queue.sweep()

    assert judge(new)["languageVersions"] == {"python3": "3.15", "cpp": "12"}


@long
def test_an_operators_choice_waits_for_its_runners_and_the_alert_offers_the_other(jury, cup, task):
    old, new = runner("old", OLD), runner("new", NEW)
    change_python(jury, cup, "3.11")
    switch_off(old)

    send(task)
    queue.sweep()

    assert claim(new) is None
    [alert] = red_alerts()
    assert "No working runner has Python 3.11, which the contest uses. Start or resume old." in alert.words
    assert "1 connected worker has Python 3.15" in alert.remedy
    assert str(alert.dialog) in jury.get("/admin/contest/cup/").text


def test_a_change_asks_names_lost_libraries_and_can_rejudge(jury, cup, task):
    new, old = runner("new", NEW, workers=8), runner("old", WITH_NUMPY)
    send(task)
    judge(old)

    asked = change_python(jury, cup, "3.15", rejudge="on")

    assert "Programs can no longer use: numpy and yaml." in asked
    assert Rejudging.objects.get().aside
    queue.sweep()
    assert claim(old) is None
    assert claim(new)


@long
def test_a_script_changes_a_version_after_one_question(cup, task):
    runner("new", NEW), runner("old", WITH_NUMPY)
    script, address = program_of(factories.UserFactory(superuser=True)), "activities/cup/language-versions"
    [_, python] = script.get(f"/api/v1/{address}").json()["versions"]
    assert [choice["title"] for choice in python["choices"]] == ["Python 3.15", "Python 3.11 with NumPy"]

    assert post(script, address, versions={"py": "3.99"}).status_code == 400
    asked = post(script, address, versions={"py": "3.15"})
    assert (asked.status_code, python_of(cup)) == (409, "3.11")
    assert post(script, address, versions={"py": "3.15"}, confirm=asked.json()["confirm"]).status_code == 200
    assert python_of(cup) == "3.15"


@long
def test_a_patch_or_a_restart_changes_nothing_and_an_upgrade_moves_homework_with_a_note(jury, cup, task):
    ends_in_an_hour(cup)
    ContestOptions.objects.update_or_create(activity=cup, defaults={"kind": "class"})
    only = runner("only", OLD)
    send(task)
    judge(only)
    runner("new", NEW)

    for versions in (PATCHED, {}, PATCHED):
        patch(only, versions)
        choose_versions()
        assert python_of(cup) == "3.11"
    patch(only, NEW)
    choose_versions()

    assert python_of(cup) == "3.15"
    assert "Python 3.15 has taken the place of Python 3.11." in words(jury.get("/admin/contest/cup/"))


@long
@pytest.mark.parametrize(("before", "after", "is_timed"), [(OLD, NEW, True), (NEW, OLD, False), (WITH_NUMPY, NEW, False)])
def test_it_asks_while_it_runs_and_before_an_older_version_or_a_loss_of_numpy(cup, task, before, after, is_timed):
    if is_timed:
        ends_in_an_hour(cup)
    only = runner("only", before)
    send(task)
    judge(only)
    fixed = python_of(cup)

    patch(only, after)
    send(task)
    queue.sweep()

    assert (python_of(cup), claim(only)) == (fixed, None)
    assert [alert.button for alert in red_alerts()] == ["Change the version"]


def test_a_program_that_fails_for_want_of_a_library_goes_to_a_runner_that_has_it_and_nobody_is_blamed(task):
    bare, rich = runner("bare", OLD | {"python3 libraries": ""}), runner("rich", WITH_NUMPY)
    send(task, source=b"def main():\n    import numpy as np\n")

    judge(bare, "Runtime error", compiler=OLD["python3"])

    assert (Result.objects.count(), claim(bare)) == (0, None)
    judge(rich, compiler=OLD["python3"])
    send(task, source=b"from numpy import array")
    judge(rich, compiler=OLD["python3"])
    Judge(bare).give_opinion(verdict="Runtime error")
    assert VerdictCheck.objects.get().finding == Finding.ASKED
    send(task)
    judge(bare, "Runtime error", compiler=OLD["python3"])
    assert Result.objects.count() == 3


def test_a_second_opinion_comes_only_from_the_verdicts_version(jury, cup, task):
    first = runner("first", NEW)
    send(task)
    judge(first)
    old, twin = Judge(runner("old", OLD)), Judge(runner("twin", NEW))
    change_python(jury, cup, "3.11")

    assert old.ask() is None
    assert twin.ask()["languageVersions"]["python3"] == "3.15"


@long
@pytest.mark.parametrize(("when_named", "helps"), [(NEW, True), (OLD, False)])
def test_a_fallback_with_another_version_helps_only_if_that_was_confirmed(clock, task, when_named, helps):
    own, spare = runner("own", OLD), runner("spare", when_named, tags=["spare"])
    note_pools(["default", "spare"])
    queue.name_fallback("default", "spare")
    patch(spare, NEW)
    send(task)
    switch_off(own)

    clock.forward(minutes=2)

    assert bool(claim(spare)) == helps


@long
def test_a_retag_the_forecast_and_approve_count_only_runners_with_the_version(jury, cup, task):
    old = runner("old", OLD)
    runner("far", OLD | {"python3": "python3 3.9.2"}, tags=["far"])

    def retag():
        routing.retag_activity(cup.id, pools=["far"])

    assert stranded_by(retag) == []
    send(task)
    judge(old)
    assert stranded_by(retag) == [f"No runner would be left for Python 3 in {cup.title}."]

    new = runner("new", NEW | {"cpp": OLD["cpp"]}, workers=8)
    assert Forecast(cup).workers == 1
    Runner.objects.filter(id=new.box.id).update(state=RunnerState.PENDING)
    assert "Gets no job in Python 3.11" in words(jury.get(reverse("admin:runners_runner_approve", args=[new.box.id])))


@long
def test_a_new_version_is_tried_and_its_doubt_unsettles_only_its_own_results(jury, cup):
    old = runner("old", OLD, workers=2)
    task = added(jury, cup, SOLVED)
    queue.sweep()
    while job := claim(old):
        old.about(job, "report", verdict="Accepted" if "a.py" in str(job["files"]) else "Wrong answer")
        queue.sweep()
    earlier = send(task)
    judge(old)
    new = runner("new", NEW)

    change_python(jury, cup, "3.15")
    queue.sweep(), queue.sweep()
    judge(new, "Runtime error")
    queue.sweep()
    later = send(task)
    while job := claim(new):
        new.about(job, "report", verdict="Wrong answer")

    settlement = settlement_of(cup, now=database_now())
    assert (settlement.of(earlier.id), list(settlement.of(later.id).values())) == ({}, [Cause.DOUBTFUL])
    change_python(jury, cup, "3.11")
    assert review_of(task.id).state is ProblemState.PROVED


@long
def test_a_toolchain_goes_to_new_contests_and_its_jobs_only_to_runners_that_have_it(jury, cup, task):
    key = Toolchain.objects.create(ready_at=Clock(), libraries={"python3": ["numpy 2.5.4"]}).key
    further = [{"language": "python3", "compiler": f"python3 3.15.1+{key}", "languages": ["python3"]}]
    fetched, own, unnamed = runner("fetched", OLD, compilers=further), runner("own", NEW, workers=8), runner("unnamed", {})
    later = factories.ActivityFactory(slug="later")

    send(added(jury, later, FILES))

    assert (python_of(cup), python_of(later)) == ("3.15", f"3.15+{key}")
    assert (claim(own), claim(unnamed)) == (None, None)
    assert claim(fetched)


@long
def test_the_overview_offers_a_new_python_with_numpy_and_the_contest_takes_it_once_a_runner_has_it(jury, cup, task):
    further = {"language": "python3", "compiler": "python3 3.15.1", "languages": ["python3"]}
    only = runner("only", WITH_NUMPY, compilers=[further])
    assert "Teams get Python 3.11. The runners' own newer Python has no NumPy." in words(jury.get("/admin/contest/cup/"))

    form = OpenForm(jury, reverse("admin:contests_activity_newer_python", args=[cup.id]))
    assert "Programs can no longer use: yaml." in form.form.get_text()
    form.save()
    assert "as soon as a runner has it" in words(jury.get("/admin/contest/cup/"))

    key = Toolchain.objects.get().key
    Toolchain.objects.update(ready_at=Clock())
    patch(only, WITH_NUMPY, compilers=[further | {"compiler": f"python3 3.15.1+{key}"}])
    assert python_of(cup) == f"3.15+{key}"


def test_at_the_upgrade_a_contest_takes_the_version_of_most_verdicts_and_a_fallback_goes_on(cup, task):
    old = runner("old", OLD)
    send(task)
    judge(old)
    runner("new", NEW, workers=8), runner("spare", NEW, tags=["spare"])
    note_pools(["default", "spare"])
    Pool.objects.filter(name="default").update(fallback=Pool.objects.get(name="spare"))
    LanguageVersion.objects.all().delete()
    Lane.objects.update(language_versions={})
    Runner.objects.update(compilers=[])
    cache.clear()

    give_first_versions()

    assert versions_of(cup) == {"python3": "3.11", "cpp": "16"}
    assert Lane.objects.get(id=task.lane_id).language_versions["py"] == "3.11"
    assert Pool.objects.get(name="default").fallback_may_differ


@long
def test_the_settings_say_that_a_python_has_numpy(jury, cup, task):
    runner("old", WITH_NUMPY)

    assert "GCC 12, Python 3.11 with NumPy" in words(jury.get(f"/admin/contest/{cup.slug}/settings/"))
