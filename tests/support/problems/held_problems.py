"""A running contest, its problems, and a runner that a test plays by hand."""

import io
import json
from datetime import timedelta

import pytest
from django.urls import reverse
from django.utils import timezone

from contests.models import Assignment
from contests.submissions.submit import submit
from judging import queue
from judging.models import Job, present_version
from judging.queue import Report
from tests import factories
from tests.support.jobs.queue import report
from tests.support.pages.reading import attributes
from tests.support.problems.dropping import archive, drop, problem
from tests.support.problems.foreign_problems import ADD

MISSPELT = problem("Sum", "limits: {time_limit: 2}\nvalidator_flag: float_tolerance 1e-4")
SOLVED = problem("Sum") | {"submissions/accepted/a.cpp": "int main() {}"}


@pytest.fixture
def jury():
    return factories.logged_in(factories.UserFactory(is_staff=True, is_superuser=True))


@pytest.fixture
def cup():
    return factories.ActivityFactory(slug="cup", opens_at=timezone.now() - timedelta(minutes=5))


@pytest.fixture
def box():
    """A runner of another maker."""
    return factories.box(problem_types=("icpc@1",))


def added(jury, contest, files):
    drop(jury, contest, sum=files)
    queue.sweep()
    return Assignment.objects.get(round__activity=contest)


def replace_zip(jury, task, files):
    zipped = io.BytesIO(archive(files))
    zipped.name = "sum.zip"
    jury.post(f"/admin/contests/assignment/{task.id}/replace/", {"package": zipped, "reason": "A test", "anyway": "on"})
    assert present_version(task).number > 1


def send(task):
    team = factories.ParticipantFactory(activity=task.round.activity)
    source = factories.stored_file(ADD.encode())
    files = (queue.SourceFile("source", "a.py", source.id, source.sha256),)
    return submit(team, task, files=files, props='{"language":"python3"}', key=None)


def claim(box):
    held = queue.claim(box.id)
    return held if isinstance(held, queue.ClaimedJob) else None


def is_of_team(held):
    return Job.objects.get(id=held.row.id).submission.author is not None


def tried(box, verdict, **props):
    held = claim(box)
    assert not is_of_team(held)
    report(held, Report(verdict=verdict, props=json.dumps(props)))
    queue.sweep()


def dialog(task):
    return reverse("admin:contests_assignment_answer_doubts", args=[task.id])


def say_it_is_right(jury, task):
    [seen] = attributes(jury.get(dialog(task)), "[name=seen]", "value")
    jury.post(dialog(task), {"seen": seen})
