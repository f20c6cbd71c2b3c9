"""Verdicts from different code of a judge are named, and a judge's failure costs no try."""

import json
from contextlib import ExitStack, closing

import pytest

from config.shared.database import database_now
from contests import publishing
from contests.models import Activity, Assignment
from contests.situations.terms import UsedTries, read_tries
from contests.submissions.outdated_rejudgings import count_outdated
from contests.submissions.rejudge_outdated import note_other_code
from judging import queue
from judging.alerts.current import current_alerts
from judging.capacity.machines import declared_judges
from judging.channel.messages import document
from judging.errors import SubmissionLimit
from judging.models import Lane, Problem, Rejudging, Result
from judging.rules.run_output import Iteration
from runners.models import Runner
from runners.registration import describe
from tests import factories
from tests.support.harness.patience import until
from tests.support.jobs.channel import outcome_of, serving
from tests.support.jobs.protocol import Api
from tests.support.jobs.queue import OPERATOR
from tests.support.pages.dialogs import filled
from tests.support.pages.reading import words
from tests.support.runner.own_runner import OwnRunner

OVERVIEW = "/admin/contest/cup/"
REJUDGE = f"{OVERVIEW}rejudge/?problem=A"
OLD, NEW = "a" * 64, "b" * 64
DIFFER = "The runners for rides@1 have different versions of the judge's code."
ONE_IS_UNSETTLED = "Not settled: 1 result of A: the verdicts are from replaced tests"
ONE_IS_OUTDATED = "The judge, tests or limits of A have changed. Still with an earlier verdict: 1 submission."
JUDGE = """
import scorer
from runners.judge import Result

def judge(job):
    return Result(scorer.VERDICT)
"""


@pytest.fixture(autouse=True)
def _own_type(cup):
    Problem.objects.update(problem_type="rides@1")
    Lane.objects.update(problem_type="rides@1")
    cup.at("running")


def runner(digest, **more) -> Api:
    api = Api(factories.box(problem_types=("rides@1",), **more))
    describe(api.box.id, json.dumps({"judges": {"rides@1": digest}}))
    Runner.objects.filter(id=api.box.id).update(last_seen_at=database_now())
    return api


def judge(api, digest, **more):
    answer = api.about(api.claim(), "report", verdict="Accepted", judgeDigest=digest, **more)
    assert answer.status_code == 200


def alerts() -> list[bool]:
    return [alert.red for alert in current_alerts() if alert.headline == DIFFER]


def publishing_dialog(cup, client) -> str:
    return words(client.get(f"/admin/contests/activity/{cup.activity.id}/publish/"))


@pytest.mark.exhaustive
def test_a_correction_on_one_of_two_runners_is_named_until_it_is_mended(cup, client):
    stale, corrected = runner(OLD), runner(NEW)
    first = cup.sent(cup.ravens)
    judge(stale, OLD)
    cup.sent(cup.otters)
    job = queue.claim_on_channel(corrected.box.id).row.id
    printed = json.dumps({"verdict": "Wrong answer", "judgeDigest": NEW})
    queue.process(outcome_of(job, corrected.box.id, document([Iteration(1, printed)])))

    assert alerts() == [True]
    assert DIFFER in words(client.get(REJUDGE))
    assert ONE_IS_OUTDATED in words(client.get(OVERVIEW))
    assert ONE_IS_UNSETTLED in publishing_dialog(cup, client)
    for page in (words(client.get(OVERVIEW)), publishing_dialog(cup, client)):
        assert DIFFER in page

    Runner.objects.update(last_seen_at=None)
    assert ONE_IS_UNSETTLED in publishing_dialog(cup, client)
    queue.rejudge(first.id, by=OPERATOR, reason="corrected")
    judge(corrected, NEW)
    assert "Not settled" not in publishing_dialog(cup, client)


@pytest.mark.exhaustive
def test_a_verdict_of_earlier_code_is_rejudged_by_itself_and_not_published_as_final(cup, client):
    box = runner(NEW)
    cup.sent(cup.ravens)
    judge(box, OLD)

    note_other_code()
    queue.sweep()

    assert Rejudging.objects.get().items.count() == 1
    assert publishing.readiness(cup.activity).unsettled == 1


@pytest.mark.parametrize("judged", [[OLD], [OLD, NEW]], ids=["never used", "used for the last team"])
def test_new_code_outdates_nothing_after_the_end(cup, client, judged):
    for digest in judged:
        cup.sent(cup.ravens)
        judge(runner(digest), digest)
    Runner.objects.update(last_seen_at=None)
    runner(NEW)
    assert publishing.readiness(cup.activity).unsettled == 1

    Activity.objects.update(closes_at=database_now(), freeze_at=None, thaw_at=None)
    note_other_code()
    queue.sweep()

    assert publishing.readiness(Activity.objects.get()).unsettled == 0
    assert "have changed" not in words(client.get(OVERVIEW))
    assert not Rejudging.objects.exists()


def test_a_rejudging_by_earlier_code_is_out_of_date(cup, client):
    box = runner(NEW)
    cup.sent(cup.ravens)
    judge(box, OLD)
    client.post(REJUDGE, filled(client.get(REJUDGE)))
    queue.sweep()
    judge(box, OLD)

    assert count_outdated(Rejudging.objects.get()) == 1


@pytest.mark.exhaustive
def test_a_missing_digest_and_another_pool_differ_from_nothing(cup, client):
    for digest in (NEW, None, [5], "\0"):
        cup.sent(cup.ravens)
        judge(runner(digest), digest, runnerVersion="v" * 64)
    assert alerts() == []

    runner(OLD, tags=("trying",))

    assert alerts() == [False]
    assert "have changed" not in words(client.get(OVERVIEW))


def test_only_one_given_up_submission_uses_no_try(cup):
    Assignment.objects.update(submission_limit=2)
    box = runner(NEW)
    team, lane = str(cup.ravens.id), str(Assignment.objects.get().lane_id)
    given_up = []
    for used in (0, 1, 2):
        given_up.append(cup.sent(cup.ravens))
        judge(box, NEW, unjudgeable=True, failureReason="Too slow.")
        assert read_tries([lane], [team])[team, lane] == UsedTries(used, used)
    with pytest.raises(SubmissionLimit):
        cup.sent(cup.ravens)

    for sent in given_up:
        queue.rejudge(sent.id, by=OPERATOR, reason="more time")
    assert read_tries([lane], [team])[team, lane] == UsedTries(2, 0)
    for _ in given_up:
        judge(box, NEW)
    assert read_tries([lane], [team])[team, lane] == UsedTries(3, 0)


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_real_runners_tell_of_a_corrected_neighbour(cup, client, tmp_path):
    with serving() as site, ExitStack() as stack:
        runners = []
        for transport in ("rest", "channel"):
            folder = tmp_path / transport
            folder.mkdir()
            (folder / "rides.py").write_text(JUDGE)
            (folder / "scorer.py").write_text("VERDICT = 'Accepted'")
            own = stack.enter_context(closing(OwnRunner(site.port, folder, name=transport)))
            own.start(f"--judge=rides@1={folder}/rides.py:judge", transport=transport)
            runners.append(own)
        stale, corrected = runners
        stale.wait_for(lambda: len(declared_judges().get("rides@1", ())) == 2)
        assert alerts() == []

        (tmp_path / "channel/scorer.py").write_text("VERDICT = 'Wrong answer'")
        until(alerts, seconds=120, pause=1)
        for own, other, verdict in [(stale, corrected, "Accepted"), (corrected, stale, "Wrong answer")]:
            queue.pause_runner(other.row.id, reason="It is the other's turn.")
            assert own.outcome(cup.sent(cup.ravens).jobs.get().id) == verdict
            queue.resume_runner(other.row.id)

        assert ONE_IS_UNSETTLED in publishing_dialog(cup, client)
        assert DIFFER in publishing_dialog(cup, client)
        assert Result.objects.filter(runner_version__contains="+judge.").count() == 2
