"""The event feed: what it sends for each change, and where a token continues."""

import random

import pytest
from django.db import connection

from config.shared.database import database_now
from contests.features.clarifications import questions as clarifications
from contests.features.contest_api.documents import submissions
from contests.features.contest_api.snapshot import snapshot_of
from contests.features.contest_api.view import JURY, PUBLIC
from contests.models import Disqualification, EventFeed, FeedObject, ManualVerdict, Participant
from contests.submissions.erase import erase_participant
from contests.submissions.retention import delete_evidence
from judging import queue, rejudging
from judging.models import FeedEpoch, Submission
from judging.queue import NewSubmission, Report, SourceFile
from judging.queue.background.rejudgings import work_off
from judging.queue.exclude import exclude
from tests import factories
from tests.benchmarks import load
from tests.benchmarks.loaded import Library
from tests.support.apis.contest_api import DETAILS, Tool, changes, refusal
from tests.support.jobs.ledger import damage
from tests.support.pages.site import judged_with

WHY = {"by": "user:1", "reason": "The jury says so."}


@pytest.fixture
def public(cup):
    cup.at("running")
    tool = Tool(cup.activity)
    tool.follow()
    return tool


def current(tool):
    tool.follow()
    return [one.get("judgement_type_id") for one in tool.known["judgements"].values() if one["current"]]


def test_freeze_end_and_thaw_send_what_they_change(cup, public, clock):
    clock.forward(hours=3.5)
    judged_with(cup, DETAILS)
    assert changes(public.follow()) == ["state", "submissions"]
    clock.forward(hours=1)
    assert changes(public.follow()) == ["state"]
    cup.publish(winner="Otters")
    assert public.follow()[-1]["data"]["finalized"]
    clock.forward(hours=1)
    assert changes(public.follow()) == ["judgements", "runs", "runs", "state"]
    assert public.known["state"][None]["end_of_updates"]
    assert public.follow() == []


def test_a_change_builds_only_its_own_submission_and_once_for_all_teams(cup, public, monkeypatch):
    cup.judged(cup.otters, "Accepted")
    public.follow()
    built, original = [], submissions.submission
    monkeypatch.setattr(submissions, "submission", lambda view, row: built.append(row.id) or original(view, row))
    new = cup.sent(cup.ravens)
    factories.ParticipantFactory(activity=cup.activity)

    assert changes(public.follow()) == ["teams", "submissions"]
    Tool.of_team(cup.otters).follow()
    assert built == [new.id]


def test_rejudgings_and_rulings_change_the_current_judgement(cup, public):
    sent = judged_with(cup, DETAILS)
    held = rejudging.begin([sent.id], by="user:1", wanted=rejudging.Wanted(reason="New tests.", aside=True))
    work_off()
    cup.judge("Accepted")
    work_off()
    assert (current(public), len(public.known["judgements"])) == (["WA"], 1)
    rejudging.apply(held, by="user:1")
    assert current(public) == ["AC"]

    ruling = {"at": database_now(), **WHY}
    ManualVerdict.objects.create(activity=cup.activity, submission=sent, verdict="Runtime error", score=0, max_score=1, **ruling)
    assert current(public) == ["RTE"]
    ManualVerdict.objects.all().delete()
    assert current(public) == ["AC"]
    Disqualification.objects.create(team=cup.ravens, **ruling)
    assert changes(public.follow()) == ["-runs", "-runs", "-judgements", "-judgements", "-submissions", "-teams"]
    Disqualification.objects.all().delete()
    assert current(public) == ["AC"]


def test_a_reader_that_is_several_pages_behind_gets_everything(cup, monkeypatch):
    monkeypatch.setattr("contests.features.contest_api.feed.pages.PAGE", 3)
    cup.at("running")
    reader = Tool(cup.activity)

    assert len(reader.follow()) > 3
    reader.assert_knows(snapshot_of(cup.activity, PUBLIC))


def test_an_erased_team_leaves_no_copy(cup, public):
    clarifications.ask(cup.ravens, "Ravens ask.", about=None)
    public.follow()
    erase_participant(cup.ravens.id, **WHY)

    assert not FeedObject.objects.filter(data__contains="Ravens").exists()
    assert "-teams" in changes(public.follow())
    public.assert_knows(snapshot_of(cup.activity, PUBLIC))


def test_runs_go_with_the_evidence_of_an_old_contest(cup, public, clock):
    judged_with(cup, DETAILS)
    assert len(public.get("runs")) == 2
    clock.forward(days=400)
    delete_evidence()

    assert (len(public.get("judgements")), public.get("runs")) == (1, [])


def test_a_token_survives_a_restart_but_not_a_restore_of_an_earlier_backup(cup, public):
    backup, early = EventFeed.objects.get(), public.token
    FeedEpoch.objects.update(server="before a restart")
    cup.sent(cup.otters)
    assert changes(public.follow()) == ["submissions"]

    backup.save()
    FeedObject.objects.filter(created__gt=backup.version).delete()
    FeedEpoch.objects.update(server="before a restore")
    cup.sent(cup.ravens)
    lost, public.token = public.token, early
    assert changes(public.follow()) == ["submissions", "submissions"]
    assert refusal(public.ask("event-feed", since_token=lost)) == 400


def test_a_token_continues_no_other_readers_feed(cup, public):
    for tool in (Tool.with_key(cup.activity), Tool.of_team(cup.ravens)):
        tool.follow()
        assert refusal(tool.ask("event-feed", since_token=public.token)) == 400


def test_tokens_do_not_show_whether_hidden_results_have_changed(cup, public):
    again = Tool(cup.activity)
    again.follow()
    assert again.token != public.token
    assert again.follow() == public.follow() == []

    tag, versions = public.token[:9], public.token[9:]
    assert refusal(public.ask("event-feed", since_token=tag + "AB"[versions[0] == "A"] + versions[1:])) == 400


class Crowd:
    """Teams, a machine and a jury that act at random."""

    def __init__(self, cup, draw):
        self.draw, self.box, self.sent = draw, factories.box(), []
        self.teams = [cup.ravens, *factories.ParticipantFactory.create_batch(20, activity=cup.activity)]
        task, file = cup.activity.rounds.get().assignments.get(), factories.stored_file()
        files = (SourceFile("source", "sum.py", file.id, file.sha256),)
        self.program = {"lane": task.lane_id, "version": task.problem.versions.get().id, "files": files}
        self.library = Library(self.program["version"], file.id, [task.lane_id])

    def submit(self, count):
        for team in self.draw.choices(self.teams, k=count):
            self.sent.append(queue.submit(NewSubmission(**self.program, author=team.id), actor="user:1").submission)

    def load_judged(self, count):
        """Write judged submissions with their ledger records in bulk, which is cheaper than the queue's verbs."""
        load.judged(connection.connection, self.library, count, by=self.box.id, begin=database_now())
        self.sent += Submission.objects.filter(author=None).order_by("number").values_list("id", flat=True)
        damage("UPDATE judging_submission SET author = %s WHERE author IS NULL", self.draw.choice(self.teams).id)

    def judge(self, meanwhile):
        while isinstance(job := queue.claim(self.box.id), queue.ClaimedJob):
            files = ()
            if self.draw.random() < 0.08:
                meanwhile()
                files = (("details", factories.stored_file(DETAILS["details"], uploaded_by=self.box.id).id),)
            report = Report(verdict="Accepted" if self.draw.random() < 0.2 else "Wrong answer", files=files)
            queue.report(job.row.id, report, token=job.row.token, runner=self.box.id)

    def intervene(self):
        exclude(self.sent.pop(self.draw.randrange(len(self.sent))), **WHY)
        for submission in self.draw.sample(self.sent, 10):
            queue.rejudge(submission, **WHY)
        Participant.objects.filter(id=self.draw.choice(self.teams).id).update(name=f"Team of {len(self.sent)}")


@pytest.mark.exhaustive
def test_readers_that_reconnect_at_random_end_with_what_the_endpoints_say(cup, public, clock):
    draw, team = random.Random(29), Tool.of_team(cup.ravens)
    crowd, jury = Crowd(cup, draw), Tool.with_key(cup.activity)
    for _ in range(10):
        clock.forward(minutes=22)
        crowd.load_judged(180)
        crowd.submit(20)
        crowd.judge(lambda: draw.choice([public, team, jury]).follow(most=draw.randrange(1, 900)))
        crowd.intervene()
    crowd.judge(lambda: None)
    public.follow()
    assert len(public.known["judgements"]) < 1800
    clock.forward(hours=2)

    for tool in (public, team, jury):
        while tool.follow(most=draw.randrange(1, 2000)):
            pass
        assert len(tool.known["submissions"]) == 1990
        assert len(tool.known["judgements"]) > 2080
        tool.assert_knows(tool.everything())
    # The long lists are served from the feed's own table, so compare with a fresh reading too.
    team.assert_knows(snapshot_of(cup.activity, PUBLIC, team=cup.ravens.id))
    jury.assert_knows(snapshot_of(cup.activity, JURY))
