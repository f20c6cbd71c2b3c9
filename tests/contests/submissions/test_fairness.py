"""A team that sends many submissions at once does not make the others wait."""

from collections import Counter

import pytest
from django.contrib.auth.models import User

from config.shared.database import database_now
from contests.models import Activity, Grain, Participant
from judging import queue
from judging.models import Job, StoredFile, Submission
from judging.queue import ClaimedJob, Report
from judging.rules.states import Priority
from runners.models import Runner
from tests import factories
from tests.support.jobs.ledger import equal
from tests.support.pages.open_forms import OpenForm
from tests.support.scenes.contests import Contest, at_once, participant, program, send

pytestmark = pytest.mark.django_db(transaction=True)


def judged_order() -> list[str]:
    """Judge everything on one machine; the participants in the order of their verdicts."""
    box, order = factories.box(), []
    names: dict[object, str] = dict(Participant.objects.values_list("id", "name"))
    while isinstance(job := queue.claim(box.id), ClaimedJob):
        queue.report(job.row.id, Report(verdict="Accepted"), token=job.row.token, runner=box.id)
        order.append(names[Submission.objects.values_list("author", flat=True).get(id=job.row.submission)])
    return order


def flood(contest: Contest, name: str, count: int, *, browsers: int = 4) -> None:
    """Send so many programs at once."""
    user = User.objects.get(username=name)
    answers = at_once(user, lambda client: [client.post(contest.sending, **program()) for _ in range(count // browsers)], clients=browsers)
    assert {answer.status_code for each in answers for answer in each} == {201}


@pytest.mark.exhaustive
@pytest.mark.parametrize("grain", [Grain.SUBMISSION, pytest.param(Grain.CONTESTANT, marks=pytest.mark.gate)])
def test_nobody_waits_for_more_than_three_of_a_team_that_sends_200_at_once(contest, grain):
    Activity.objects.update(grain=grain)
    teams = {f"team {n}": participant(contest, f"team {n}") for n in range(20)}
    flood(contest, "team 0", 200)
    others = list(teams)[1:]
    for name in others:
        send(teams[name], contest)

    order = judged_order()

    assert Counter(order) == {"team 0": 200} | dict.fromkeys(others, 1)
    assert max(order[: order.index(name)].count("team 0") for name in others) <= 3
    equal()


def test_who_sends_too_many_in_a_minute_is_told_when_to_send_again(contest, student, rival, clock):
    Activity.objects.update(submissions_per_minute=2)
    taken = [student.post(contest.sending, **program(), headers={"Idempotency-Key": f"{n}"}).status_code for n in range(2)]
    clock.forward(seconds=20)
    files = StoredFile.objects.count()
    refused = student.post(contest.sending, **program())
    said = refused.json()

    assert (taken, refused.status_code, said["code"]) == ([201, 201], 429, "rate.limited")
    assert 0 < int(refused["Retry-After"]) <= 40
    assert said["detail"] == f"You may send 2 submissions a minute. Send this one again in {refused['Retry-After']} s."
    assert StoredFile.objects.count() == files
    assert rival.post(contest.sending, **program()).status_code == 201
    assert student.post(contest.sending, **program(), headers={"Idempotency-Key": "0"}).status_code == 200
    clock.forward(seconds=int(refused["Retry-After"]))
    assert student.post(contest.sending, **program()).status_code == 201


def test_a_clock_that_stepped_back_keeps_nobody_from_sending(contest, student, clock):
    Activity.objects.update(submissions_per_minute=1)
    send(student, contest)
    clock.forward(hours=-1)

    assert student.post(contest.sending, **program()).status_code == 201


def test_of_many_sent_at_once_no_more_are_taken_than_a_minute_allows(contest):
    Activity.objects.update(submissions_per_minute=3)
    participant(contest, "hasty")
    answers = at_once(User.objects.get(username="hasty"), lambda client: client.post(contest.sending, **program()), clients=8)

    assert sorted(answer.status_code for answer in answers) == [201] * 3 + [429] * 5


def test_who_waits_is_told_the_place_in_the_queue_and_about_how_long(contest, student, rival, clock):
    box = factories.box()
    alone = send(student, contest)
    job = factories.claimed(box)
    clock.forward(seconds=100)
    queue.report(job.row.id, Report(verdict="Accepted"), token=job.row.token, runner=box.id)
    send(rival, contest)
    factories.claimed(box)
    Runner.objects.update(last_seen_at=database_now())
    first, second = send(student, contest), send(rival, contest)

    assert (alone["queuePlace"], alone["waitsFor"], "expectedSeconds" in alone) == (1, "runner", False)
    assert [receipt["queuePlace"] for receipt in (first, second)] == [1, 2]
    assert 100 <= first["expectedSeconds"] < 150
    assert 200 <= second["expectedSeconds"] < 300
    judged = student.get(f"{contest.url}/submissions/{alone['id']}").json()
    assert {"queuePlace", "expectedSeconds"} & set(judged) == set()


def test_teams_that_send_several_each_take_turns(contest, student, rival):
    for client in (student, student, student, rival, rival, rival):
        send(client, contest)

    assert judged_order() == ["student", "rival"] * 3
    equal()


def test_an_operator_changes_a_contests_priority_while_its_jobs_wait(contest, student):
    operator = factories.logged_in(factories.UserFactory(superuser=True))
    send(student, contest)
    other = factories.submission()
    activity = Participant.objects.get(name="student").activity_id

    assert OpenForm(operator, f"/admin/contests/activity/{activity}/prioritise/").send(priority="2")
    send(student, contest)

    assert factories.claimed(factories.box()).row.id == other.job
    assert [job.priority for job in Job.objects.exclude(id=other.job)] == [Priority.PRACTICE] * 2
    equal()
