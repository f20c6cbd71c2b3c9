"""Which packages a runner may fetch before it has a job that needs them: none before the contest starts."""

from datetime import timedelta

import pytest
from django.utils import timezone

from contests.api import packages
from contests.pools.routing import assign
from judging.models import Lane, ProblemVersion, StoredFile
from runners.models import Runner
from tests import factories
from tests.factories import ProblemVersionFactory
from tests.support.jobs.protocol import Api, refused

pytestmark = pytest.mark.quick

SOON, BEFORE = timedelta(minutes=5), -timedelta(minutes=5)


@pytest.fixture
def api(contest):
    return Api(factories.box())


def listed(api):
    answer = api.get("runner/packages")
    assert answer.status_code == 200
    return answer.json()["packages"]


def test_the_packages_of_a_running_contest_are_listed_and_sent(api, contest):
    (found,) = listed(api)
    file = StoredFile.objects.get()

    assert found.pop("problemVersionId") == str(ProblemVersion.objects.get(package=file).id)
    assert found == {"problemType": "standard-io@1", "fileId": str(file.id), "sha256": file.sha256, "sizeBytes": file.size_bytes}
    assert api.get(f"runner/packages/{file.id}").body == b"PK package"


@pytest.mark.gate
@pytest.mark.parametrize("of", ["activity", "round"])
@pytest.mark.parametrize(
    ("times", "count"),
    [
        ({"opens_at": SOON}, 0),
        ({"opens_at": BEFORE}, 1),
        ({"opens_at": BEFORE, "closes_at": SOON}, 1),
        ({"opens_at": 2 * BEFORE, "closes_at": BEFORE}, 0),
    ],
    ids=["before the start", "after the start", "in the middle", "after the end"],
)
def test_nothing_is_told_or_sent_outside_of_the_contest(api, contest, of, times, count):
    row = getattr(contest, of)
    type(row).objects.filter(id=row.id).update(**{name: timezone.now() + when for name, when in times.items()})

    assert len(listed(api)) == count
    answer = api.get(f"runner/packages/{StoredFile.objects.get().id}")
    if count:
        assert answer.status_code == 200
    else:
        refused(answer, 404, "not_found")


def test_only_runners_that_could_be_given_the_submissions_are_told(api, contest):
    assert len(listed(api)) == 1
    for change in ({"tags": ["other"]}, {"external": True}, {"paused_at": timezone.now()}, {"problem_types": ["icpc@1"]}):
        box = factories.box()
        Runner.objects.filter(id=box.id).update(**change)
        assert listed(api.by(box)) == [], change
    Lane.objects.update(paused_at=timezone.now())
    assert listed(api) == []


def test_it_is_the_version_that_submissions_are_judged_by(api, contest):
    old = ProblemVersion.objects.get()
    new = ProblemVersionFactory(problem=old.problem, number=2, package=factories.package(b"PK newer"))
    assert [one["fileId"] for one in listed(api)] == [str(new.package_id)]

    type(contest.assignment).objects.update(version=old)
    assert [one["fileId"] for one in listed(api)] == [str(old.package_id)]


def test_a_problem_without_a_package_and_other_files_stay_away(api, contest):
    assign(contest.round, ProblemVersionFactory().problem, slug="B")

    assert len(listed(api)) == 1
    refused(api.get(f"runner/packages/{factories.stored_file().id}"), 404, "not_found")
    refused(api.by(None).get("runner/packages"), 401, "unauthenticated")


def test_of_very_many_problems_some_are_listed(api, contest, monkeypatch):
    monkeypatch.setattr(packages, "MOST", 2)
    for letter in "BCD":
        version = ProblemVersionFactory(package=factories.package(letter.encode()))
        assign(contest.round, version.problem, slug=letter)

    assert len(listed(api)) == 2
