"""The life of a problem against its kinds: a package, a function and an image.

The runners are scripted. Their reports pass the same code as those of real ones.
"""

import json
from datetime import timedelta

from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client
from django.urls import reverse

from config.shared.database import database_now
from contests.importing.contest_copy import copy_contest
from contests.models import Activity, Assignment, ContestOptions
from contests.pools.routing import assign
from contests.submissions.erase import erase_participant
from contests.visibility.access import Feedback
from judging import queue
from judging.channel.messages import document
from judging.files import problem_versions
from judging.models import Attachment, Job, Result, present_version
from judging.queue.channel.process_outcome import process
from judging.rules.run_output import Iteration
from judging.transactions import one_transaction
from runners import judge
from runners.agent.jobs.function.interface import report_of
from runners.agent.rules.named_tests import with_named_tests
from tests import factories
from tests.support.apis.tokens import post, program_of
from tests.support.harness.levels import first_in_gate
from tests.support.jobs.channel import claimed_by, outcome_of
from tests.support.pages.reading import words
from tests.support.pages.site import pdf
from tests.support.problems.dropping import archive, problem
from tests.support.problems.own_types import API, GOLF, Course
from tests.support.scenes.checker import checked, publish

SECRET = "MARKED-SECRET"
TESTS = [
    {"name": "name-of-sample", "verdict": "Accepted", "message": "said-of-sample", "sample": True},
    {"name": "name-of-passed", "verdict": "Accepted", "message": SECRET},
    {"name": "name-of-first", "verdict": "Wrong answer", "message": "said-of-first"},
    {"name": "name-of-later", "verdict": "Wrong answer", "message": SECRET},
]
NAMES = {test["name"] for test in TESTS}
MARKS = {SECRET, *NAMES, "said-of-sample", "said-of-first", "said-of-result"}
SHOWN = {
    Feedback.VERDICT: set(),
    Feedback.FIRST_FAILED: {"said-of-sample"},
    Feedback.SUBTASKS: {"said-of-sample"},
    Feedback.EVERYTHING: {"said-of-sample", *NAMES},
    Feedback.EXAM: {"said-of-sample"},
    Feedback.FAILED_TEST: MARKS - {SECRET},
    Feedback.EACH_FAILED_TEST: MARKS - {SECRET},
}


def marks_in(answer):
    assert answer.status_code == 200
    text = answer.getvalue().decode()
    return {mark for mark in MARKS if mark in text}


class Function:
    problem_type = GOLF
    lacks = frozenset()

    def __init__(self, course):
        self.course = course
        self.runners = [factories.box(problem_types=(self.problem_type,)) for _ in range(2)]
        self.digest = "a" * 64
        self.add()

    def add(self):
        self.course.drop(SECRET.encode(), problemType=GOLF, title="Golf", config='{"par": 3}')

    def correct(self):
        self.digest = "b" * 64

    def try_solution(self):
        page = self.course.act("try_solution", solution=SimpleUploadedFile("a.py", b"model"))
        self.accept(self.runners[0])
        assert "Accepted" in words(self.course.jury.get(page.url))

    def accept(self, runner):
        self.report(runner, verdict="Accepted")

    def reject(self, runner):
        result = judge.Result("Wrong answer", score=0, tests=TESTS, message="said-of-result")
        self.report(runner, **report_of(result))

    def fail(self, runner):
        reason = f"the judge golf.py:judge raised ValueError: {SECRET}"
        self.report(runner, infrastructureFailure=True, failureReason=reason)

    def report(self, runner, attached=None, **members):
        client = Client(headers=runner.bearer)
        claim = post(client, "runner/jobs/claim").json()
        for role, text in (attached or {}).items():
            file = factories.stored_file(text.encode())
            Attachment.objects.create(delivery_id=claim["leaseToken"], name=role, file=file, created_at=database_now())
        members |= {"leaseToken": claim["leaseToken"], "judgeDigest": self.digest}
        assert post(client, f"runner/jobs/{claim['jobId']}/report", **members).status_code == 200


class Package(Function):
    problem_type = "icpc@1"
    lacks = frozenset({"said-of-result"})

    def add(self, answer=SECRET, **members):
        self.digest = None
        content = problem("Golf") | {
            "data/secret/2.in": "5 6",
            "data/secret/2.ans": answer,
            "submissions/accepted/a.py": "print(3)",
        }
        self.course.drop(package=SimpleUploadedFile("golf.zip", archive(content)), **members)

    def correct(self):
        self.add(f"{SECRET} 2", replaces="A")

    def try_solution(self):
        queue.verify()
        while Job.objects.filter(state="queued").exists():
            self.accept(self.runners[0])
        queue.verify()

    def accept(self, runner):
        self.report(runner, verdict="Accepted", score=1, maxScore=1)

    def reject(self, runner):
        rows = with_named_tests({}, TESTS, "")["judgeDetails"]["tests"]
        details = json.dumps({"tests": [row | {"timeMs": 1, "note": SECRET} for row in rows]})
        self.report(runner, {"details": details}, verdict="Wrong answer", score=0, maxScore=1, props={"failedTest": 3})

    def fail(self, runner):
        self.report(runner, {"log": SECRET}, infrastructureFailure=True, failureReason="The checker crashed.")


class Image(Function):
    problem_type = "image@1"

    def add(self):
        self.problem = factories.ProblemFactory(problem_type=self.problem_type, title="Golf")
        self.correct("a")
        assign(self.course.contest.rounds.get(), self.problem, slug="A")

    def correct(self, digit="b"):
        image = self.problem.images.create(digest=f"sha256:{digit * 64}", size_bytes=1)
        package = factories.package(SECRET.encode())
        with one_transaction():
            problem_versions.add_version(self.problem.id, package=package, image=image)

    def reject(self, runner):
        self.report(runner, verdict="Wrong answer", score=0, tests=TESTS, message="said-of-result")

    def fail(self, runner):
        self.report(runner, error=SECRET)

    def report(self, runner, **members):
        output = document([Iteration(0, json.dumps(members), SECRET)])
        process(outcome_of(claimed_by(runner.id).id, runner.id, output))


def try_before_the_start(course, kind):
    Activity.objects.update(opens_at=database_now() + timedelta(hours=1))
    course.act("upload_pdf", pdf=SimpleUploadedFile("golf.pdf", pdf("Golf")))
    assert course.script.get(f"{API}/problems/A").json()["attention"] in ("judge not tried", "being tried")

    kind.try_solution()

    assert "attention" not in course.script.get(f"{API}/problems/A").json()
    Activity.objects.update(opens_at=database_now())


def give_points(course, kind):
    course.send("wrong", name="a.py")
    kind.reject(kind.runners[0])
    assert course.cell() == (0, False)
    course.send("right", name="a.py")
    kind.accept(kind.runners[0])
    assert course.cell() == (100, True)


def give_feedback(course, kind):
    wrong = course.contest.submissions.get(verdict="Wrong answer").id
    addresses = reverse("submission_page", args=["course", wrong]), f"{API}/submissions/{wrong}"
    for level, shown in SHOWN.items():
        ContestOptions.objects.update_or_create(activity=course.contest, defaults={"feedback": level})
        for address in addresses:
            assert marks_in(course.team.get(address)) == shown - kind.lacks, (level, address)

    of_the_jury = reverse("jury_submission", args=["course", wrong])
    assert marks_in(course.jury.get(of_the_jury)) == MARKS - kind.lacks
    observer = factories.StaffFactory(role="observer")
    assert marks_in(factories.logged_in(observer).get(of_the_jury)) <= {"name-of-first"}
    assert not marks_in(program_of(observer).get(addresses[1]))


def correct_the_judge(course, kind):
    kind.correct()
    right = course.contest.submissions.counting().get(verdict="Accepted").id
    queue.rejudge(right, by="user:1", reason="Corrected")
    kind.accept(kind.runners[1])
    assert course.script.get(f"{API}/submissions/{right}").json().get("outdated") is None
    assert course.script.get(f"{API}/problems/A").json()["outdatedVerdicts"] == 1

    queue.rejudge(right, by="user:1", reason="Once more")
    kind.fail(kind.runners[1])
    assert not marks_in(course.team.get(f"{API}/submissions/{right}"))
    for job in Job.objects.filter(state="queued"):
        queue.cancel(job.id, by="user:1", reason="Enough")


def judged_by(contest):
    found = Assignment.objects.filter(round__activity=contest)
    return [(one.lane.problem_type, content_of(one)) for one in found]


def content_of(assignment):
    """An import makes a package anew, so its tests are counted."""
    version = present_version(assignment)
    return version.facts.tests if hasattr(version, "facts") else version.package.sha256


def copy_and_export(course, kind):
    copy = copy_contest(course.contest, title="Next", start=database_now(), with_pools=False)
    assert judged_by(copy) == judged_by(course.contest)

    imported, preview = course.export_and_import()

    if isinstance(kind, Image):
        assert "Problem A, Golf is left out: the ZIP lacks its image" in preview
    else:
        assert judged_by(imported) == judged_by(course.contest)


def publish_and_erase(course, folder):
    Activity.objects.update(closes_at=database_now())
    published = publish(course.contest)
    assert published["standings"][0]["score"] == "100.0"
    for page in ("problems/A", "results/results.json", "results/ledger.jsonl"):
        assert not marks_in(course.team.get(f"/contests/course/{page}"))

    erase_participant(course.contest.participants.get().id, by="user:1", reason="Asked")

    assert checked(published, folder).splitlines()[-1].startswith("equal")
    assert not Result.objects.filter(props__contains=SECRET).exists()
    assert not Attachment.objects.filter(delivery__job__submission__author__isnull=False).exists()


@first_in_gate("make", [Package, Function, Image])
def test_the_life_of_a_problem(transactional_db, tmp_path, make):
    course = Course(scoring="best")
    kind = make(course)

    try_before_the_start(course, kind)
    give_points(course, kind)
    give_feedback(course, kind)
    correct_the_judge(course, kind)
    copy_and_export(course, kind)
    publish_and_erase(course, tmp_path)
