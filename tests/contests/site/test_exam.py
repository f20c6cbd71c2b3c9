"""An exam tells nothing but the samples' results until everybody has finished."""

import json
import re
from datetime import timedelta

import pytest
from django.test import Client

from config.shared.database import database_now
from contests.errors import ExtraTimeRuns
from contests.features.onsite.balloons import balloons_of
from contests.models import ContestOptions, Participant
from contests.pools.routing import assign
from contests.schedule.part_changes import GiveExtraTime, SavePart
from contests.schedule.store import change_times, preview, require_no_overtime
from contests.standings import Scoring
from contests.standings.late import LatePenalty
from contests.visibility.access import Feedback, Role, Window
from judging import queue
from judging.models import Problem
from tests import factories
from tests.factories import RoundFactory, logged_in
from tests.support.pages.reading import texts, words
from tests.support.pages.site import judged_with
from tests.support.scenes.checker import publish
from tests.support.scenes.parts import give_extra_time, save_part

API = "/api/v1/activities/cup"
CCS = "/api/ccs/contests/cup"
HOUR = timedelta(hours=1)
VERDICTS = re.compile(
    "Accepted|Wrong answer|Time limit exceeded|solved at|first to solve|of 100 points|Set by the jury|Appeal", re.IGNORECASE
)


@pytest.fixture(autouse=True)
def _exam_with_an_hour_left(cup, clock):
    now = database_now()
    cup.activity.opens_at, cup.activity.closes_at = now - HOUR, now + HOUR
    cup.activity.save()
    ContestOptions.objects.create(activity=cup.activity, feedback=Feedback.EXAM, practice_after_end=True)


def title_of(browser, sent):
    return texts(browser.get(f"/contests/cup/submissions/{sent.id}"), "h1")[0]


@pytest.mark.parametrize("scoring", [Scoring.ICPC, Scoring.BEST])
def test_a_right_and_a_wrong_program_look_alike_until_the_end(cup, clock, scoring):
    cup.activity.scoring = scoring
    cup.activity.save()
    right = cup.sent(cup.ravens)
    cup.judge("Accepted", score=100, most=100)
    wrong = cup.judged(cup.ravens, "Time limit exceeded", score=0, props={"failedTest": 3, "tests": 9})
    ruled = cup.judged(cup.ravens, "Wrong answer", score=0)
    said = {"verdict": "Accepted", "reason": "Appeal"}
    assert cup.browser(Role.JURY).post(f"/admin/judging/submission/{ruled.id}/set-verdict/", said).status_code == 302
    publish(cup.activity)
    pupil = cup.browser(Role.TEAM)

    own_pages = [f"submissions/{sent.id}" for sent in (right, wrong, ruled)]
    for path in ("", "/submissions", "/problems/A", *(f"/{page}" for page in own_pages)):
        assert not VERDICTS.search(" ".join(texts(pupil.get(f"/contests/cup{path}"), "main"))), path
    for reader in (pupil, Client()):
        assert "3 tries waiting" in words(reader.get("/contests/cup/scoreboard"))
        assert reader.get(f"{CCS}/judgements").json() == reader.get(f"{CCS}/runs").json() == []
        assert {cell["num_judged"] for row in reader.get(f"{CCS}/scoreboard").json()["rows"] for cell in row["problems"]} == {0}
        assert not any(award["team_ids"] for award in reader.get(f"{CCS}/awards").json())
    documents = pupil.get(f"{API}/submissions").json()["submissions"]
    alike = {"activity": "cup", "problem": "A", "fileName": "sum.py", "state": "completed", "withheld": True, "attempts": []}
    assert [one | {"id": "", "createdAt": ""} for one in documents] == [alike | {"id": "", "createdAt": ""}] * 3
    assert pupil.get(f"{API}/results").status_code == 404
    assert balloons_of(cup.activity, now=database_now()) == []

    clock.forward(hours=1)
    assert [title_of(pupil, sent) for sent in (right, wrong)] == ["Accepted", "Time limit exceeded"]
    assert pupil.get(f"{API}/submissions/{right.id}").json()["verdict"] == "Accepted"
    assert len(Client().get(f"{CCS}/judgements").json()) == 4
    assert len(balloons_of(cup.activity, now=database_now())) == 1


def test_results_that_were_published_early_are_not_read_before_the_end(cup, clock):
    address = f"{API}/publications/{cup.publish(winner='Otters').number}"
    pupil = cup.browser(Role.TEAM)
    assert pupil.get(address).status_code == 404

    clock.forward(hours=1)

    assert pupil.get(address).json()["standings"][0]["name"] == "Otters"


def test_a_program_that_could_not_be_judged_looks_like_any_other(cup):
    Problem.objects.update(max_deliveries=1)
    sent, box = cup.sent(cup.ravens), factories.box()
    job = factories.claimed(box).row
    queue.report(job.id, queue.Report(infrastructure_failure=True), token=job.token, runner=box.id)

    assert sent.jobs.get().state == "failed"
    assert cup.browser(Role.TEAM).get(f"{API}/submissions/{sent.id}").json()["state"] == "completed"


def test_a_pupil_reads_the_compiler_and_the_samples_that_come_first(cup):
    statuses = [("sample", "Accepted"), ("secret", "Wrong answer"), ("sample", "Time limit exceeded")]
    tests = [{"no": no, "group": group, "status": status, "timeMs": 5} for no, (group, status) in enumerate(statuses, 1)]
    ran = judged_with(cup, {"details": json.dumps({"tests": tests}).encode()})
    broken = cup.judged(cup.ravens, "Compilation error", props={"compilation": {"log": "/box/./a.cpp:1: no main"}})
    pupil = cup.browser(Role.TEAM)

    assert texts(pupil.get(f"/contests/cup/submissions/{ran.id}"), ".plain-table tbody tr") == ["1 sample Accepted 5 ms"]
    assert texts(pupil.get(f"/contests/cup/submissions/{broken.id}"), "h1, pre")[:2] == ["Compilation error", "a.cpp:1: no main"]
    assert pupil.get(f"{API}/submissions/{broken.id}").json()["verdict"] == "Compilation error"


def test_results_and_practice_wait_for_the_last_pupil_with_extra_time(cup, clock):
    give_extra_time(cup.otters, minutes=30)
    sent = cup.judged(cup.ravens, "Accepted")
    clock.forward(minutes=70)
    practice = cup.judged(cup.ravens, "Accepted")
    pupil = cup.browser(Role.TEAM)

    assert not VERDICTS.search(" ".join(texts(pupil.get("/contests/cup/submissions"), "main")))
    assert "verdict" not in pupil.get(f"{API}/submissions/{practice.id}").json()
    assert preview(cup.activity, GiveExtraTime(cup.otters.id, 0)).warnings["reveals exam"]
    with pytest.raises(ExtraTimeRuns):
        require_no_overtime(Participant.objects.get(id=cup.otters.id))

    clock.forward(minutes=20)
    assert [title_of(pupil, one) for one in (sent, practice)] == ["Accepted", "Accepted"]


def test_results_wait_for_those_who_can_still_start_their_window(cup, clock):
    cup.use_windows(10, started=(cup.ravens,))
    sent = cup.judged(cup.ravens, "Accepted")
    clock.forward(minutes=30)
    assert title_of(cup.browser(Role.TEAM), sent) == "Received"


def test_results_wait_for_late_work(cup, clock):
    part = cup.activity.rounds.get()
    change_times(cup.activity.id, SavePart(part.id, part.title, Window(None, None), late=LatePenalty(10, 1)))
    sent = cup.judged(cup.ravens, "Accepted")
    clock.forward(hours=24)
    assert title_of(cup.browser(Role.TEAM), sent) == "Received"


def test_a_part_shows_its_results_while_another_runs(cup, clock):
    sent = cup.judged(cup.ravens, "Accepted")
    save_part(cup.activity.rounds.get(), title="First", period=Window(None, database_now() + HOUR / 6), minutes=None)
    assign(RoundFactory(activity=cup.activity, title="Second", position=2), Problem.objects.get(), slug="B")
    pupil = logged_in(cup.ravens.user)
    assert pupil.post("/contests/cup/submit", {"problem": "B", "language": "python3", "code": "print(2)", "key": "b"}).status_code == 302
    cup.judge("Accepted")
    clock.forward(minutes=20)

    assert texts(pupil.get("/contests/cup/submissions"), ".said b") == ["Received", "Accepted"]
    [row, _] = Client().get(f"{CCS}/scoreboard").json()["rows"]
    assert [(cell["solved"], cell["num_pending"]) for cell in row["problems"]] == [(True, 0), (False, 1)]
    assert [one["submission_id"] for one in pupil.get(f"{CCS}/judgements").json()] == [str(sent.number)]


def test_another_level_applies_at_once_in_both_directions(cup):
    sent = cup.judged(cup.ravens, "Accepted")
    pupil = cup.browser(Role.TEAM)
    for level, title, judgements in ((Feedback.EXAM, "Received", 0), (Feedback.VERDICT, "Accepted", 1), (Feedback.EXAM, "Received", 0)):
        ContestOptions.objects.update(feedback=level)
        assert (title_of(pupil, sent), len(pupil.get(f"{CCS}/judgements").json())) == (title, judgements)
