"""Who can start a run and read it, its limits, and that it counts for nothing."""

import io
import json
from datetime import timedelta

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import call_command
from django.test import Client

from config.operations.server.app import may_wait
from config.shared.database import database_now
from contests.features.runs import upkeep
from contests.features.runs.limits import LIMITS
from contests.features.runs.troubles import troubles
from contests.features.runs.upkeep import cancel_waiting
from contests.models import Activity, ContestOptions, Disqualification
from contests.models.runs import Run, RunLane
from contests.pools.priority import prioritise_contest
from contests.pools.routing import configure, pin, retag_activity
from contests.problems import removal
from contests.schedule import prepare
from contests.schedule.store import start_window
from contests.submissions.erase import erase_participant, reset_rehearsal
from contests.visibility.access import Window
from judging import queue
from judging.errors import NotFound
from judging.models import Attachment, Job, Lane, Submission
from judging.notify import Poll
from judging.rules.states import Priority
from runners.agent.packages import icpc
from runners.models import Runner
from tests import factories
from tests.factories import ProblemVersionFactory, UserFactory, logged_in
from tests.support.apis.contest_api import Tool
from tests.support.jobs.soundness import assert_sound
from tests.support.pages.reading import attributes, elements, texts, words
from tests.support.runner.judging import packed
from tests.support.scenes.checker import checked, publish
from tests.support.scenes.parts import save_part
from tests.support.scenes.runs import ADD, FETCH, SUM, connected

HOUR = timedelta(hours=1)
PROBLEM = "/contests/school/problems/A"


def buttons(lesson, address=PROBLEM):
    return texts(lesson.browser.get(address), "button[name=run]")


def submit(browser, code=ADD):
    answer = browser.post("/contests/school/submit", {"code": code, "problem": "A", "language": "python3", "key": "k"})
    assert answer.status_code == 302


def assert_refused(answer, sentence, status=422):
    assert (answer.status_code, sentence in words(answer)) == (status, True), words(answer)


def has_no_job(runner):
    return runner.post("runner/jobs/claim", {}).status_code == 204


@pytest.mark.quick
def test_a_run_uses_no_try_and_waits_behind_every_submission(lesson):
    Activity.objects.update(submissions_per_minute=1)
    lesson.contest.rounds.get().assignments.update(submission_limit=1)
    address = lesson.start()
    poll = Poll()
    waiting = lesson.browser.get(address, headers=FETCH, **{"asgi.scope": {"assize.poll": poll}})
    assert texts(waiting, "[data-again]") == ["Waiting for a free computer"]
    # The script is answered at once, and decides itself whether it lets its next request be held.
    [again] = attributes(waiting, "[data-again]", "data-again")
    assert [may_wait({"method": "GET", "query_string": one.partition("?")[2].encode()}) for one in (address, again)] == [False, True]
    assert (poll.found_nothing, poll.awaiting) == (True, Run.objects.get().pk)

    submit(lesson.browser)

    assert lesson.runner.claim()["problemType"] == icpc.TYPE
    assert lesson.finish()["problemType"] == "run@1"
    assert texts(lesson.read(address), "[data-output]") == ["3"]
    assert lesson.contest.submissions.count() == 1
    assert_sound()


@pytest.mark.quick
def test_runs_wait_behind_the_submissions_of_a_contest_with_a_low_priority(lesson):
    Lane.objects.update(priority=Priority.PRACTICE)
    lesson.start()
    submit(lesson.browser)

    assert lesson.runner.claim()["problemType"] == icpc.TYPE


def test_a_waiting_run_follows_its_contests_priority(lesson):
    lesson.start()

    prioritise_contest(lesson.contest, Priority.PRACTICE, by="user:1", reason="the cup goes first")

    assert Job.objects.get().priority == Priority.PRACTICE
    assert set(Lane.objects.values_list("priority", "event")) == {(Priority.PRACTICE, lesson.contest.id)}


@pytest.mark.parametrize(
    ("teams", "options", "has_ended", "is_red"),
    [
        (2, {}, False, True),
        (1, {}, False, False),
        (2, {}, True, False),
        (2, {"kind": "class"}, False, False),
        (2, {"kind": "class", "feedback": "exam"}, False, True),
    ],
)
def test_cancelled_runs_are_red_for_several_teams_of_a_running_contest(lesson, clock, *, teams, options, has_ended, is_red):
    for number in range(2):
        lesson.start(by=logged_in([lesson.ada, lesson.bob][number % teams].user))
        clock.forward(minutes=3)
        cancel_waiting()
        Runner.objects.update(last_seen_at=clock.now())
    ContestOptions.objects.update(runs=True, **options)
    if has_ended:
        Activity.objects.update(closes_at=clock.now())

    for contest in (lesson.contest, None):
        [cancelled] = [one for one in troubles(contest, clock.now()) if "cancelled" in one.title]
        assert cancelled.is_red is is_red


def test_only_its_team_reads_a_run(lesson):
    address = lesson.start("print('my own idea')", own="my own input")
    job = lesson.finish("my own output")
    run = Submission.objects.get()
    chief = logged_in(UserFactory(superuser=True))

    for reader in (logged_in(lesson.bob.user), chief):
        assert reader.get(address).status_code == 404
    assert Client().get(address).status_code == 302
    assert lesson.post(by=chief).status_code == 404
    assert lesson.post(by=Client()).status_code == 403

    files = [f"file/{file.file_id}/" for file in run.files.all()] + [f"attachment/{Attachment.objects.get().file_id}/"]
    for path in files:
        assert chief.get(f"/admin/judging/submission/{run.id}/{path}").status_code == 404
    for page in ("submission/", "job/"):
        assert str(run.id) not in chief.get(f"/admin/judging/{page}").content.decode()
        assert f"s{run.number} " not in words(chief.get(f"/admin/judging/{page}"))
    jobs_page = words(chief.get(f"/admin/judging/job/{job['jobId']}/change/"))
    assert "A team's run." in jobs_page
    assert "my own" not in jobs_page
    with pytest.raises(NotFound):
        queue.rejudge(run.id, by="user:1", reason="Once more.")


@pytest.mark.exhaustive
def test_results_the_api_and_the_proof_know_no_run(lesson, tmp_path):
    submit(lesson.browser)
    lesson.runner.about(lesson.runner.claim(), "report", verdict="Accepted", score=1, maxScore=1)
    lesson.start(by=logged_in(lesson.bob.user))
    run = lesson.finish()["submissionId"]
    lesson.start()
    chief = logged_in(UserFactory(superuser=True))
    Activity.objects.update(closes_at=database_now())

    document = publish(Activity.objects.get())

    assert checked(document, tmp_path).startswith("equal")
    proof = chief.get("/contests/school/results/ledger.jsonl")
    assert proof.status_code == 200
    assert run not in proof.getvalue().decode() + json.dumps(document)
    assert len(Tool.with_key(lesson.contest).get("submissions")) == 1


@pytest.mark.quick
def test_the_buttons_need_a_connected_runner_that_can_run(lesson):
    older = connected(types=(icpc.TYPE,))
    assert buttons(lesson) == ["Run on the samples", "Run on your input"]
    lesson.start()
    assert has_no_job(older)

    Runner.objects.filter(id=lesson.runner.box.id).update(last_seen_at=database_now() - HOUR)

    assert buttons(lesson) == []
    assert_refused(lesson.post(by=logged_in(lesson.bob.user)), "cannot be run at the moment")


@pytest.mark.quick
def test_a_language_that_only_an_older_runner_has_is_refused_at_once(lesson):
    connected(types=(icpc.TYPE,))
    Runner.objects.filter(id=lesson.runner.box.id).update(languages=["c"], missing_languages=["python3"])

    assert_refused(lesson.post(), "cannot be run at the moment")


def test_runs_follow_the_option_the_times_and_the_team(lesson):
    def assert_closed():
        assert buttons(lesson) == []
        assert lesson.post().status_code == 422

    ContestOptions.objects.update(runs=False)
    assert_closed()
    ContestOptions.objects.update(runs=True)

    now = database_now()
    Activity.objects.update(opens_at=now + HOUR)
    assert_closed()
    Activity.objects.update(opens_at=now - 2 * HOUR, closes_at=now - HOUR)
    assert_closed()
    ContestOptions.objects.update(practice_after_end=True)
    assert buttons(lesson)

    Activity.objects.update(closes_at=now + 5 * HOUR)
    save_part(lesson.contest.rounds.get(), title="Exam", period=Window(None, None), minutes=60)
    assert_closed()
    start_window(lesson.ada, position=1)
    assert buttons(lesson)
    assert lesson.post(by=logged_in(lesson.bob.user)).status_code == 422

    Disqualification.objects.create(team=lesson.ada, reason="Copied.", by="user:1", at=now)
    assert_closed()
    assert not Run.objects.exists()


def test_interactive_problems_have_no_runs_and_one_without_samples_takes_own_input(lesson):
    lesson.add(SUM | {"problem.yaml": SUM["problem.yaml"] + "type: interactive\n", "output_validator/talk.py": "exit(42)\n"}, "B")
    lesson.add({name: text for name, text in SUM.items() if "sample" not in name}, "C")

    assert buttons(lesson, "/contests/school/problems/B") == []
    assert_refused(lesson.post(problem="B", own="1"), "cannot be run")
    assert buttons(lesson, "/contests/school/problems/C") == ["Run on your input"]
    assert_refused(lesson.post(problem="C"), "no sample")


def test_limits_of_size_and_rate_are_named(lesson, monkeypatch):
    monkeypatch.setattr(LIMITS, "runs_per_minute", 2)
    monkeypatch.setattr(LIMITS, "runs_per_day", 3)
    assert_refused(lesson.post(own="é" * 32_001), "An input can have 64 kB.")
    assert_refused(lesson.post("#" * 256_001), "can have 256 kB")
    assert_refused(lesson.post(""), "Choose a file or")
    assert lesson.post(own="1\x002").status_code == 422

    lesson.start(own="é" * 32_000)
    assert_refused(lesson.post(), "has not finished yet", 429)
    lesson.finish()
    lesson.start("", file=SimpleUploadedFile("a.py", ADD.encode()))
    lesson.finish()
    third = lesson.post()
    assert_refused(third, "2 runs a minute", 429)
    assert 0 < int(third["Retry-After"]) <= 60
    submit(lesson.browser)
    lesson.runner.claim()

    Run.objects.update(created_at=database_now() - HOUR)
    lesson.start()
    lesson.finish()
    assert_refused(lesson.post(), "3 runs a day. Run again in 1380 min.", 429)
    lesson.start(by=logged_in(lesson.bob.user))


def test_without_scripts_the_page_waits_and_gives_back_what_was_typed(lesson):
    address = lesson.start("print('<b>')", own="\n5 6", headers={})
    assert address in lesson.browser.get(address)["Refresh"]
    lesson.finish("<b>")

    page = lesson.browser.get(address)
    refused = lesson.post("print(2)", own="7", language="", headers={})

    assert texts(page, "[name=code], [name=input], [data-output]") == ["print('<b>')", "5 6", "<b>"]
    assert attributes(page, "[name=language] [selected]", "value") == ["python3"]
    assert texts(refused, "[name=code], [name=input]") == ["print(2)", "7"]
    assert_refused(refused, "Choose the language.")


def test_runs_follow_retags_versions_and_limits(lesson):
    first = lesson.problem.problem.versions.get()
    hall = connected(tags=("hall",))
    lesson.start()
    retag_activity(lesson.contest.id, pools=["hall"])
    assert has_no_job(lesson.runner)
    lesson.runner = hall
    lesson.finish()

    package = factories.package(packed(SUM | {"data/sample/1.ans": "three\n"}))
    second = ProblemVersionFactory(problem=lesson.problem.problem, number=2, package=package)
    configure(lesson.problem, config='{"limits":{"timeMs":2500}}')
    address = lesson.start()
    job = lesson.finish()
    assert (job["packageSha256"], job["config"]) == (second.package.sha256, {"limits": {"timeMs": 2500}})

    pin(lesson.problem.id, first)
    assert "Expected output three" in words(lesson.read(address))
    lesson.start()
    assert lesson.finish()["packageSha256"] == first.package.sha256
    assert_sound()


def test_a_run_that_waits_too_long_or_in_a_paused_queue_is_cancelled(lesson, monkeypatch):
    address = lesson.start()
    queue.sweep()
    assert elements(lesson.read(address), "[data-again]")

    queue.pause(lesson.problem.lane_id, reason="A wrong test.")
    queue.sweep()
    assert "cancelled" in words(lesson.read(address))
    assert buttons(lesson) == []

    queue.resume(lesson.problem.lane_id)
    address = lesson.start()
    submit(lesson.browser)
    monkeypatch.setattr(LIMITS, "run_wait", timedelta(0))
    queue.sweep()
    assert "cancelled" in words(lesson.read(address))
    assert lesson.runner.claim()["problemType"] == icpc.TYPE
    assert_sound()


def test_whatever_a_runner_reports_the_page_shows_only_public_samples(lesson):
    odd_tests = [
        None,
        {"sample": 3, "output": {"text": "987655"}},
        {"sample": True, "status": [], "timeMs": "1", "output": {"text": "\ud800"}},
    ]
    for transcript in (b"\xff", [], {"compilation": {"status": 1}, "tests": odd_tests}):
        address = lesson.start()
        lesson.report(lesson.runner.claim(), transcript)
        page = lesson.read(address)
        assert (page.status_code, "987655" in words(page)) == (200, False)

    address = lesson.start()
    lesson.runner.about(lesson.runner.claim(), "report", infrastructureFailure=True, unjudgeable=True, failureReason="Broken.")
    assert "not your program's fault" in words(lesson.read(address))


@pytest.mark.exhaustive
def test_erasing_and_resetting_withdraw_runs_and_their_output(lesson):
    lesson.start()
    lesson.finish()
    lesson.start()
    held = lesson.runner.claim()
    bob = logged_in(lesson.bob.user)
    bobs = lesson.start(by=bob)

    assert erase_participant(lesson.ada.id, by="user:1", reason="She left.") == 0
    assert lesson.runner.about(held, "report", verdict="Ran").status_code == 403
    assert (Submission.objects.filter(deleted_at=None).count(), Attachment.objects.count()) == (1, 0)

    Activity.objects.update(demo=True)
    assert reset_rehearsal(lesson.contest.id, by="user:1", reason="Once more.") == 0
    assert bob.get(bobs).status_code == 404
    assert has_no_job(lesson.runner)
    lesson.start(by=bob)
    assert_sound()


@pytest.mark.exhaustive
def test_pruning_removes_old_output_and_runs_keep_no_problem_or_contest_alive(lesson, monkeypatch):
    address = lesson.start()
    lesson.finish()
    call_command("prune", stdout=io.StringIO())
    assert lesson.read(address).status_code == 200
    monkeypatch.setattr(upkeep, "KEPT", timedelta(0))
    call_command("prune", stdout=io.StringIO())
    assert (lesson.read(address).status_code, Job.objects.count(), Attachment.objects.count()) == (404, 0, 0)

    lesson.add(SUM)
    address = lesson.start()
    lesson.start(problem="B", by=logged_in(lesson.bob.user))
    removal.remove(lesson.problem)
    queue.sweep()
    assert lesson.read(address).status_code == 404
    prepare.remove(lesson.contest.id)
    queue.sweep()

    assert has_no_job(lesson.runner)
    assert (Run.objects.count(), RunLane.objects.count()) == (0, 0)
    assert_sound()


@pytest.mark.quick
@pytest.mark.parametrize(("field", "limit"), [("input", "An input can have 64 kB."), ("code", "A program for a run can have 256 kB.")])
def test_a_text_that_is_too_large_to_be_read_is_refused_with_its_limit(lesson, field, limit):
    texts = {"code": "print()", "input": "1"} | {field: "1" * 3_000_000}

    answer = lesson.post(texts["code"], own=texts["input"])

    assert answer.status_code == 413
    assert limit in words(answer)
