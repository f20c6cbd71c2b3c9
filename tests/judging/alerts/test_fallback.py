"""Naming a fallback, and what operators, teams and autoscalers are told of it."""

from datetime import timedelta
from uuid import uuid4

import pytest
from django.contrib.admin.models import LogEntry
from django.urls import reverse

from contests.errors import RoomTaken
from contests.models import Activity
from contests.models.options import ContestKind, ContestOptions
from contests.pools.reservation import reserve
from contests.pools.usage import rename
from judging import queue
from judging.admin.fallback_outlook import fallback_outlook
from judging.alerts.checks.runners import unequal_pools
from judging.alerts.current import current_alerts
from judging.capacity import fleets, waits
from judging.capacity.place_in_queue import Waiting, waiting, waiting_of
from judging.capacity.survey import Survey
from judging.capacity.why_waiting import Obstacle
from judging.errors import MalformedRequest
from judging.models import Job, Problem
from judging.queue.runners.fallbacks import fallback_names
from judging.rules.states import Priority
from runners.models import Pool, Runner
from runners.registration import note_pools
from tests import factories
from tests.support.apis.tokens import program_of
from tests.support.jobs.fleets import Fleet
from tests.support.jobs.machines import describe, fall_silent, reference_runner, send
from tests.support.jobs.queue import BROKEN, claimed, report
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import texts, words

HELPS = "The fallback pool spare judges meanwhile."
GCC_12, GCC_13 = {"versions": {"cpp": "g++ 12"}}, {"versions": {"cpp": "g++ 13"}}


@pytest.fixture
def spare_1(hall_1):
    runner = reference_runner("spare-1", tags=["spare"])
    queue.name_fallback("default", "spare")
    return runner


def pool_page(name, page="change"):
    return reverse(f"admin:runners_pool_{page}", args=[Pool.objects.get(name=name).id])


def told_of(job, kind="contest"):
    """Return what the alert of this kind and the job's page say of the fallback, and what the job's team is told."""
    [alert] = [alert for alert in current_alerts() if alert.kind.name == kind]
    row = Job.objects.get(id=job)
    assert alert.red
    assert waiting(row).obstacle == waiting_of([row])[job].obstacle
    notes = [words[words.index("The fallback") :] for words in (alert.cause, waits.why([row])[job][0].words)]
    return *notes, waiting(row).obstacle


def test_the_alert_stays_red_and_names_the_fallback_while_a_team_reads_only_queued(lesson, hall_1, spare_1):
    fall_silent(hall_1)
    job = send(lesson.problem).job

    assert told_of(job, "too_few") == (HELPS, HELPS, None)
    assert waiting(Job.objects.get()) == Waiting(None, None)


@pytest.mark.parametrize("is_waiting", [False, True])
def test_a_language_that_only_the_fallback_judges_is_red_but_not_called_stopped(lesson, hall_1, spare_1, is_waiting):
    describe(hall_1, brokenLanguages={"cpp": "cc1plus: not found"})
    if is_waiting:
        send(lesson.problem, "cpp")

    [helped] = [alert for alert in current_alerts() if alert.kind.name == "languages"]
    fall_silent(spare_1)
    [stopped] = [alert for alert in current_alerts() if alert.kind.name == "languages"]

    assert (helped.headline, helped.red, helped.stops_contest) == ("Only the fallback judges C++ in Programming 1.", True, False)
    assert stopped.headline == "Programming 1 cannot be judged in C++."
    assert stopped.key != helped.key


@pytest.mark.parametrize(
    ("spoil", "reason"),
    [
        (fall_silent, "its runners are away, paused or unwell"),
        (lambda runner: describe(runner, isolated=False), "its runners have no sandbox"),
        (lambda runner: queue.retag(runner.box.id, tags=["lab"]), "it has no runner for this work"),
    ],
)
def test_all_say_why_the_fallback_cannot_help(lesson, hall_1, spare_1, spoil, reason):
    fall_silent(hall_1)
    spoil(spare_1)

    note = f"The fallback pool spare cannot help: {reason}."
    assert told_of(send(lesson.problem).job) == (note, note, Obstacle.NONE_CONNECTED)


def test_a_language_that_the_fallback_lacks_is_not_promised(lesson, hall_1, spare_1):
    describe(spare_1, languages=["cpp"])
    fall_silent(hall_1)

    of_alert, of_job, obstacle = told_of(send(lesson.problem).job, "stuck")

    assert of_alert == "The fallback pool spare judges some of the work meanwhile. The rest waits: it has no runner for this work."
    assert (of_job, obstacle) == ("The fallback pool spare cannot help: it has no runner for this work.", Obstacle.NONE_CONNECTED)


def test_a_job_says_why_just_it_is_not_helped(lesson, hall_1, spare_1, clock):
    failed, rejudged = send(lesson.problem).job, send(lesson.problem).job
    queue.prioritise(rejudged, Priority.REJUDGE, by="user:1", reason="later")
    clock.forward(minutes=3)
    Runner.objects.filter(id=spare_1.box.id).update(last_seen_at=clock.now())
    for _ in range(2):
        report(claimed(spare_1.box.id), BROKEN)

    why = waits.why(Job.objects.all())

    assert why[failed][0].words.endswith("cannot help: its runners have had all their tries, so this work waits for its own pool.")
    assert why[rejudged][0].words.endswith(
        "cannot help: it takes no ordinary rejudging, no submission after the end, no jury solution and no run."
    )
    assert "would try new submissions. It takes none that wait now: it takes no ordinary rejudging" in told_of(failed, "stuck")[0]
    assert "; its runners have had all their tries" in told_of(failed, "stuck")[0]


def test_a_problem_with_one_lease_is_promised_no_help(hall_1, spare_1):
    Problem.objects.update(max_deliveries=1)
    fall_silent(hall_1)

    [alert] = [alert for alert in current_alerts() if alert.kind.name == "contest"]

    assert alert.cause.endswith("cannot help: the problem allows only one lease.")


def test_a_spare_that_is_held_back_is_promised_to_no_team(lesson, hall_1, spare_1, clock):
    work = factories.Work(lesson.problem.problem, lesson.problem.problem.versions.get(), lesson.problem.lane)
    *_, untried = (factories.submission(work, author=uuid4()).job for _ in range(4))
    clock.forward(minutes=3)
    Runner.objects.filter(id=spare_1.box.id).update(last_seen_at=clock.now())
    for _ in range(5):
        report(claimed(spare_1.box.id), BROKEN)

    assert waiting(Job.objects.get(id=untried)).obstacle is Obstacle.NONE_CONNECTED


def only_alert():
    [alert] = [alert for alert in current_alerts() if alert.red and alert.obstacle]
    return alert


@pytest.mark.exhaustive
def test_a_spare_that_has_failed_at_a_waiting_job_is_neither_offered_nor_said_to_judge(lesson, hall_1, spare_1, clock):
    work = factories.Work(lesson.problem.problem, lesson.problem.problem.versions.get(), lesson.problem.lane)
    factories.submission(work, author=uuid4())
    clock.forward(minutes=3)
    Runner.objects.filter(id=spare_1.box.id).update(last_seen_at=clock.now())
    assert only_alert().button

    for _ in range(2):
        report(claimed(spare_1.box.id), BROKEN)

    alerts = [alert for alert in current_alerts() if alert.red and alert.obstacle]
    assert {alert.button for alert in alerts} == {""}
    assert {"would try new submissions" in alert.cause for alert in alerts} == {True}

    factories.submission(work, author=uuid4())
    clock.forward(minutes=2)
    Runner.objects.filter(id=spare_1.box.id).update(last_seen_at=clock.now())
    report(claimed(spare_1.box.id))
    assert any(alert.button for alert in current_alerts())


def test_a_spare_is_offered_only_if_it_can_take_a_waiting_job_and_what_it_lacks_is_named(lesson, hall_1):
    Runner.objects.filter(id=hall_1.box.id).update(languages=["cpp", "python3"])
    spare = reference_runner("spare-1", tags=["spare"])
    Runner.objects.filter(id=spare.box.id).update(languages=["cpp"])
    fall_silent(hall_1)
    assert "The offered runners lack Python 3." in only_alert().remedy

    work = factories.Work(lesson.problem.problem, lesson.problem.problem.versions.get(), lesson.problem.lane)
    factories.submission(work, author=uuid4(), props='{"language":"python3"}')

    assert only_alert().button == ""
    survey = Survey()
    outlook = fallback_outlook(["default"], ["spare"], survey.expected, survey.balances)
    assert outlook == ("If default fails, spare cannot judge Python 3.", True)


def test_the_guard_promises_no_help_with_a_rejudging(lesson, hall_1, spare_1, operator, clock):
    queue.prioritise(send(lesson.problem).job, Priority.REJUDGE, by="user:1", reason="later")
    Activity.objects.update(opens_at=clock.now() + timedelta(days=1))
    dialog = OpenForm(operator, reverse("admin:runners_runner_pause", args=[hall_1.box.id]))

    assert "The fallback pool spare cannot help: it takes no ordinary rejudging" in dialog.form.get_text()


def test_pausing_the_pools_last_runner_still_asks_and_names_the_fallback(hall_1, spare_1, operator):
    dialog = OpenForm(operator, reverse("admin:runners_runner_pause", args=[hall_1.box.id]))

    assert not dialog.send()
    assert f"No runner would be left to judge Programming 1. {HELPS}" in dialog.errors


def test_taking_the_fallbacks_last_runner_asks(spare_1, operator):
    dialog = OpenForm(operator, reverse("admin:runners_runner_pause", args=[spare_1.box.id]))

    assert not dialog.send()
    assert "No working runner would be left in spare, the fallback of default." in dialog.errors


@pytest.mark.parametrize(
    ("machine", "warning"),
    [(GCC_12, ""), (GCC_13, "hall-1 has GCC 12 and spare-1 has GCC 13"), ({}, "The compilers of spare-1 are not known")],
)
def test_the_dialog_asks_if_the_last_known_machines_differ_or_are_unknown(hall_1, operator, machine, warning):
    describe(hall_1, **GCC_12)
    fall_silent(reference_runner("spare-1", tags=["spare"], **machine))
    dialog = OpenForm(operator, pool_page("default", "choose_fallback"))
    assert "will read the tests and the teams' programs" in dialog.form.get_text()

    if warning:
        assert not dialog.send(fallback="spare")
        assert warning in dialog.errors
        assert fallback_names() == {}
    assert dialog.send(fallback="spare", anyway="on" if warning else "")

    assert fallback_names() == {"default": "spare"}


def test_both_pools_pages_name_the_fallback(spare_1, operator):
    [of_default] = texts(operator.get(pool_page("default")), "#pool-fallback")
    [of_spare] = texts(operator.get(pool_page("spare")), "#pool-fallback")

    assert of_default == "The fallback pool spare gets a job that has waited for a minute. If default fails, spare has 1 runner."
    assert of_spare.endswith("It is the fallback of default.")


@pytest.mark.parametrize(
    ("address", "expected"),
    [
        ("/admin/health/", "fallback of default"),
        ("/admin/runners/pool/", "fallback: spare"),
        ("/admin/contest/school/", "with the fallback spare"),
    ],
)
def test_the_fallback_is_named_where_readiness_is_judged(spare_1, operator, clock, address, expected):
    Activity.objects.update(opens_at=clock.now() + timedelta(minutes=30))

    assert expected in words(operator.get(address))


@pytest.mark.quick
def test_a_script_names_and_removes_a_fallback(transactional_db):
    note_pools(["spare"])
    script = program_of(factories.UserFactory(superuser=True))
    address = f"/api/v1/pools/{Pool.objects.get(name='default').uuid}"

    def patch(**members):
        return script.patch(address, members, content_type="application/json")

    asked = patch(fallback="Spare")
    assert (asked.status_code, fallback_names()) == (409, {})
    assert patch(fallback="Spare", confirm=asked.json()["confirm"]).json()["fallback"] == "spare"
    assert LogEntry.objects.get().change_message.startswith("The fallback of default is spare now.")
    for wrong in ({}, {"fallback": ""}, {"fallback": "default"}, {"fallback": "spar"}):
        assert list(patch(**wrong).json()["errors"]) == ["fallback"]
    assert patch(fallback=None).json()["fallback"] is None


def test_naming_a_fallback_needs_the_right_to_retag(spare_1):
    user = factories.StaffFactory(permissions=["runners.view_pool", "runners.change_pool"])
    address = f"/api/v1/pools/{Pool.objects.get(name='default').uuid}"

    assert program_of(user).patch(address, {"fallback": None}, content_type="application/json").status_code == 403
    assert factories.logged_in(user).post(pool_page("default", "choose_fallback")).status_code == 403


@pytest.mark.parametrize(
    ("pool", "to", "afterwards"),
    [
        ("hall", "aula", {"aula": "spare", "lab": "aula", "spare": "far"}),
        ("spare", "attic", {"hall": "attic", "lab": "hall", "attic": "far"}),
        ("hall", "far", {"lab": "far", "spare": "far"}),
        ("hall", "spare", {"lab": "spare", "spare": "far"}),
        ("spare", "hall", {"lab": "hall"}),
    ],
)
def test_renaming_and_merging_keep_the_targets_fallback_and_no_pool_is_its_own(db, pool, to, afterwards):
    factories.RunnerFactory(tags=[pool])
    note_pools(["hall", "spare", "lab", "far"])
    for pair in (("lab", "hall"), ("hall", "spare"), ("spare", "far")):
        queue.name_fallback(*pair)

    rename(pool, to=to)

    assert fallback_names() == afterwards


def test_a_renamed_pool_keeps_its_description_and_hardware(db):
    factories.RunnerFactory(tags=["hall"])
    before = factories.PoolFactory(name="hall", description="Upstairs", cpu=4)

    rename("hall", to="aula")

    assert Pool.objects.values_list("uuid", "description", "cpu").get(name="aula") == (before.uuid, "Upstairs", 4)


def test_a_reserved_pool_is_no_fallback_by_any_way(lesson, hall_1):
    note_pools(["empty"])
    queue.name_fallback("default", "empty")
    with pytest.raises(RoomTaken):
        reserve(lesson.contest.id, runners=[hall_1.box.id], pool="empty")
    reserve(lesson.contest.id, runners=[hall_1.box.id], pool="room")

    with pytest.raises(RoomTaken):
        rename("room", to="empty")
    with pytest.raises(MalformedRequest, match="reserved"):
        queue.name_fallback("default", "room")


def test_reserving_offers_the_old_pools_fallback(lesson, hall_1, spare_1, operator):
    Runner.objects.update(versions=GCC_12["versions"])
    dialog = OpenForm(operator, reverse("admin:contests_activity_reserve", args=[lesson.contest.id]))

    assert dialog.send(pool="room", runners=[hall_1.box.id]), dialog.errors

    assert fallback_names() == {"default": "spare", "room": "spare"}


def test_reserving_with_no_fallback_drops_that_of_an_unused_pool(lesson, hall_1, spare_1, operator):
    note_pools(["finals"])
    queue.name_fallback("finals", "spare")
    dialog = OpenForm(operator, reverse("admin:contests_activity_reserve", args=[lesson.contest.id]))

    assert dialog.send(pool="finals", runners=[hall_1.box.id], fallback=""), dialog.errors

    assert fallback_names() == {"default": "spare"}


def test_reserving_a_fallbacks_runner_asks(lesson, hall_1, spare_1, operator):
    dialog = OpenForm(operator, reverse("admin:contests_activity_reserve", args=[lesson.contest.id]))

    assert not dialog.send(pool="room", runners=[spare_1.box.id], fallback="")

    assert "spare-1 will leave the fallback pool of default." in dialog.errors


@pytest.mark.parametrize(
    ("pool", "name", "warning"),
    [
        ("exam", "lab", "The work of exam gets the fallback spare. Its runners will read the tests"),
        ("exam", "lab", "The compilers of spare-1 are not known"),
        ("lab", "unused", "The work of lab loses its fallback spare."),
        ("exam", "spare", "exam becomes part of the fallback of lab. Its runners will read the tests"),
        ("spare", "exam", "exam becomes part of the fallback of lab. Its runners will read the tests"),
        ("lab", "aula", None),
        ("exam", "unused", None),
    ],
)
def test_a_merge_that_changes_who_helps_asks_first(spare_1, operator, pool, name, warning):
    reference_runner("exam-1", tags=["exam"])
    note_pools(["lab", "unused"])
    queue.name_fallback("lab", "spare")
    dialog = OpenForm(operator, pool_page(pool, "rename"))

    if warning:
        assert not dialog.send(name=name)
        assert warning in dialog.errors
        assert Pool.objects.filter(name=pool).exists()

    assert dialog.send(name=name, anyway="on" if warning else False), dialog.errors


@pytest.mark.parametrize("path", ["jobs?pool=%20DEFAULT", "runners?pool=Spare", "pools?name=SPARE%20"])
def test_a_filter_reads_a_pools_name_as_a_tag_is_read(lesson, spare_1, path):
    send(lesson.problem)
    script = program_of(factories.UserFactory(superuser=True))

    [rows] = [value for value in script.get(f"/api/v1/{path}").json().values() if isinstance(value, list)]
    assert len(rows) == 1


def test_a_pool_is_compared_together_with_its_fallback(hall_1, spare_1, clock):
    describe(hall_1, **GCC_12)
    describe(spare_1, **GCC_13)

    [alert] = unequal_pools(clock.now()).values()

    assert alert.headline == "The runners of the pool default and its fallback spare differ."


@pytest.fixture
def cloud(hall_1):
    fleet = Fleet.add(tags=["spare"])
    queue.name_fallback("default", "spare")
    return fleet


def demand():
    [load] = fleets.loads()
    return load.demand


def test_a_fleet_at_zero_starts_a_member_when_the_hall_dies_and_then_one_for_each_job(lesson, hall_1, cloud, clock):
    assert demand() == 0
    fall_silent(hall_1)
    assert demand() == 1

    cloud.come_and_go()
    for _ in range(3):
        send(lesson.problem)
    assert demand() == 1
    clock.forward(minutes=1)
    assert demand() == 3


def test_a_job_at_which_no_member_has_a_try_left_is_no_demand(lesson, cloud, clock):
    member = cloud.join()
    Activity.objects.update(opens_at=clock.now() + timedelta(days=1))
    send(lesson.problem)
    clock.forward(minutes=3)
    assert demand() == 1

    report(claimed(member.box.id), BROKEN)
    assert demand() == 1
    report(claimed(member.box.id), BROKEN)

    assert demand() == 0


def test_a_class_keeps_no_member_through_the_night(lesson, hall_1, cloud):
    ContestOptions.objects.filter(activity__in=Activity.objects.all()).update(kind=ContestKind.CLASS)
    fall_silent(hall_1)
    assert demand() == 0

    send(lesson.problem)
    assert demand() == 1
