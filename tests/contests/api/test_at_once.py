"""Every call that creates something, twenty times at once. The schema says which calls those are."""

import io
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from typing import Any

import pytest
from django.contrib.auth.models import User
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import connection
from django.test.utils import CaptureQueriesContext
from drf_spectacular.generators import SchemaGenerator

from contests.models import Activity, Assignment, Drop, Participant, Webhook
from contests.models.runs import Run
from contests.problems import packages, sharing
from judging.api.tokens import add_token
from judging.models import Job, KeptAnswer, Problem, Rejudging, Submission, Toolchain
from judging.models.answers import forget_old_answers
from judging.transactions import one_transaction
from tests.factories import ActivityFactory, ParticipantFactory, UserFactory
from tests.support.apis.tokens import post, program_of, showing
from tests.support.jobs.meeting import in_threads
from tests.support.runner.judging import packed
from tests.support.scenes.contests import multipart
from tests.support.scenes.runs import ADD, SUM, Lesson

pytestmark = pytest.mark.django_db(transaction=True)
AT_ONCE = 20
SCHOOL = "/api/v1/activities/school"


@dataclass
class Scene:
    """The secrets of an administrator's token, and of one for each team."""

    admin: str
    teams: list[Participant]
    of_teams: list[str]
    lesson: Lesson


@dataclass
class Call:
    """`request` returns the token, the address and the other arguments of the n-th of different requests."""

    request: Callable[[Scene, int], tuple[str, str, dict]]
    count: Callable[[], int]
    prepare: Callable[[Scene], object] = lambda scene: None


def as_json(**members) -> dict:
    return {"data": members, "content_type": "application/json"}


def program(n: int) -> dict:
    return multipart(("file", f"print({n})", "sum.py"))


def run(n: int) -> dict:
    return as_json(problem="A", language="python3", code=ADD, input=f"{n} 1")


def submit_all(scene: Scene) -> None:
    for n, secret in enumerate(scene.of_teams):
        assert showing(secret).post(f"{SCHOOL}/problems/A/submissions", **program(n)).status_code == 201


def submit_to_a_problem_each(scene: Scene) -> None:
    for n, secret in enumerate(scene.of_teams):
        scene.lesson.add(SUM, f"P{n}")
        sent = showing(secret).post(f"{SCHOOL}/problems/P{n}/submissions", **program(n))
        assert sent.status_code == 201


def nth_submission(n: int) -> Any:
    return Submission.objects.order_by("id")[n].id


def loose_files(n: int) -> dict:
    return {"data": {"package": [SimpleUploadedFile(name, f"{n}\n".encode()) for name in ("1.in", "1.out")]}}


ENROL = Call(
    lambda scene, n: (scene.of_teams[n], "/api/v1/activities/open/enrolment", {}),
    Participant.objects.count,
    lambda scene: ActivityFactory(slug="open", enrolment_open=True),
)
CALLS = {
    "activities_create": Call(
        lambda scene, n: (scene.admin, "/api/v1/activities", as_json(title="Cup", closesAt=f"{2900 + n}-01-01T00:00:00Z")),
        Activity.objects.count,
    ),
    "activities_teams_create": Call(
        lambda scene, n: (scene.admin, f"{SCHOOL}/teams", as_json(teams=[{"login" if n % 2 else "name": f"new{n}"}])),
        Participant.objects.count,
    ),
    "activities_drops_create": Call(
        lambda scene, n: (scene.admin, f"{SCHOOL}/drops", loose_files(n)),
        # Drops of one name would replace each other's problem.
        lambda: Drop.objects.order_by().values("name").distinct().count(),
    ),
    "activities_enrolment_create": ENROL,
    "activities_enrollment_create": Call(
        lambda scene, n: (scene.of_teams[n], "/api/v1/activities/open/enrollment", {}),
        ENROL.count,
        ENROL.prepare,
    ),
    "activities_problems_submissions_create": Call(
        lambda scene, n: (scene.of_teams[n], f"{SCHOOL}/problems/A/submissions", program(n)),
        Submission.objects.count,
    ),
    "activities_teams_problems_submissions_create": Call(
        lambda scene, n: (scene.admin, f"{SCHOOL}/teams/{scene.teams[n].id}/problems/A/submissions", program(n)),
        Submission.objects.count,
    ),
    "activities_runs_create": Call(lambda scene, n: (scene.of_teams[n], f"{SCHOOL}/runs", run(n)), Run.objects.count),
    "activities_teams_runs_create": Call(
        lambda scene, n: (scene.admin, f"{SCHOOL}/teams/{scene.teams[n].id}/runs", run(n)),
        Run.objects.count,
    ),
    "activities_rejudgings_create": Call(
        lambda scene, n: (scene.admin, f"{SCHOOL}/rejudgings", as_json(problem=f"P{n}")),
        Rejudging.objects.count,
        submit_to_a_problem_each,
    ),
    "submissions_rejudge_create": Call(
        lambda scene, n: (scene.admin, f"/api/v1/submissions/{nth_submission(n)}/rejudge", as_json()),
        Job.objects.count,
        submit_all,
    ),
    "toolchains_create": Call(
        lambda scene, n: (scene.admin, "/api/v1/toolchains", as_json(language="python3", packages=[f"python 3.{n}.*"])),
        Toolchain.objects.count,
    ),
    "webhooks_create": Call(
        lambda scene, n: (scene.admin, "/api/v1/webhooks", as_json(url=f"http://127.0.0.1:9/{n}")),
        Webhook.objects.count,
    ),
}


def test_every_call_that_creates_something_is_tried_here():
    """The runners' protocol has its own rules for repeats, and no such header."""
    paths = SchemaGenerator().get_schema(request=None, public=True)["paths"]
    operations = [one for methods in paths.values() for one in methods.values() if "runner" not in one["tags"]]

    creating = {one["operationId"] for one in operations if one["responses"].keys() & {"201", "202"}}

    assert creating == CALLS.keys()


@pytest.fixture
def scene(lesson, settings):
    settings.WEBHOOKS_ALLOW_PRIVATE = True
    teams = ParticipantFactory.create_batch(AT_ONCE, activity=lesson.contest)
    of_teams = [add_token(team.user, name="script")[1] for team in teams]
    return Scene(add_token(UserFactory(superuser=True), name="script")[1], teams, of_teams, lesson)


def at_once(requests, **headers) -> list:
    acts = [partial(showing(secret).post, address, **more, headers=headers) for secret, address, more in requests]
    return in_threads(*acts)


@pytest.mark.exhaustive
@pytest.mark.parametrize("name", CALLS)
def test_different_requests_at_once_all_succeed(scene, name):
    call = CALLS[name]
    call.prepare(scene)
    before = call.count()

    answers = at_once([call.request(scene, n) for n in range(AT_ONCE)])

    assert [answer.text for answer in answers if answer.status_code not in (201, 202)] == []
    assert call.count() == before + AT_ONCE


@pytest.mark.exhaustive
@pytest.mark.parametrize("name", CALLS)
def test_requests_with_one_key_make_one_thing(scene, name):
    call = CALLS[name]
    call.prepare(scene)
    before = call.count()

    answers = at_once([call.request(scene, 0) for _ in range(AT_ONCE)], idempotency_key="once")

    assert [answer.text for answer in answers if answer.status_code >= 300] == []
    assert call.count() == before + 1
    # A submission's answer tells its present state.
    assert len({answer.json().get("id", answer.text) for answer in answers}) == 1


def test_a_key_gives_the_first_answer_again_and_serves_no_other_request(clock):
    script, other = (program_of(UserFactory(superuser=True)) for _ in range(2))
    post(script, "activities", title="Course")

    def add(name, by=script):
        body = as_json(teams=[{"name": name}])
        return by.post("/api/v1/activities/course/teams", **body, headers={"Idempotency-Key": "k"})

    refused, first, repeat = add(""), add("Otters"), add("Otters")

    assert (refused.status_code, first.status_code, repeat.status_code) == (400, 201, 201)
    assert (repeat.json(), repeat["Idempotent-Replayed"]) == (first.json(), "true")
    assert b"Otters" not in bytes(KeptAnswer.objects.get().encrypted)
    assert (add("Voles").status_code, add("Voles").json()["code"]) == (422, "key.reused")
    assert add("Voles", by=other).status_code == 201
    forget_old_answers()
    assert KeptAnswer.objects.count() == 2
    clock.forward(hours=25)
    forget_old_answers()
    assert add("Ravens").status_code == 201


def test_teams_without_logins_join_different_contests_at_once():
    _, secret = add_token(UserFactory(superuser=True), name="script")
    addresses = [f"/api/v1/activities/{contest.slug}/teams" for contest in ActivityFactory.create_batch(6)]

    answers = at_once([(secret, address, as_json(teams=[{"name": "Otters"}])) for address in addresses])

    assert [answer.status_code for answer in answers] == [201] * 6
    assert len({answer.json()["teams"][0]["login"] for answer in answers}) == 6


def test_problems_of_one_name_join_the_library_at_once():
    def add():
        with one_transaction():
            return Problem.objects.create(slug=sharing.free_slug(None, "sum"), title="Sum").slug

    assert set(in_threads(*[add] * 8)) == {"sum", *(f"sum-{number}" for number in range(2, 9))}


@pytest.mark.exhaustive
def test_one_file_becomes_a_problem_of_eight_contests_at_once():
    contests = ActivityFactory.create_batch(8)
    content = packed(SUM)
    package = packages.read(io.BytesIO(content), name="sum.zip")
    kept = packages.keep(io.BytesIO(content), name="sum.zip")

    added = in_threads(*[partial(packages.add_stored, contest, package, kept) for contest in contests])

    assert [type(one) for one in added] == [Assignment] * 8


@pytest.mark.exhaustive
@pytest.mark.parametrize("member", ["login", "name"])
def test_a_thousand_teams_take_as_many_queries_as_ten(member):
    script = program_of(UserFactory(superuser=True))

    def queries(count: int) -> int:
        address = f"activities/{ActivityFactory().slug}/teams"
        teams = [{member: f"t{count}-{n}", "seat": str(n), "groups": ["North"]} for n in range(count)]
        with CaptureQueriesContext(connection) as asked:
            assert post(script, address, teams=teams).json()["added"] == count
        return len(asked)

    queries(1)  # The first call of a token is noted.

    assert queries(1000) == queries(10)
    assert User.objects.count() == 1012
