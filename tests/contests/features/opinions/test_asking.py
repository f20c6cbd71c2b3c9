"""Who is asked for an opinion, on which verdict, and that nobody else notices."""

from datetime import timedelta

import pytest
from django.db import connection
from django.urls import reverse

from config.shared.database import database_now
from contests.models import Activity, Opinion
from contests.pools.routing import assign, configure
from contests.submissions.erase import erase_participant
from judging import queue, rejudging
from judging.ledger.audit import audit
from judging.models import AuditResult, Job, LedgerRecord, Maintenance, Submission
from runners.models import Runner
from tests import factories
from tests.support.harness.levels import first_in_gate
from tests.support.jobs.protocol import refused
from tests.support.jobs.soundness import assert_sound
from tests.support.pages.reading import texts, words
from tests.support.scenes.checker import checked, publish


def publishing(jury, opinion_site):
    return words(jury.get(reverse("admin:contests_activity_publish", args=[opinion_site.lesson.contest.id])))


@pytest.mark.quick
def test_an_idle_runner_confirms_the_verdict_of_another(opinion_site):
    sent = opinion_site.judged(opinion_site.runner("hall-1"))

    assert opinion_site.runner("hall-2").give_opinion()
    assert sent.jobs.get().result.verdict_check.finding == "confirmed"


@pytest.mark.exhaustive
def test_another_runner_confirms_a_verdict_once_and_the_ledger_has_it(opinion_site, jury):
    first = opinion_site.runner("hall-1")
    sent = opinion_site.judged(first)
    assert first.ask() is None
    assert "No verdict could be confirmed: that takes a second runner." in publishing(jury, opinion_site)

    second, third = opinion_site.runner("hall-2"), opinion_site.runner("hall-3")
    asked = second.ask()
    assert "Accepted" not in str(asked)
    assert third.ask() is None
    assert second.answer(asked).status_code == 204

    assert [runner.ask() for runner in (first, second, third)] == [None] * 3
    page = jury.get(reverse("jury_submission", args=["school", sent.id]))
    assert texts(page, "#opinions") == ["This verdict was confirmed by hall-2."]
    job = jury.get(f"/admin/judging/job/{Opinion.objects.get().result.job_id}/change/")
    assert texts(job, ".az-story p")[-1] == "A second opinion of hall-2 confirmed the verdict."
    assert "1 judged · 1 confirmed" in words(jury.get("/admin/live/tempo/"))
    assert "Confirmed by a second runner: 1 of 1 verdict." in publishing(jury, opinion_site)
    record = LedgerRecord.objects.get(data__table="opinion")
    assert (record.actor, record.data["now"]["verdict"]) == (f"runner:{second.id}", "Accepted")
    assert_sound()


def test_an_opinion_that_was_changed_behind_the_ledger_is_found(opinion_site):
    opinion_site.judged(opinion_site.runner("hall-1"))
    opinion_site.idle(opinion_site.runner("hall-2"))
    with connection.cursor() as cursor:
        cursor.execute("ALTER TABLE contests_opinion DISABLE TRIGGER changes_are_recorded")
        try:
            Opinion.objects.update(verdict="Wrong answer")
        finally:
            cursor.execute("ALTER TABLE contests_opinion ENABLE TRIGGER changes_are_recorded")
    assert audit().result is AuditResult.DIVERGED


@pytest.mark.exhaustive
def test_teams_the_queue_and_published_results_know_nothing_of_opinions(opinion_site, few_repeats, tmp_path):
    liar, sound = opinion_site.runner("hall-1", lambda _: "Accepted"), opinion_site.runner("hall-2")
    sent = [opinion_site.judged(liar, source) for source in ("right", "wrong")]
    addresses = ["/contests/school", "/contests/school/scoreboard", f"/contests/school/submissions/{sent[1].id}"]
    addresses += [f"/api/v1/activities/school/submissions/{sent[1].id}"]

    def seen():
        pages = [opinion_site.lesson.browser.get(address, follow=True) for address in addresses]
        assert [page.status_code for page in pages] == [200] * len(addresses)
        threads = LedgerRecord.objects.exclude(data__table="opinion").values_list("thread", "n")
        return [*map(words, pages[2:]), texts(pages[1], "table"), list(Job.objects.values()), list(threads)]

    before = seen()
    opinion_site.idle(liar, sound)

    assert Opinion.objects.count() > 2
    assert seen() == before
    assert opinion_site.judged(sound).number == sent[1].number + 1
    assert checked(publish(opinion_site.lesson.contest), tmp_path).startswith("equal")
    assert '"opinion"' not in (tmp_path / "ledger.jsonl").read_text()


def test_running_contests_go_first_then_the_runner_checked_least_then_the_newest(opinion_site):
    busy, rare = opinion_site.runner("busy"), opinion_site.runner("rare")
    over = assign(factories.RoundFactory(), opinion_site.lesson.problem.problem, slug="A")
    of_rare = opinion_site.judged(rare)
    of_busy = [opinion_site.judged(busy) for _ in range(2)]
    ended = opinion_site.judged(rare, problem=over)
    Activity.objects.filter(id=over.round.activity_id).update(closes_at=database_now() - timedelta(seconds=1))

    idle = opinion_site.runner("idle")
    order = [idle.ask()["submissionId"] for _ in range(4)]

    assert order == [str(one.id) for one in (of_busy[1], of_rare, of_busy[0], ended)]


def test_a_dropped_opinion_goes_to_another_runner_but_a_failed_one_not_to_the_same(opinion_site, clock):
    opinion_site.judged(opinion_site.runner("hall-1"))
    second, third = opinion_site.runner("hall-2"), opinion_site.runner("hall-3")
    assert second.give_opinion(verdict=None)
    clock.forward(minutes=3)
    assert second.ask() is None
    assert third.ask() is not None
    clock.forward(minutes=3)
    assert third.give_opinion()


@pytest.mark.parametrize(
    "declared",
    [{"product": "other"}, {"tags": ["finals"]}, {"languages": ["cpp"]}, {"external": True}, {"problemTypes": ["run@1"]}],
)
def test_only_a_runner_of_ours_that_could_claim_the_job_is_asked_or_reads_the_program(opinion_site, declared):
    sent = opinion_site.judged(opinion_site.runner("hall-1"))
    other = opinion_site.runner("other", **declared)
    assert other.ask() is None

    asked = opinion_site.runner("hall-2").ask()
    address = f"runner/opinions/{asked['resultId']}"
    refused(other.api.get(f"{address}/files/{sent.files.get().file_id}"), 404, "not_found")
    refused(other.answer(asked, verdict="Accepted"), 404, "not_found")


def test_a_runner_reads_and_reports_only_what_belongs_to_the_check(opinion_site):
    first, second = opinion_site.runner("hall-1"), opinion_site.runner("hall-2")
    other = opinion_site.judged(first, "another")
    opinion_site.judged(first)
    asked = second.ask()
    files = f"runner/opinions/{asked['resultId']}/files"

    assert second.api.get(f"{files}/{asked['packageFileId']}").status_code == 200
    refused(second.api.get(f"{files}/{other.files.get().file_id}"), 404, "not_found")
    refused(second.api.get(f"runner/opinions/{other.results.get().id}/files/{other.files.get().file_id}"), 404, "not_found")
    refused(second.answer(asked | {"submissionId": str(other.id)}, verdict="Accepted"), 404, "not_found")


CHANGES = {
    "a new time limit": lambda opinion_site, sent, runner: configure(opinion_site.lesson.problem, config='{"limits":{"timeMs":5}}'),
    "a rejudge": lambda opinion_site, sent, runner: queue.rejudge(sent.id, by="user:1", reason="again"),
    "erasing": lambda opinion_site, sent, runner: erase_participant(opinion_site.lesson.ada.id, by="user:1", reason="asked"),
    "a paused runner": lambda opinion_site, sent, runner: queue.pause_runner(runner.id, reason=""),
    "a paused queue": lambda opinion_site, sent, runner: queue.pause(sent.lane_id, reason="wait"),
}


@first_in_gate("change", CHANGES)
def test_no_opinion_is_wanted_or_taken_after(opinion_site, change):
    first, second = opinion_site.runner("hall-1"), opinion_site.runner("hall-2")
    unchecked, sent = opinion_site.judged(first), opinion_site.judged(first)
    asked = second.ask()
    for one in (unchecked, sent)[change == "erasing" :]:
        CHANGES[change](opinion_site, Submission.objects.get(id=one.id), second)

    assert second.ask() is None
    refused(second.answer(asked, verdict="Wrong answer"), 404, "not_found")
    assert_sound()


def test_erasing_a_team_leaves_no_file_of_a_checked_program(opinion_site):
    sent = opinion_site.judged(opinion_site.runner("hall-1"), "right, by Ada")
    file = sent.files.get().file
    opinion_site.idle(opinion_site.runner("hall-2"))
    erase_participant(opinion_site.lesson.ada.id, by="user:1", reason="asked")
    assert not type(file).objects.filter(sha256=file.sha256).exists()
    assert_sound()


def test_the_setting_and_maintenance_switch_opinions_off(opinion_site, jury, settings):
    opinion_site.judged(opinion_site.runner("hall-1"))
    second = opinion_site.runner("hall-2")
    settings.SECOND_OPINIONS = False
    answer = second.api.post("runner/opinions/ask")
    assert answer.status_code == 204
    assert int(answer["Retry-After"]) >= 10
    assert "second opinions are switched off" in publishing(jury, opinion_site)

    settings.SECOND_OPINIONS = True
    queue.switch_maintenance(Maintenance.DRAINING, reason="upgrade")
    assert second.api.post("runner/opinions/ask").status_code == 503


def test_after_a_discarded_rejudging_the_verdict_that_counts_is_checked(opinion_site):
    first, second = opinion_site.runner("hall-1"), opinion_site.runner("hall-2")
    sent = opinion_site.judged(first)
    batch = rejudging.begin([sent.id], by="user:1", wanted=rejudging.Wanted("a trial", aside=True))
    queue.work_off()
    first.judge()
    rejudging.cancel(batch, by="user:1")

    assert second.ask()["resultId"] == str(sent.results.get(attempt=1).id)
    assert second.ask() is None


def test_a_runner_that_is_too_old_gives_no_opinion(opinion_site):
    opinion_site.judged(opinion_site.runner("first"))
    second = opinion_site.runner("second")
    Runner.objects.filter(id=second.id).update(version="0.9.0")

    assert second.ask() is None
