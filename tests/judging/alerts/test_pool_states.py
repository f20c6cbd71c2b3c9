"""Every place that shows a pool has the same state, numbers and offer, and a message follows only a worsening."""

import re
from contextlib import contextmanager
from datetime import timedelta

import pytest
from django.db import transaction

from contests.models import Activity, ContestOptions
from contests.pools.routing import assign, retag_activity
from judging import queue
from judging.alerts.current import current_alerts
from judging.alerts.kinds import Level
from judging.alerts.watch import watch
from judging.capacity import waits
from judging.models import AlertPeriod, Job, Problem
from judging.queue.runners.fallbacks import name_fallback
from judging.rules.states import Priority
from runners.models import Pool, Runner
from tests import factories
from tests.support.jobs.fleets import Fleet
from tests.support.jobs.pool_steps import UNSAFE, alerts, judge, lend, move, runners
from tests.support.jobs.queue import claimed
from tests.support.jobs.three_pools import ThreePools
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import elements, links, texts, told, words
from tests.support.scenes.colleagues import accepting, invite

SENIORS, JUNIORS = "/admin/contest/seniors/", "/admin/contest/juniors/"
FINE, SHORT, BEHIND, STOPPED = Level


@pytest.fixture
def site(transactional_db, still_clock):
    """Seniors runs, and needs 9 of the hall's 12 runners. Juniors runs, and needs the lab's 2. Six more are spare."""
    site = ThreePools(still_clock)
    judge(site, "hall", 225)
    judge(site, "lab", 50)
    return site


@pytest.fixture
def operator(site):
    return factories.logged_in(factories.UserFactory(superuser=True))


def last(count, pool="hall"):
    return Runner.objects.filter(id__in=runners(pool).order_by("-registered_at", "-name").values("id")[:count])


def cut(site, count, pool="hall", **ago):
    last(count, pool).update(last_seen_at=site.clock.now() - timedelta(**ago or {"minutes": 4}))


def twin(site, pools=("hall",), *, seconds=225):
    """Add a contest like Seniors."""
    own = dict(site.works), dict(site.teams)
    contest = site._contest("twin", "hall", site.clock.now())
    if seconds:
        judge(site, "hall", seconds)
    site.works, site.teams = own
    retag_activity(contest.id, pools=list(pools))
    return contest


def helped(site, *, spares=6, jobs=0, waited=70):
    """The hall is dead, and so many runners of its fallback are alive."""
    name_fallback("hall", "spare")
    for _ in range(jobs):
        site.send("hall")
    site.clock.forward(seconds=waited)
    Runner.objects.update(last_seen_at=site.clock.now())
    cut(site, 12)
    cut(site, 6 - spares, "spare")


def without_forecast(site):
    ContestOptions.objects.create(activity=site.seniors, kind="class")


def send_jury_solutions(site):
    lane = factories.LaneFactory(problem=site.works["hall"].problem, pools=["hall"])
    for _ in range(3):
        work = factories.Work(lane.problem, site.works["hall"].version, lane)
        queue.prioritise(factories.submission(work).job, Priority.JURY, by="user:1", reason="a trial")


def one_after_the_other(site):
    twin(site)
    Activity.objects.filter(slug="seniors").update(closes_at=site.clock.now() + timedelta(minutes=30))
    move(site, "twin", days=1 / 48)


def example(site):
    Activity.objects.filter(id=twin(site).id).update(demo=True)


def hall_is_lent(site):
    for number in (1, 2, 3):
        lend(f"spare-{number}", "hall")


def steps(*all_steps):
    return lambda site: [step(site) for step in all_steps]


def soon(site):
    move(site, "seniors", days=1 / 48)


def lose(count, **ago):
    return lambda site: cut(site, count, **ago)


def change(count, **values):
    return lambda site: last(count).update(**values)


TWELVE = "12 runners, and a new job waits 0 s."
NINE_AWAY = "9 of 12 runners in hall are away: it needs 9, has 3."
ALL_AWAY = "12 of 12 runners in hall are away: it needs 9, has 0."
CANNOT = "Seniors cannot be judged."
SITUATIONS = {
    # How it comes about, the state, its sentence, its colour, whether it is a red alert, and the runners on offer.
    "enough": (steps(), FINE, TWELVE, "good", False, 0),
    "just enough": (lose(3), FINE, "9 runners, and a new job waits 0 s.", "warn", False, 0),
    "over half": (lose(7), SHORT, "7 of 12 runners in hall are away: it needs 9, has 5.", "warn", False, 4),
    "under half": (lose(8), SHORT, "8 of 12 runners in hall are away: it needs 9, has 4.", "bad", True, 5),
    "lost 23 hours ago": (lose(9, hours=23), SHORT, NINE_AWAY, "bad", True, 6),
    "always small": (lose(9, hours=25), SHORT, NINE_AWAY, "bad", False, 6),
    "unwell": (change(9, fault="No disk."), SHORT, NINE_AWAY.replace("away", "unwell"), "bad", True, 6),
    "unable": (change(9, problem_types=["x@1"]), SHORT, "The pool hall has too few runners: it needs 9, has 3.", "bad", False, 6),
    "before the start": (steps(lose(9), soon), SHORT, NINE_AWAY, "bad", False, 6),
    "borrowed": (steps(lose(9), hall_is_lent), SHORT, "9 of 15 runners in hall are away: it needs 9, has 6.", "warn", False, 3),
    "dead": (lose(12), STOPPED, CANNOT, "bad", True, 6),
    "dead before the start": (steps(lose(12), soon), STOPPED, "Seniors begins soon, and cannot be judged.", "bad", True, 6),
    "dead, no forecast": (steps(lose(12), without_forecast), STOPPED, CANNOT, "bad", True, 6),
    "fallback suffices": (lambda site: helped(site, jobs=2), SHORT, ALL_AWAY, "bad", True, 6),
    "fallback, nothing waits": (helped, SHORT, ALL_AWAY, "bad", True, 6),
    "fallback before the start": (steps(helped, soon), SHORT, ALL_AWAY, "bad", True, 6),
    "fallback, no forecast": (steps(helped, without_forecast), SHORT, "12 of 12 runners in hall are away.", "bad", True, 6),
    "fallback too small": (
        lambda site: helped(site, spares=1, jobs=4, waited=200),
        BEHIND,
        "The pool hall is behind: a new job waits about 15 min.",
        "bad",
        True,
        1,
    ),
    "fallback dead": (lambda site: helped(site, spares=0, jobs=2), STOPPED, CANNOT, "bad", True, 0),
    "two contests": (twin, SHORT, "The pool hall has too few runners: it needs 18, has 12.", "warn", False, 6),
    "two contests, dead": (steps(twin, lose(12)), STOPPED, CANNOT, "bad", True, 6),
    "two contests, fallback": (steps(twin, helped), SHORT, ALL_AWAY.replace("9", "18"), "bad", True, 6),
    "one after the other": (one_after_the_other, FINE, TWELVE, "good", False, 0),
    "shared runners": (
        steps(lambda site: twin(site, ["annex"]), change(12, tags=["annex", "hall"])),
        SHORT,
        "The pools annex and hall have too few runners: their work needs 18, has 12.",
        "warn",
        False,
        6,
    ),
    "jury solutions wait": (send_jury_solutions, FINE, TWELVE, "good", False, 0),
    "jury solutions, fallback": (steps(send_jury_solutions, helped), SHORT, ALL_AWAY, "bad", True, 6),
    "jury solutions, dead": (steps(send_jury_solutions, lose(12)), STOPPED, CANNOT, "bad", True, 6),
    "idle example": (example, FINE, TWELVE, "good", False, 0),
}


def pool_page(name, view="change"):
    return f"/admin/runners/pool/{Pool.objects.get(name=name).pk}/{view}/"


def offers(parts):
    return [int(count) for part in parts for count in re.findall(r"Add (\d+) runners? to", part.get_text())]


def row_of(page, pool="hall"):
    [row] = [row for row in elements(page, "tr") if re.match(rf"\s*{pool}\b", row.get_text())]
    return row


def check_all_places(operator, expected):
    level, sentence, tone, is_red, lent = expected
    offer = [lent] if lent else []
    found = [alert for alert in current_alerts() if "hall" in alert.pools]
    assert {(alert.level, alert.red) for alert in found} == ({(level, True)} if is_red else set())
    assert [alert.headline for alert in found[:1]] == [sentence] * is_red
    assert {alert.button for alert in found} <= {f"Add {lent} runner{'s' * (lent > 1)} to hall" if lent else ""}

    health, pools, page = (operator.get(address) for address in ("/admin/live/", "/admin/runners/pool/", pool_page("hall")))
    for place in (row_of(health), row_of(pools), *elements(page, "#pool-state")):
        assert place.select_one(f".az-status-{tone} b").get_text().startswith(sentence)
    assert offers(elements(health, "a[hx-get]")) == offers([row_of(pools)]) == offers(elements(page, "a[hx-get]")) == offer

    overview = operator.get(SENIORS)
    assert words(overview).count(sentence) == 1
    assert offers(elements(overview, "a[hx-get]")) == offer
    labels = {SHORT: ["short of runners"], BEHIND: ["behind"], STOPPED: ["stopped"], FINE: ["enough runners"]}
    assert texts(overview, "#judging h2 .az-badge") == labels[level]
    assert "answer" not in "".join(texts(overview, ".az-attention")) or level is FINE
    for shown in (health, pools, page, overview):
        assert ("cannot be judged" in words(shown)) is (level is STOPPED)
        assert not re.search(r"needs \d", words(shown)) or level is not FINE


@contextmanager
def rolled_back():
    block = transaction.atomic()
    # Django marks a test's own transaction in this way, so that the verbs' durable blocks may open inside it.
    block._from_testcase = True
    with block:
        yield
        transaction.set_rollback(True)


@pytest.mark.exhaustive
def test_all_places_agree_in_every_situation(site, operator):
    """One test for the whole table, so that each run of CI tries every row."""
    failures = {}
    for name, (arrange, *expected) in SITUATIONS.items():
        with rolled_back():
            arrange(site)
            try:
                check_all_places(operator, expected)
            except AssertionError as error:
                failures[name] = f"line {error.__traceback__.tb_next.tb_lineno}: {error}"
    assert not failures, "\n".join(f"{name}: {failure}" for name, failure in failures.items())


@pytest.mark.exhaustive
def test_the_fallbacks_idle_workers_count_for_the_wait_but_not_for_the_need(site, operator):
    helped(site, jobs=4)

    [alert] = alerts("too_few")
    [pool] = operator.get("/api/v1/pools?name=hall").json()["results"]

    assert alert.words == f"{ALL_AWAY} The fallback pool spare keeps up: a new job waits about 2 min."
    assert (pool["expectedWaitSeconds"], pool["working"], pool["workersNeeded"]) == (4 * 225 / 6, 0, 9)
    assert operator.get("/api/v1/health/judging").status_code == 200


@pytest.mark.exhaustive
def test_a_contest_with_two_pools_is_stopped_only_if_neither_judges(site, operator):
    retag_activity(site.seniors.id, pools=["hall", "spare"])
    cut(site, 12)
    assert not alerts("contest")
    assert "cannot be judged" not in words(operator.get("/admin/live/"))

    cut(site, 6, "spare")
    assert [alert.headline for alert in alerts("contest")] == [CANNOT]


@pytest.mark.exhaustive
def test_a_problem_that_the_fallback_cannot_take_keeps_its_own_alert(site):
    problem = factories.ProblemVersionFactory().problem
    assign(site.seniors.rounds.get(), problem, slug="B")
    Problem.objects.filter(id=problem.id).update(max_deliveries=1)
    helped(site)

    assert [alert.headline for alert in alerts("contest")] == ["B of Seniors cannot be judged."]
    assert [alert.headline for alert in alerts("too_few")] == [ALL_AWAY]


@pytest.mark.exhaustive
def test_a_row_says_which_waiting_jobs_a_new_one_passes(site, operator):
    send_jury_solutions(site)

    for address in ("/admin/live/", "/admin/runners/pool/"):
        assert "3 of them for jury solutions or rejudgings, which are judged last" in row_of(operator.get(address)).get_text()


class Outage:
    """Lets minutes pass, in which only some runners call, and returns the messages of that time."""

    def __init__(self, site, receiver, pool):
        """Give the hall's pool this name. The messages are returned as if it were still called hall."""
        self.site, self.receiver, self.pool = site, receiver, pool
        self.long_gone = []
        Pool.objects.filter(name="hall").update(name=pool)
        runners("hall").update(tags=[pool])
        retag_activity(site.seniors.id, pools=[pool])
        name_fallback(pool, "spare")

    def __call__(self, *, hall, spare, minutes=2):
        for _ in range(minutes):
            self.site.clock.forward(minutes=1)
            Runner.objects.exclude(id__in=self.long_gone).update(last_seen_at=self.site.clock.now())
            cut(self.site, 12 - hall)
            cut(self.site, 6 - spare, "spare")
            queue.sweep()
            watch()
        messages = [message.replace(self.pool, "hall") for message in self.receiver.messages]
        self.receiver.messages.clear()
        return messages


@pytest.fixture(params=["hall", "a, b", "a helped"])
def outage(request, site, receiver):
    return Outage(site, receiver, request.param)


@pytest.mark.exhaustive
def test_each_worsening_is_sent_once_and_a_short_improvement_is_not(site, outage):
    [short] = outage(hall=3, spare=6)
    assert short.startswith(NINE_AWAY)
    assert outage(hall=0, spare=6) == []

    jobs = [site.send("hall").job for _ in range(3)]
    [behind] = outage(hall=0, spare=1, minutes=5)
    assert behind.startswith(f"The pool hall is behind: a new job waits about 11 min. {ALL_AWAY} The fallback pool spare judges, but")
    [stopped] = outage(hall=0, spare=0)
    assert stopped.startswith(CANNOT)

    for job in jobs:
        queue.cancel(job, by="user:1", reason="enough")
    for hall, spare in ((0, 6), (0, 0), (3, 0), (5, 6), (0, 6), (0, 0), (8, 0)):
        assert outage(hall=hall, spare=spare, minutes=1) == []
    [recovery] = outage(hall=9, spare=0)
    assert all(line.startswith("Resolved: ") for line in recovery.split("\n\n"))
    assert len(outage(hall=0, spare=6)) == 1


@pytest.mark.exhaustive
@pytest.mark.parametrize(("hall", "spare"), [(3, 0), (8, 0), (0, 6)])
def test_a_pool_that_has_judged_again_for_some_minutes_says_so_and_a_further_stop_is_news(outage, hall, spare):
    [stopped] = outage(hall=0, spare=0)

    [recovery] = outage(hall=hall, spare=spare, minutes=6)
    assert "is judged again. Its pool is still short of runners." in recovery

    assert outage(hall=0, spare=0) == [stopped]


@pytest.mark.exhaustive
def test_a_state_that_changes_at_every_look_is_still_sent(outage):
    messages = [message for spare in (0, 6, 0, 6, 0, 6) for message in outage(hall=0, spare=spare, minutes=1)]

    assert [message.partition(" The fallback")[0] for message in messages] == [ALL_AWAY]


@pytest.mark.exhaustive
def test_an_alert_about_one_problem_hides_no_outage(site, outage):
    assign(site.seniors.rounds.get(), factories.ProblemVersionFactory(problem__problem_type="other@1").problem, slug="B")
    [partly] = outage(hall=12, spare=6)
    [short] = outage(hall=0, spare=6)
    [stopped] = outage(hall=0, spare=0)

    assert partly.startswith("B of Seniors cannot be judged.")
    assert short.startswith("12 of 12 runners in hall are away")
    assert stopped.startswith(CANNOT)


@pytest.mark.exhaustive
def test_a_contest_that_ends_in_an_outage_ends_its_alert(site, outage):
    outage(hall=0, spare=6)
    Activity.objects.filter(slug="seniors").update(closes_at=site.clock.now())

    [ending] = outage(hall=3, spare=6)

    assert ending.startswith("No longer an alert: ")
    assert ending.endswith("Its work is over, or was moved or deleted.")
    assert not AlertPeriod.objects.filter(headline__contains="cannot be judged")


@pytest.mark.exhaustive
def test_runners_that_were_gone_long_before_do_not_hold_back_the_recovery(site, outage):
    without_forecast(site)
    old = factories.RunnerFactory.create_batch(20, tags=[outage.pool], state="approved")
    outage.long_gone = [runner.id for runner in old]

    for _ in range(2):
        assert outage(hall=0, spare=0)[0].startswith(CANNOT)
        assert outage(hall=12, spare=0) == ["Resolved: Seniors is judged again."]


@pytest.mark.exhaustive
def test_a_problem_that_passes_to_the_fallback_and_back_sends_no_stream(site, outage):
    problem = factories.ProblemVersionFactory(problem__problem_type="other@1").problem
    assign(site.seniors.rounds.get(), problem, slug="B")
    runners("spare").update(problem_types=["other@1"])

    assert outage(hall=12, spare=6)[0].startswith("Only the fallback judges B of Seniors.")
    assert outage(hall=12, spare=0)[0].startswith("B of Seniors cannot be judged.")
    assert [outage(hall=12, spare=spare) for spare in (6, 0, 6)] == [[], [], []]


@pytest.mark.exhaustive
def test_a_waiting_job_says_how_many_runners_are_away(site):
    cut(site, 11)
    site.send("hall")
    claimed(runners("hall").order_by("-last_seen_at").first().id)
    job = Job.objects.get(id=site.send("hall").job)

    assert waits.why([job])[job.id][0].words == "Its runner is busy. Another 11 are away."


@pytest.mark.exhaustive
def test_a_colleague_learns_of_an_outage_but_no_name(site, operator):
    without_forecast(site)
    helped(site)

    page = accepting(invite(operator, site.seniors)).get(SENIORS)

    assert texts(page, ".az-attention p") == ["Some of the runners take no jobs. Tell the administrator."]
    assert not re.search(r"\b(hall|spare)\b", page.content.decode())


OUTLOOKS = {
    "too small": (steps(), "spare has 6 of the 9 runners needed.", True),
    "switched off": (lambda site: cut(site, 6, "spare"), "spare has 0 of the 9 runners needed.", True),
    "enough": (lambda site: runners("spare").update(workers=2), "spare has 12 workers, and 9 would be enough.", False),
    "a fleet": (lambda site: Fleet.add(tags=["spare"], max_members=3), "spare has 9 of the 9 runners needed.", False),
    "no sandbox": (lambda site: last(2, "spare").update(machine=UNSAFE), "spare has 4 of the 9 runners needed.", True),
    "unable": (lambda site: last(1, "spare").update(problem_types=["x@1"]), "spare has 5 of the 9 runners needed.", True),
    "own contest": (lambda site: retag_activity(site.juniors.id, pools=["spare"]), "spare has 4 of the 9 runners needed.", True),
    "own contest later": (
        steps(lambda site: retag_activity(site.juniors.id, pools=["spare"]), lambda site: move(site, days=30)),
        "spare has 6 of the 9 runners needed.",
        True,
    ),
    "tomorrow": (lambda site: move(site, "seniors"), "spare has 6 of the 9 runners needed.", True),
    "no forecast": (without_forecast, "spare has 6 runners.", False),
    "none can help": (steps(without_forecast, lambda site: cut(site, 6, "spare")), "spare has no runner that can help.", True),
}


@pytest.mark.exhaustive
@pytest.mark.parametrize("case", OUTLOOKS)
def test_panel_page_and_dialog_say_whether_the_fallback_would_be_enough(site, operator, case):
    arrange, line, is_amber = OUTLOOKS[case]
    arrange(site)
    assert "fallback" not in texts(operator.get(SENIORS), "#judging")[0]
    pages = [operator.get(pool_page("hall", "choose-fallback"), {"fallback": "spare"})]
    name_fallback("hall", "spare")
    pages += [operator.get(address) for address in (SENIORS, pool_page("hall"), pool_page("hall", "choose-fallback"))]

    for page in pages:
        assert texts(page, ".az-outlook") == [f"If hall fails, {line}"]
        assert bool(texts(page, ".az-outlook.az-warn")) is is_amber


@pytest.mark.exhaustive
def test_a_limited_operator_does_not_learn_the_name_of_the_fallback_or_of_another_pool(site):
    name_fallback("hall", "spare")
    twin(site, ["annex"])
    runners("hall").update(tags=["annex", "hall"])
    limited = factories.OperatorFactory(user__permissions=["judging.view_submission"])
    Activity.objects.filter(slug="seniors").update(organization=limited.organization)

    page = factories.logged_in(limited.user).get(SENIORS)

    assert texts(page, ".az-outlook") == ["If hall fails, its fallback has 6 of the 18 runners needed."]
    assert "it needs 18, has 12." in words(page)
    assert not re.search("spare|annex|Twin", words(page))


@pytest.mark.exhaustive
@pytest.mark.parametrize(("away", "lent"), [(0, 2), (8, 1), (12, 0)])
def test_a_fallback_keeps_what_its_pool_lacks(site, operator, away, lent):
    name_fallback("hall", "spare")
    factories.RunnerFactory.create_batch(9, tags=["hall"], state="approved", problem_types=["x@1"])
    cut(site, 2, "lab")
    cut(site, max(away, 3))

    assert offers(elements(operator.get(JUNIORS), "a[hx-get]")) == [lent] * bool(lent)


@pytest.mark.exhaustive
def test_the_idle_example_is_quiet_until_something_of_it_waits(site, operator):
    Activity.objects.filter(slug="juniors").update(demo=True)
    cut(site, 2, "lab", hours=1)
    queue.sweep()
    assert current_alerts() == []
    assert row_of(operator.get("/admin/live/"), "lab")["class"] == ["az-off"]

    site.send("lab")
    assert [alert.headline for alert in current_alerts() if alert.red] == ["Juniors cannot be judged."]

    retag_activity(site.juniors.id, pools=["hall"])
    move(site, hours=7 * 24, days=0)
    assert "also judges" not in words(operator.get(SENIORS))


@pytest.mark.exhaustive
def test_retag_stands_in_the_panel_of_a_contest_and_of_a_class(site, operator):
    without_forecast(site)

    for contest, address in ((site.seniors, SENIORS), (site.juniors, JUNIORS)):
        assert links(operator.get(address), "Retag") == [f"/admin/contests/activity/{contest.id}/retag/"]
    retag_activity(site.juniors.id, pools=["hall"])
    assert "also judges" not in words(operator.get(SENIORS))
    sections = [section["id"] for section in elements(operator.get(pool_page("hall")), "#live section")]
    assert sections[:2] == ["pool-state", "pool-timeline"]


@pytest.mark.exhaustive
def test_a_dialog_that_shows_only_the_first_says_so_and_counts_all(site, operator, monkeypatch):
    for name in ("pool_members.MOST_RUNNERS", "pool_choice.MOST_POOLS", "fallback.MOST_POOLS", "filters.MOST_POOLS"):
        monkeypatch.setattr(f"runners.admin.{name}", 2)
    monkeypatch.setattr("contests.admin.runners.reservation.MOST_MACHINES", 2)
    pools = f"Only the first 2 of {Pool.objects.count()} pools are shown."
    name_fallback("hall", "spare")

    assert pools in words(operator.get(f"/admin/contests/activity/{site.seniors.id}/retag/"))
    assert "Only the first 2 of 20 free runners" in words(operator.get(f"/admin/contests/activity/{site.seniors.id}/reserve/"))
    assert "only the first 2" in words(operator.get("/admin/runners/runner/"))
    choosing = OpenForm(operator, pool_page("hall", "choose-fallback"))
    assert pools in choosing.form.get_text()
    assert choosing.values["fallback"] == "spare"
    retagging = OpenForm(operator, pool_page("hall", "retag-runners"))
    assert "Only the first 2 of 20 runners are shown." in retagging.form.get_text()
    assert retagging.send(runners=retagging.values["runners"][:1])
    assert told(operator) == ["hall has 11 runners now. Left: hall-2."]
