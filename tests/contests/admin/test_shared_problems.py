"""A change in one contest never changes what another shows or judges."""

import io
from datetime import timedelta

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import call_command
from django.utils import timezone

from contests.models import Assignment
from contests.pools import routing
from contests.schedule import practice
from judging.models import present_version
from tests import factories
from tests.support.pages.reading import words
from tests.support.problems.dropping import archive, drop, problem

pytestmark = pytest.mark.django_db


@pytest.fixture
def contests(client):
    tomorrow = timezone.now() + timedelta(days=1)
    made = [factories.ActivityFactory(slug=slug, title=f"The {slug} cup", opens_at=tomorrow) for slug in ("old", "new")]
    drop(client, made[0], cut=problem("Public"))
    return made


def task_of(contest):
    return Assignment.objects.get(round__activity=contest)


def seen(contest):
    """The title, and the version that is both shown and judged by."""
    task = task_of(contest)
    assert (task.lane.problem_id, task.lane.version_id) == (task.problem_id, task.version_id)
    return task.problem.title, present_version(task)


def copy(client, old, new):
    client.post(f"/admin/contests/activity/{new.id}/copy-problems/", {"source": old.id})


def replace(client, contest, cut):
    said = {"package": SimpleUploadedFile("cut.zip", archive(cut)), "reason": "mended"}
    client.post(f"/admin/contests/assignment/{task_of(contest).id}/replace/", said)


@pytest.mark.exhaustive
@pytest.mark.parametrize("change", [drop, replace])
@pytest.mark.parametrize("shared_by", ["dropping", "copying", "pinning"])
def test_an_edited_package_stays_in_its_contest(client, contests, shared_by, change):
    old, new = contests
    if shared_by == "pinning":
        routing.pin(task_of(old).id, present_version(task_of(old)))
    drop(client, new, cut=problem("Public")) if shared_by == "dropping" else copy(client, old, new)
    before = seen(old)

    change(client, new, cut=problem("Secret"))

    assert seen(old) == before
    assert (seen(new)[0], seen(new)[1].number) == ("Secret", 2)
    assert client.get("/admin/contest/old/problems/A/versions/2").status_code == 404


@pytest.mark.exhaustive
@pytest.mark.django_db(transaction=True)
def test_a_contest_with_submissions_leaves_its_copy_alone_and_audits_as_equal(client, contests):
    old, new = contests
    copy(client, old, new)
    task, before = task_of(old), seen(new)
    factories.submission(factories.Work(task.problem, before[1], task.lane), author=factories.ParticipantFactory(activity=old).id)

    replace(client, old, problem("Mended"))

    call_command("audit", stdout=(said := io.StringIO()))
    assert (seen(old)[0], seen(new)) == ("Mended", before)
    assert "equal" in said.getvalue().lower()


@pytest.mark.exhaustive
def test_practice_does_not_take_over_a_problem_of_that_name(client, contests):
    old, new = contests
    drop(client, new, practice=problem("Secret"))
    before = seen(new)

    made = practice.enter(factories.ParticipantFactory(activity=old))

    assert (seen(made)[0], seen(new)) == ("Practice", before)


def test_the_library_names_the_contests_that_a_change_reaches(client, contests):
    copy(client, *contests)
    address = f"/admin/judging/problem/{task_of(contests[0]).problem_id}/"

    assert "The old cup shows the new statement" in words(client.get(f"{address}publish/"))
    assert "holds in The new cup, The old cup" in words(client.get(f"{address}change/"))
