"""Runners that disagree: who is named, what the jury sees, and the button that has their work judged again."""

from itertools import cycle

import pytest
from django.urls import reverse

from contests.features.opinions.alerts import REMEDY_AFTER_REAPER
from contests.features.opinions.faults import take_back_opinions
from contests.features.opinions.wrong_runners import pause_wrong_runners
from contests.models import ContestSubmission, Opinion, VerdictCheck
from contests.models.options import ContestKind, ContestOptions
from contests.pools.routing import configure
from contests.submissions.erase import erase_participant
from contests.submissions.rulings import disqualify
from judging import queue, rejudging, verification
from judging.admin.dashboard import address_of
from judging.alerts.current import current_alerts
from judging.models import Job, Rejudging
from judging.queue.exclude import exclude
from judging.queue.runners.pools import pause_pool, resume_pool
from judging.verification.start import Wanted
from runners.models import Pool, Runner
from tests import factories
from tests.support.jobs.fleets import Fleet
from tests.support.jobs.soundness import assert_sound
from tests.support.pages.dialogs import filled
from tests.support.pages.reading import attributes, texts, words
from tests.support.scenes.colleagues import accepting, invite
from tests.support.scenes.runs import SUM

pytestmark = pytest.mark.usefixtures("few_repeats")


def accept_all(_source):
    return "Accepted"


def alerts():
    return [(alert.red, alert.words) for alert in current_alerts() if alert.kind.name == "verdicts"]


def page_of(jury, sent):
    return jury.get(reverse("jury_submission", args=["school", sent.id]))


def verdict_of(sent):
    return ContestSubmission.objects.get(id=sent.id).verdict


def try_solutions(problem, *, by):
    verification.begin(problem.problem.versions.get().id, by="user:1", wanted=Wanted("try"))
    queue.verify()
    while Job.objects.filter(state="queued").exists():
        by.judge()
    queue.verify()


def press_the_button(jury, sent):
    [address] = attributes(page_of(jury, sent), "#opinions a", "hx-get")
    answer = jury.post(address, filled(jury.get(address)))
    assert answer.status_code == 302, words(answer)
    queue.work_off()
    return Rejudging.objects.get()


@pytest.mark.exhaustive
@pytest.mark.parametrize("declared", [{}, {"product": "other"}])
def test_a_third_runner_tells_who_is_wrong_and_one_button_has_its_work_judged_again(opinion_site, jury, declared):
    liar = opinion_site.runner("liar", accept_all, **declared)
    sound = [opinion_site.runner("hall-1"), opinion_site.runner("hall-2")]
    right, wrong, of_another = opinion_site.judged(liar), opinion_site.judged(liar, "wrong"), opinion_site.judged(sound[0])
    opinion_site.idle(*sound, liar)

    named = [(True, f"liar gives wrong verdicts. Repeated runs of s{wrong.number} show that. Its other work may not be checked yet.")]
    assert alerts() == named
    assert "liar gave a wrong verdict. It counts until you rejudge it." in words(page_of(jury, wrong))
    assert "liar gives wrong verdicts." in words(jury.get(reverse("jury_overview", args=["school"])))
    assert "liar gives wrong verdicts." in words(jury.get(reverse("admin:runners_runner_change", args=[liar.id])))
    dialog = words(jury.get(reverse("admin:contests_activity_publish", args=[opinion_site.lesson.contest.id])))
    assert f"2 of 3 verdicts. Runners disagree about s{wrong.number}." in dialog

    batch = press_the_button(jury, wrong)
    assert {item.submission for item in batch.items.all()} == {right, wrong} != {of_another}
    assert liar.api.post("runner/jobs/claim", {}).status_code == 204
    sound[0].judge()
    sound[1].judge()
    assert (verdict_of(wrong), alerts()) == ("Accepted", named)

    rejudging.apply(batch.id, by="user:1")
    assert (verdict_of(wrong), alerts()) == ("Wrong answer", [])
    assert_sound()


@pytest.mark.exhaustive
def test_a_runner_outside_the_pool_repeats_its_own_verdict_and_checks_no_other(opinion_site):
    """It may have judged as a fallback."""
    liar, sound = opinion_site.runner("liar", accept_all), [opinion_site.runner("hall-1"), opinion_site.runner("hall-2")]
    opinion_site.judged(liar, "wrong")
    queue.retag(liar.id, tags=["spare"])
    opinion_site.judged(sound[0])
    assert liar.ask() is None

    opinion_site.idle(*sound, liar)

    assert [words.split(".")[0] for _, words in alerts()] == ["liar gives wrong verdicts"]


@pytest.mark.exhaustive
def test_a_runner_whose_opinions_are_wrong_is_named_until_it_is_paused(opinion_site, jury):
    sound = [opinion_site.runner("hall-1"), opinion_site.runner("hall-2")]
    liar = opinion_site.runner("liar", lambda _: "Wrong answer")
    sent = opinion_site.judged(sound[0])
    opinion_site.idle(liar, *sound)

    assert [words.split(".")[0] for _, words in alerts()] == ["liar gives wrong verdicts"]
    assert "The verdict stands, confirmed by hall-2." in words(page_of(jury, sent))
    queue.pause_runner(liar.id, reason="")
    assert alerts() == []
    queue.resume_runner(liar.id)
    assert alerts() == []


@pytest.mark.exhaustive
def test_two_runners_alone_are_both_named_until_a_third_decides(opinion_site, jury, clock):
    liar, sound = opinion_site.runner("liar", accept_all), opinion_site.runner("hall-1")
    sent = opinion_site.judged(liar, "wrong")
    opinion_site.judged(sound, "wrong")
    opinion_site.idle(sound, liar)
    assert alerts() == []

    clock.forward(seconds=31)
    assert [words.split(".")[0] for _, words in alerts()] == ["hall-1 and liar disagree about 2 verdicts"]
    assert len(texts(page_of(jury, sent), "#opinions a")) == 2

    opinion_site.idle(opinion_site.runner("hall-2"))
    assert [words.split(".")[0] for _, words in alerts()] == ["liar gives wrong verdicts"]


@pytest.mark.exhaustive
@pytest.mark.parametrize("tried_by", ["liar", "hall-1", "another maker's liar"])
def test_the_jurys_solutions_tell_which_of_two_runners_is_wrong(opinion_site, tried_by):
    solutions = {"submissions/accepted/a.py": "# right", "submissions/wrong_answer/b.py": "# wrong"}
    problem = opinion_site.lesson.add(SUM | solutions)
    declared = {"product": "other"} if "maker" in tried_by else {}
    liar, sound = opinion_site.runner("liar", accept_all, **declared), opinion_site.runner("hall-1")
    try_solutions(problem, by=sound if tried_by == "hall-1" else liar)

    opinion_site.judged(liar, "wrong", problem=problem)
    opinion_site.idle(sound, liar)

    assert [words.split(".")[0] for _, words in alerts()] == ["liar gives wrong verdicts"]


def paused_by_the_reaper():
    queue.sweep()
    return list(Runner.objects.filter(paused_by="system").values_list("name", "paused_reason"))


def test_two_teams_cannot_have_a_runner_paused_and_three_can(opinion_site):
    liar, _ = opinion_site.runner("liar", accept_all), opinion_site.runner("hall-1").ask()
    lesson, paused = opinion_site.lesson, []
    for team in (lesson.ada, lesson.ada, lesson.bob, factories.ParticipantFactory(activity=lesson.contest)):
        result = opinion_site.judged(liar, "wrong", team=team).jobs.get().result
        now = result.created_at
        VerdictCheck.objects.create(result=result, finding="decided", suspects=[liar.id], asked_at=now, found_at=now)
        paused.append(pause_wrong_runners())

    assert paused == [0, 0, 0, 1]


@pytest.mark.exhaustive
def test_the_reaper_pauses_a_runner_that_misjudged_three_teams_and_rejudges_on_hold(opinion_site):
    liar = opinion_site.runner("liar", accept_all)
    sound = [opinion_site.runner("hall-1"), opinion_site.runner("hall-2")]
    teams = [opinion_site.lesson.ada, opinion_site.lesson.bob, factories.ParticipantFactory(activity=opinion_site.lesson.contest)]
    *sent, last = [opinion_site.judged(liar, "wrong", team=team) for team in teams]
    opinion_site.idle(*sound, liar)

    assert paused_by_the_reaper() == [("liar", "Second opinions show that it misjudged programs of 3 teams.")]
    queue.sweep()
    batch = Rejudging.objects.get()
    assert {item.submission for item in batch.items.all()} == {*sent, last}
    for _ in teams:
        sound[0].judge()
    assert verdict_of(last) == "Accepted"
    assert [alert.remedy for alert in current_alerts() if alert.kind.name == "verdicts"] == [REMEDY_AFTER_REAPER]

    rejudging.apply(batch.id, by="user:1")
    queue.resume_runner(liar.id)
    assert (verdict_of(last), paused_by_the_reaper(), alerts()) == ("Wrong answer", [], [])
    assert_sound()


@pytest.mark.exhaustive
@pytest.mark.parametrize("is_needed", [False, True])
def test_the_reaper_pauses_a_runner_that_misjudged_the_jury_if_others_can_do_its_work(opinion_site, is_needed):
    problem = opinion_site.lesson.add(SUM | {"submissions/accepted/a.py": "# right", "submissions/wrong_answer/b.py": "# wrong"})
    liar, sound = opinion_site.runner("liar", accept_all), opinion_site.runner("hall-1")
    try_solutions(problem, by=sound)
    opinion_site.judged(liar, "wrong", problem=problem)
    opinion_site.idle(sound, liar)
    if is_needed:
        queue.retag(sound.id, tags=["elsewhere"])

    paused = pause_wrong_runners()

    assert paused == Rejudging.objects.count() == (0 if is_needed else 1)
    assert Runner.objects.get(id=liar.id).paused_reason.endswith("misjudged a solution of the jury.") != is_needed


@pytest.mark.exhaustive
def test_a_jurys_solution_that_is_too_slow_once_blames_nobody(opinion_site, clock):
    problem = opinion_site.lesson.add(SUM | {"submissions/accepted/a.py": "# slow"})
    liar = opinion_site.runner("liar", accept_all)
    sound = opinion_site.runner("hall-1", lambda source: "Time limit exceeded" if "slow" in source else "Wrong answer")
    try_solutions(problem, by=liar)
    opinion_site.judged(liar, "wrong", problem=problem)
    opinion_site.idle(sound, liar)

    clock.forward(seconds=31)
    assert [words.split(".")[0] for _, words in alerts()] == ["hall-1 and liar disagree about 1 verdict"]


@pytest.mark.exhaustive
def test_the_alert_outlasts_a_repair_while_the_verdict_counts_and_erasing_while_the_runner_judges(opinion_site):
    liar = opinion_site.runner("liar", accept_all)
    opinion_site.judged(liar, "wrong")
    opinion_site.idle(opinion_site.runner("hall-1"), opinion_site.runner("hall-2"))
    liar.verdict_for = lambda _: "Wrong answer"
    opinion_site.idle(liar)
    assert len(alerts()) == 1

    erase_participant(opinion_site.lesson.ada.id, by="user:1", reason="a rehearsal")
    [alert] = [alert for alert in current_alerts() if alert.kind.name == "verdicts"]
    assert address_of(alert) == reverse("admin:runners_runner_change", args=[liar.id])
    queue.pause_runner(liar.id, reason="")
    assert alerts() == []


def test_a_program_that_varies_is_unsteady_and_nobody_is_blamed(opinion_site, jury):
    coin = cycle(["Accepted", "Wrong answer", "Wrong answer"])
    runners = [opinion_site.runner(name, lambda _: next(coin)) for name in ("hall-1", "hall-2")]
    sent = opinion_site.judged(runners[0])
    opinion_site.idle(*runners)

    assert alerts() == []
    assert "This verdict is unsteady. It varies from run to run." in words(page_of(jury, sent))
    assert "unsteady" not in words(opinion_site.lesson.browser.get(f"/contests/school/submissions/{sent.id}"))


def test_a_first_run_near_the_limit_is_unsteady_although_its_runner_cannot_repeat_it(opinion_site, jury):
    sent = opinion_site.judged(opinion_site.runner("other", product="other"), props={"timeMs": 950})
    opinion_site.idle(opinion_site.runner("hall-1", lambda _: "Time limit exceeded"))

    assert (alerts(), Opinion.objects.count()) == ([], 2)
    assert "This verdict is unsteady. The program ends near a limit." in words(page_of(jury, sent))


@pytest.mark.exhaustive
def test_only_two_other_runners_repeat_a_disagreement(opinion_site):
    opinion_site.judged(opinion_site.runner("liar", accept_all, product="other"), "wrong")
    opinion_site.idle(*(opinion_site.runner(f"hall-{number}") for number in range(5)))
    assert Opinion.objects.values("runner_id").distinct().count() == 2


@pytest.mark.exhaustive
def test_the_work_of_a_member_that_has_left_is_found_and_judged_again(opinion_site, jury):
    fleet = Fleet.add()
    sound = [opinion_site.runner("hall-1"), opinion_site.runner("hall-2")]
    member = type(sound[0])(fleet.join(name="pod-7"), accept_all)
    sent = [opinion_site.judged(member, source) for source in ("right", "wrong")]
    opinion_site.judged(sound[0])
    assert member.api.post("runner/leave").status_code == 204
    assert not Runner.objects.filter(id=member.id).exists()
    opinion_site.idle(*sound)

    assert [words.split(".")[0] for _, words in alerts()] == ["pod-7 (was in cloud) gives wrong verdicts"]
    of_fleet = jury.get(reverse("admin:judging_submission_changelist"), {"jobs__runner__id__exact": fleet.id})
    assert set(of_fleet.context["cl"].result_list) == set(sent)
    job_page = jury.get(reverse("admin:judging_job_change", args=[sent[0].jobs.get().id]))
    [others] = attributes(job_page, "a[href*=runner__id__exact]", "href")
    assert {job.submission for job in jury.get(others).context["cl"].result_list} == set(sent)

    assert {item.submission for item in press_the_button(jury, sent[1]).items.all()} == set(sent)


@pytest.mark.exhaustive
@pytest.mark.parametrize("verdicts", [["Runtime error", "Accepted"], ["Time limit exceeded"]])
def test_a_runner_that_stands_alone_for_three_teams_is_named(opinion_site, jury, verdicts):
    odd, sound = opinion_site.runner("odd"), opinion_site.runner("hall-1")

    def stand_alone(team):
        turns = cycle(verdicts)
        odd.verdict_for = lambda _: next(turns)
        sent = opinion_site.judged(odd, team=team)
        assert sound.give_opinion(nearLimit=True)
        opinion_site.idle(odd, sound)
        return sent

    teams = factories.ParticipantFactory.create_batch(3, activity=opinion_site.lesson.contest)
    for team in (teams[0], *teams):
        assert alerts() == []
        sent = stand_alone(team)

    assert [words.split(".")[0] for _, words in alerts()] == ["odd is wrong now and then, or slow"]
    assert "Only odd judges this program differently." in words(page_of(jury, sent))
    opinion_site.judged(sound)
    assert odd.ask() is None

    before = alerts()
    queue.pause_runner(odd.id, reason="")
    queue.resume_runner(odd.id)
    assert odd.ask()
    stand_alone(teams[0])
    opinion_site.judged(sound)
    assert odd.ask()
    assert alerts() == before


@pytest.mark.exhaustive
def test_a_busy_runner_that_stands_alone_on_one_run_clears_itself_later(opinion_site, jury):
    busy = opinion_site.runner("busy", lambda _: "Time limit exceeded")
    sound = [opinion_site.runner("hall-1"), opinion_site.runner("hall-2")]
    sent = opinion_site.judged(busy)
    assert sound[0].give_opinion(nearLimit=True)
    opinion_site.idle(*sound)
    assert "Only busy" in words(page_of(jury, sent))

    busy.verdict_for = accept_all
    opinion_site.idle(busy)
    assert "Only busy" not in words(page_of(jury, sent))


@pytest.mark.exhaustive
@pytest.mark.parametrize(("repeat", "finding"), [("Accepted", "unsteady"), ("Wrong answer", "asked")])
def test_a_dispute_ends_with_the_opinions_of_its_only_dissenter(opinion_site, repeat, finding):
    liar, sound = opinion_site.runner("liar", accept_all), opinion_site.runner("hall-1")
    opinion_site.judged(sound, "wrong")
    sound.verdict_for = lambda _: repeat
    opinion_site.idle(liar, sound)

    take_back_opinions(liar.id)

    # A runner whose own repeats contradict its verdict stays a suspect.
    suspects = [sound.id] if finding == "unsteady" else []
    assert VerdictCheck.objects.values_list("finding", "suspects").get() == (finding, suspects)


@pytest.mark.exhaustive
@pytest.mark.parametrize("found_by", ["opinions", "the jury"])
def test_a_runner_at_fault_confirms_nothing(opinion_site, jury, clock, found_by):
    liar, first, second = opinion_site.runner("liar", accept_all), opinion_site.runner("hall-1"), opinion_site.runner("hall-2")
    earlier = opinion_site.judged(first)
    opinion_site.idle(liar)
    if found_by == "opinions":
        opinion_site.judged(liar, "wrong")
        opinion_site.idle(first, second, liar)
    else:
        button = reverse("admin:runners_runner_rejudge_work", args=[liar.id])
        jury.post(button, filled(jury.get(button)))
    later = opinion_site.judged(first)
    clock.forward(minutes=3)

    assert liar.ask() is None
    assert texts(page_of(jury, earlier), "#opinions") == []
    opinion_site.idle(second)
    for sent in (earlier, later):
        assert texts(page_of(jury, sent), "#opinions") == ["This verdict was confirmed by hall-2."]


@pytest.mark.exhaustive
def test_an_old_tie_is_decided_a_colleague_is_told_and_not_counting_ends_the_alert(opinion_site, jury, clock):
    liar = opinion_site.runner("liar", accept_all)
    sent = opinion_site.judged(liar, "wrong")
    opinion_site.idle(opinion_site.runner("hall-1"), liar)
    clock.forward(days=3)
    opinion_site.idle(opinion_site.runner("hall-2"))
    queue.pause_runner(liar.id, reason="")
    assert [words.split(".")[0] for _, words in alerts()] == ["liar gives wrong verdicts"]

    ContestOptions.objects.update_or_create(activity=opinion_site.lesson.contest, defaults={"kind": ContestKind.CLASS})
    seen = words(page_of(accepting(invite(jury, opinion_site.lesson.contest)), sent))
    assert "Other runners give this program another verdict." in seen
    assert "liar" not in seen

    exclude(sent.id, by="user:1", reason="a test")
    assert alerts() == []
    assert "It counts until" not in words(page_of(jury, sent))


@pytest.mark.exhaustive
def test_a_blamed_runner_is_not_lent_and_a_disqualification_ends_its_dispute(opinion_site):
    liar, sound = opinion_site.runner("liar", accept_all), [opinion_site.runner("hall-1"), opinion_site.runner("hall-2")]
    opinion_site.judged(liar, "wrong")
    opinion_site.idle(*sound, liar)
    factories.PoolFactory(name="default")
    Runner.objects.update(tags=["repairs"])
    assert [alert.button for alert in current_alerts() if alert.button] == ["Add 2 runners to default"]

    queue.pause_runner(liar.id, reason="")
    assert alerts()
    disqualify(opinion_site.lesson.ada.id, by="user:1", reason="copied")
    assert not alerts()


@pytest.mark.exhaustive
def test_a_tie_from_before_a_new_limit_advises_a_rejudge(opinion_site, jury, clock):
    liar, sound = opinion_site.runner("liar", accept_all), opinion_site.runner("hall-1")
    sent = opinion_site.judged(liar, "wrong")
    opinion_site.idle(sound, liar)
    clock.forward(seconds=31)
    configure(opinion_site.lesson.problem, config='{"limits":{"timeMs":7000}}')

    assert alerts()[0][1].endswith("A rejudge ends the dispute.")
    assert "third runner" not in words(page_of(jury, sent))
    queue.rejudge(sent.id, by="user:1", reason="disputed")
    sound.judge()
    assert not alerts()


def test_a_runner_repeats_no_verdict_of_its_own_in_a_paused_pool(opinion_site):
    liar = opinion_site.runner("liar", accept_all)
    opinion_site.judged(liar, "wrong")
    opinion_site.idle(opinion_site.runner("hall-1"))
    pool = Pool.objects.get(name="default")

    pause_pool(pool, reason="")
    assert liar.ask() is None

    resume_pool(pool)
    assert liar.ask()
