"""A repeated call when its contest, its caller's rights or its first call are not as they were."""

import pytest
from django.contrib.auth.models import Group, Permission
from django.db import connection

from config.shared.turns import take_turn
from contests.schedule import prepare
from contests.submissions.erase import erase_participant, reset_rehearsal
from tests import factories
from tests.support.apis.tokens import program_of

pytestmark = pytest.mark.django_db
BY = {"by": "system", "reason": "Asked"}
TEAMS = "activities/school/teams", {"teams": [{"name": "Voles"}]}


@pytest.fixture
def script():
    operator = factories.UserFactory(is_staff=True)
    operator.groups.add(Group.objects.get(name="administrator"))
    return program_of(operator)


@pytest.fixture
def calls(lesson):
    problem = lesson.problem.problem
    work = factories.Work(problem, problem.versions.get(), lesson.problem.lane)
    sent = factories.submission(work, author=lesson.ada.id).submission
    run = {"problem": "A", "language": "python3", "code": "print(3)"}
    return [
        TEAMS,
        (f"activities/school/teams/{lesson.ada.id}/runs", run),
        ("activities/school/rejudgings", {"problem": "A"}),
        (f"submissions/{sent}/rejudge", {"reason": "New tests."}),
    ]


def send(script, path, body):
    key = {"Idempotency-Key": "k"}
    return script.post(f"/api/v1/{path}", body, content_type="application/json", headers=key)


def statuses(script, calls):
    return [send(script, *call).status_code for call in calls]


@pytest.mark.exhaustive
def test_erasing_blanks_only_the_answers_about_that_contest(script, calls, settings):
    settings.WEBHOOKS_ALLOW_PRIVATE = True
    hook = ("webhooks", {"url": "http://127.0.0.1/verdicts"})
    contest = ("activities", {"title": "Cup"})
    calls = [*calls, hook, contest]
    first = [send(script, *call).json() for call in calls]
    other = factories.ActivityFactory(demo=True)

    erase_participant(factories.ParticipantFactory(activity=other).id, **BY)
    reset_rehearsal(other.id, **BY)
    prepare.remove(other.id)

    assert [send(script, *call).json() for call in calls] == first
    assert script.delete("/api/v1/activities/cup").status_code == 204
    assert statuses(script, calls) == [201] * 5 + [422]


def test_a_repeat_needs_the_rights_of_the_first_call(script, calls):
    assert statuses(script, calls) == [201] * 4

    factories.OperatorFactory(user=script.token.user, organization=factories.OrganizationFactory())

    assert statuses(script, calls) == [404] * 4


def test_a_repeated_rejudging_needs_the_right_to_rejudge(script, calls):
    assert statuses(script, calls[2:]) == [201, 201]

    # The roles outlast a test, so only the account changes.
    account = script.token.user
    account.user_permissions.set(Permission.objects.exclude(codename="rejudge_submission"))
    account.groups.clear()

    assert statuses(script, calls[2:]) == [403, 403]


def test_a_repeat_that_cannot_wait_longer_says_that_the_first_call_runs(script, monkeypatch):
    factories.ActivityFactory(slug="school")
    monkeypatch.setattr("judging.api.idempotency.take_turn", lambda _: take_turn("the key"))

    with connection.connect_beside_pool() as first, connection.cursor() as cursor:
        first.execute("SELECT pg_advisory_lock(hashtextextended(%s, 0))", ["the key"])
        cursor.execute("SET LOCAL lock_timeout = 50")
        repeat = send(script, *TEAMS)

    assert (repeat.status_code, repeat.json()["code"]) == (503, "storage.busy")
    assert "still running" in repeat.json()["detail"]
