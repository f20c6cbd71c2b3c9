"""A problem of a type that is not built in: added, sent to, judged and replaced."""

import hashlib
import json
from datetime import timedelta

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse
from django.utils import timezone

from contests.models import Activity, Assignment, ContestOptions, ContestSubmission, Drop
from contests.pools.routing import assign
from contests.problems.basis import with_same_files
from judging import queue
from judging.models import Problem, present_version
from runners.agent import PRODUCT, VERSION
from runners.models import Runner
from tests import factories
from tests.support.apis.tokens import post
from tests.support.harness.tasks import run_tasks
from tests.support.pages.reading import attributes, elements, words
from tests.support.problems.own_types import API, GOLF, Course
from tests.support.problems.zip_files import entry, zip_file


@pytest.fixture
def course(transactional_db):
    return Course()


@pytest.mark.quick
def test_a_token_adds_one_file_whose_runner_gets_it_unread_and_reports_extra(course):
    course.add(languages=["regex"])
    assert course.send(name="a.re").status_code == 302

    claim = course.judge(extra={"length": 3})

    assert claim["packageSha256"] == hashlib.sha256(b'["a"]').hexdigest()
    assert (claim["config"], claim["props"]) == ({"languages": ["regex"]}, {"type": GOLF, "language": "regex"})
    assert course.script.get(f"/api/v1/jobs/{claim['jobId']}").json()["extra"] == {"length": 3}
    assert '"length": 3' in words(course.jury.get(f"/admin/judging/job/{claim['jobId']}/change/"))


def test_the_dialog_adds_one_and_any_file_replaces_it(course):
    address = reverse("admin:contests_activity_add_own_type", args=[course.contest.id])
    course.jury.post(address, {"problem_type": GOLF, "package": SimpleUploadedFile("word-list.json", b"1")})
    run_tasks()
    address = reverse("admin:contests_assignment_replace", args=[Assignment.objects.get().id])
    course.jury.post(address, {"reason": "A typo", "package": SimpleUploadedFile("other.txt", b"2")})

    problem = Problem.objects.get()
    assert (problem.title, problem.problem_type) == ("Word List", GOLF)
    assert [version.package.name for version in problem.versions.all()] == ["other.txt", "word-list.json"]


@pytest.mark.exhaustive
def test_a_replaced_file_outdates_a_verdict_and_judges_its_rejudging(course):
    course.add()
    course.send()
    first = course.judge()

    assert course.drop(b"new", problemType=GOLF, title="Golf")["state"] == "refused"
    assert course.drop(problemType=GOLF, title="Golf", config='{"a": 1}')["state"] == "refused"
    assert course.upload(problemType="other@1", replaces="A").status_code == 400
    assert course.drop(b"new", replaces="A")["state"] == "replaced"
    assert course.script.get(f"{API}/problems/A").json()["outdatedVerdicts"] == 1
    changed = course.script.patch(f"{API}/problems/A", {"config": {"a": 2}}, content_type="application/json").json()
    assert (changed["title"], changed["problemType"], changed["config"]) == ("Golf", GOLF, {"a": 2})
    assert post(course.script, f"submissions/{first['submissionId']}/rejudge").status_code == 201
    second = course.judge()
    assert (second["packageSha256"], second["config"]) == (hashlib.sha256(b"new").hexdigest(), {"a": 2})


@pytest.mark.exhaustive
def test_before_the_start_the_title_tells_which_problem_a_file_replaces(course):
    Activity.objects.update(opens_at=timezone.now() + timedelta(hours=1))
    course.add()

    drops = [{"title": "Golf"}, {"title": "Golf", "config": '{"a": 1}'}, {"title": "Polo"}]
    found = [course.drop(problemType=GOLF, **members) for members in drops]

    assert [(one["state"], one["problem"]) for one in found] == [("unchanged", "A"), ("replaced", "A"), ("added", "B")]
    assert Assignment.objects.get(slug="A").lane.config == '{"a":1}'
    assert course.drop(problemType=GOLF, title="Golf", config="{}")["state"] == "replaced"
    assert Assignment.objects.get(slug="A").lane.config == ""


def test_another_image_judges_otherwise_with_the_same_package(db):
    problem, package = factories.ProblemFactory(problem_type="image@1"), factories.package()
    old, new = (problem.images.create(digest=f"sha256:{digit * 64}", size_bytes=1) for digit in "12")
    versions = [problem.versions.create(number=number, package=package, image=image) for number, image in enumerate((old, new, old), 1)]

    assert with_same_files(versions[0], among=[one.id for one in versions]) == {versions[0].id, versions[2].id}


def test_a_wrong_drop_names_its_member(course):
    for problem_type in ("icpc@1", "run@1", "image@1", "a b", "a\0", "x" * 129, ""):
        assert list(course.upload(problemType=problem_type).json()["errors"]) == ["problemType"]
    for config in (
        "[]",
        "{",
        '{"languages": "sql"}',
        json.dumps({"limits": {"timeMs": 10**400}}),
        SimpleUploadedFile("config.json", b"{}"),
    ):
        assert list(course.upload(problemType=GOLF, config=config).json()["errors"]) == ["config"]
    assert list(course.upload(title="Golf").json()["errors"]) == ["title"]
    assert not Drop.objects.exists()


@pytest.mark.parametrize(
    ("listed", "sent", "language"),
    [
        ([], {}, ""),
        ([], {"name": "a.py"}, "python3"),
        (["regex"], {"name": "a.c"}, "regex"),
        (["sql", "cpp"], {"name": "a.sql"}, "sql"),
        (["sql", "cpp"], {"language": "cpp17"}, "cpp"),
        (["sql", "cpp"], {"name": "a.zip"}, None),
        (["sql", "cpp"], {}, None),
    ],
)
def test_a_team_chooses_only_among_listed_languages(course, listed, sent, language):
    course.add(languages=listed)

    page = course.team.get("/contests/course/problems/A")
    course.send(**sent)

    assert attributes(page, "select[name=language] option", "value") == ["", *listed]
    assert bool(elements(page, "[hidden] > select[name=language]")) == (not listed)
    assert ContestSubmission.objects.values_list("language", flat=True).first() == language


@pytest.mark.parametrize(
    ("problem_type", "listed", "is_claimed"),
    [(GOLF, False, True), (GOLF, True, False), ("image@1", True, True), ("icpc@1", False, False)],
)
def test_our_runner_needs_a_compiler_only_where_the_problem_does(transactional_db, problem_type, listed, is_claimed):
    config = json.dumps({"languages": ["cpp17"] if listed else []})
    factories.submission(factories.work(problem_type=problem_type, config=config), props='{"language":"cpp17"}')
    box = factories.box(problem_types=(problem_type,))
    Runner.objects.update(product=PRODUCT, version=VERSION, languages=["python3"], missing_languages=["cpp17"])

    assert isinstance(queue.claim(box.id), queue.ClaimedJob) == is_claimed


def test_a_listed_language_is_taken_although_the_contest_has_others(course):
    course.add(languages=["python3"])
    ContestOptions.objects.update_or_create(activity=course.contest, defaults={"languages": ["cpp17"]})

    course.send()

    assert ContestSubmission.objects.get().language == "python3"


def test_the_runner_of_a_problem_from_before_0_7_is_still_told_the_language(course):
    course.add(languages=["cpp"])
    Problem.objects.update(offers_all_languages=True)

    assert course.send().status_code == 422
    course.send(language="cpp17")

    assert ContestSubmission.objects.get().language == "cpp17"


@pytest.mark.exhaustive
def test_a_shared_and_pinned_problem_keeps_its_image_with_a_new_package(course):
    problem, layer = factories.ProblemFactory(problem_type="image@1"), factories.package()
    good, bad = (problem.images.create(digest=f"sha256:{digit * 64}", size_bytes=1) for digit in "12")
    good.blobs.create(problem=problem, file=layer)
    pinned = problem.versions.create(number=1, image=good)
    problem.versions.create(number=2, image=bad)
    task = assign(course.contest.rounds.get(), problem, slug="A", version=pinned)
    assign(factories.RoundFactory(), problem, slug="A")
    archive = zip_file({"1.in": entry(b"1")})

    assert course.upload(replaces="A").json()["drops"][0]["candidates"][0]["state"] == "refused"
    assert course.drop(archive, replaces="A")["state"] == "replaced"

    task.refresh_from_db()
    version = present_version(task)
    assert (version.image.digest, version.image.problem) == (good.digest, task.problem)
    assert version.image.blobs.get().file == layer
    assert version.package.sha256 == hashlib.sha256(archive).hexdigest()
    assert problem.versions.count() == 2


@pytest.mark.parametrize(
    ("listed", "is_old", "language"),
    [(["regex"], False, "regex"), (["sql", "python3"], False, "python3"), ([], False, None), (["python3"], True, None)],
)
def test_a_call_without_a_language_gets_the_listed_one_that_fits(course, listed, is_old, language):
    course.add(languages=listed)
    Problem.objects.update(offers_all_languages=is_old)

    course.team.post("/api/v1/activities/course/problems/A/submissions", {"file": SimpleUploadedFile("a.py", b"1")})

    assert (course.judge().get("props") or {}).get("language") == language
