"""A pool is paused, resumed and deleted as a whole."""

import pytest

from contests.models import ContestOptions
from contests.models.options import ContestKind
from contests.pools import reservation, routing
from contests.visibility.access import Feedback
from judging import queue
from judging.alerts.current import current_alerts
from judging.capacity import waits
from judging.capacity.survey import Survey
from judging.capacity.why_waiting import Obstacle
from judging.models import Job
from judging.queue.runners.fallbacks import name_fallback
from judging.queue.runners.pools import pause_pool, resume_pool
from runners.models import Pool
from tests import factories
from tests.support.jobs.pool_steps import judge, move, runners, wait
from tests.support.jobs.three_pools import ThreePools
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import links, words


@pytest.fixture
def site(transactional_db, still_clock):
    return ThreePools(still_clock)


@pytest.fixture
def operator(site):
    return factories.logged_in(factories.UserFactory(superuser=True))


def pool(name):
    return Pool.objects.get(name=name)


def job_of(name):
    answer = queue.claim(runners(name).get().id)
    return answer.row.id if isinstance(answer, queue.ClaimedJob) else None


def make_class(contest, **options):
    ContestOptions.objects.update_or_create(activity=contest, defaults={"kind": ContestKind.CLASS, **options})


def test_its_runners_serve_their_other_pools_and_keep_their_own_pause(site):
    queue.retag(runners("lab-1").get().id, tags=["lab", "hall"])
    queue.pause_runner(runners("lab-2").get().id, reason="fan")
    in_lab, in_hall = site.send("lab").job, site.send("hall").job

    pause_pool(pool("lab"), reason="lessons")

    assert [job_of("lab-1"), job_of("lab-1")] == [in_hall, None]
    assert [why.obstacle for why in waits.why([Job.objects.get(id=in_lab)])[in_lab]] == [Obstacle.POOL_PAUSED]
    resume_pool(pool("lab"))
    assert [job_of("lab-2"), job_of("lab-1")] == [None, in_lab]


def test_a_fallback_helps_a_paused_pool_unless_it_is_paused_too(site):
    name_fallback("lab", "spare")
    for name in ("lab", "spare"):
        pause_pool(pool(name), reason="")
    job = site.send("lab").job
    wait(site, seconds=61)

    assert job_of("spare-1") is None
    resume_pool(pool("spare"))
    assert job_of("spare-1") == job


@pytest.mark.parametrize("are_off", [False, True], ids=["runners on", "runners off"])
@pytest.mark.parametrize(("event", "is_red"), [("contest", True), ("exam", True), ("class", False), ("soon", False)])
def test_the_alert_is_red_only_while_a_contest_or_exam_runs(site, event, is_red, are_off):
    if event == "soon":
        move(site, days=0.01)
    elif event != "contest":
        make_class(site.juniors, **({"feedback": Feedback.EXAM} if event == "exam" else {}))
    site.send("lab")
    if are_off:
        runners("lab").update(last_seen_at=None)

    pause_pool(pool("lab"), reason="lessons")

    found = [alert for alert in current_alerts() if alert.pools]
    assert [(alert.red, alert.button) for alert in found] == [(is_red, "Resume the pool lab")]


def test_the_forecast_counts_no_worker_of_a_paused_pool(site):
    judge(site, "lab", 50)
    before = Survey().balances.of_pool("lab")

    pause_pool(pool("lab"), reason="")

    after = Survey().balances.of_pool("lab")
    assert (before.workers, after.workers) == (2, 0)


@pytest.mark.exhaustive
def test_the_page_asks_before_it_stops_a_contest_and_offers_to_resume(site, operator):
    page = f"/admin/runners/pool/{pool('lab').pk}/"
    pausing = OpenForm(operator, page + "pause/")
    assert "No runner would be left to judge Juniors." in pausing.form.get_text()
    assert pausing.send(anyway="on")

    [address] = links(operator.get("/admin/contest/juniors/"), "Resume the pool lab")
    assert "Its pool is paused." in words(operator.get(page + "change/"))
    assert OpenForm(operator, address).send()
    assert pool("lab").paused_at is None


def test_a_script_is_asked_about_a_contest_but_not_about_homework(site, operator):
    address = f"/api/v1/pools/{pool('lab').uuid}"
    assert operator.post(f"{address}/pause", content_type="application/json").status_code == 409
    make_class(site.juniors)

    # As curl sends it, without a body.
    assert "pausedAt" in operator.generic("POST", f"{address}/pause").json()
    assert "pausedAt" not in operator.generic("POST", f"{address}/resume").json()


@pytest.mark.parametrize("door", ["page", "api"])
def test_only_an_unused_pool_can_be_deleted(site, operator, door):
    for name in ("attic", "cellar", "default"):
        factories.PoolFactory(name=name)
    name_fallback("lab", "cellar")
    runners("lab").delete()

    for row in Pool.objects.all():
        if door == "page":
            operator.post(f"/admin/runners/pool/{row.pk}/delete/", {"post": "yes"})
        else:
            operator.delete(f"/api/v1/pools/{row.uuid}")

    assert set(Pool.objects.values_list("name", flat=True)) == {"default", "hall", "lab", "spare", "cellar"}


def test_a_script_is_not_asked_about_a_contest_that_has_another_pool(site, operator):
    make_class(site.juniors)
    site.send("lab")
    routing.retag_activity(site.seniors.id, pools=["hall", "lab"])

    assert operator.generic("POST", f"/api/v1/pools/{pool('lab').uuid}/pause").status_code == 200


def test_a_job_does_not_count_on_the_runners_of_a_paused_pool(site):
    routing.retag_activity(site.juniors.id, pools=["hall", "lab"])
    job = Job.objects.get(id=site.send("lab").job)

    pause_pool(pool("hall"), reason="")

    assert waits.why([job])[job.id][0].words == "It is in line: 2 runners may take it at any moment."


def test_a_new_reservation_does_not_inherit_a_pause(site):
    pause_pool(factories.PoolFactory(name="room"), reason="last year")
    job = site.send("lab").job

    reservation.reserve(site.juniors.id, runners=[runners("lab-1").get().id], pool="room")
    queue.sweep()

    assert job_of("lab-1") == job
