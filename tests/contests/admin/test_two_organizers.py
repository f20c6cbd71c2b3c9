"""Two organizers share a problem, an account and a rejudging. One's operator opens every page, and posts every dialog."""

import re
from types import SimpleNamespace

import pytest
from django.apps import apps
from django.contrib import admin
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import connection, transaction
from django.test.utils import CaptureQueriesContext

from contests.models import Assignment, Participant
from contests.pools import routing
from judging import queue, rejudging
from judging.models import Job, Lane, Problem, Rejudging, Submission, Verification, present_version
from judging.rejudging import Wanted
from tests.factories import LaneFactory, ParticipantFactory, logged_in
from tests.support.pages.doors import unpacked
from tests.support.pages.reading import words
from tests.support.pages.routes import filled, routes_below, walk
from tests.support.scenes.houses import OWNED

MARKED = re.compile(r"theirs (?:cup|heat|sum|pupil|school|question|verdict|tests|end|results|secret)|192\.0\.2\.77")


@pytest.fixture
def scene(houses):
    ours, theirs = houses
    for house in houses:
        rejudging.cancel(house.rejudging.id, by="user:1")
    queue.sweep()
    borrowed = routing.assign(theirs.round, ours.problem, slug="B", position=2, config='{"word":"theirs secret"}')
    check = Verification.objects.create(version=ours.version, lane=LaneFactory(problem=ours.problem), by="user:1", reason="theirs secret")
    admin.site.get_model_admin(Problem).log_change(SimpleNamespace(user=theirs.participant.user), ours.problem, "theirs secret")
    ParticipantFactory(activity=ours.activity, user=theirs.participant.user, name="Listed")
    logged_in(theirs.participant.user).get("/contests/theirs-cup", REMOTE_ADDR="192.0.2.77")
    wanted = Wanted(reason="theirs secret", chosen="theirs secret", aside=True)
    both = rejudging.begin([ours.submission.id, theirs.submission.id], by="user:1", wanted=wanted)
    queue.sweep()
    ours.rejudging, ours.verification = Rejudging.objects.get(id=both), check
    ours.job = Job.objects.filter(submission=ours.submission).latest("attempt")
    return SimpleNamespace(ours=ours, theirs=theirs, borrowed=borrowed, operator=ours.account("administrator"))


def addresses(house) -> list[str]:
    """Return every route below /admin/, filled with the rows of one organizer."""
    rows = {label.lower(): getattr(house, name).pk for label, name in OWNED.items()}
    named = {"slug": house.activity.slug, "letter": "A", "team": house.participant.id, "batch": house.rejudging.id}
    named |= {"number": 1, "lane": house.lane.id, "file": house.source.id, "app_label": "contests", "comment": 1}
    found = []
    for route in routes_below("admin/").keys() - {"logout/"}:
        row = rows.get(".".join(route.split("/")[:2]), 1)
        found.append(filled(f"/admin/{route}", named | {"object_id": row, "id": row}, otherwise=house.submission.id))
    return sorted(found)


def rows_of(scene) -> list:
    """Return the other organizer's rows, and those of the problem and the rejudging that it depends on."""
    contest = scene.theirs.activity
    lanes = Assignment.objects.filter(round__activity=contest).values("lane")
    found = [apps.get_model(label).objects.filter(pk=getattr(scene.theirs, name).pk) for label, name in OWNED.items()]
    found += [model.objects.filter(lane__in=lanes) for model in (Assignment, Submission, Job)]
    found += [Lane.objects.filter(id__in=lanes), Participant.objects.filter(activity=contest)]
    found += [Problem.objects.filter(id=scene.borrowed.problem_id), scene.ours.problem.versions.all()]
    found += [Rejudging.objects.filter(id=scene.ours.rejudging.id), Verification.objects.filter(id=scene.ours.verification.id)]
    found += [type(scene.theirs.participant.user).objects.filter(id=scene.theirs.participant.user_id)]
    return [list(rows.order_by("pk").values_list()) for rows in found]


def is_write(statement: dict) -> bool:
    return bool(re.search(r"INSERT|UPDATE|DELETE|judge_write", statement["sql"]))


def form() -> dict:
    package = SimpleUploadedFile("other.zip", b"other tests")
    return {"reason": "Mine", "anyway": "on", "password": "secret", "title": "Mine", "mode": "ordinary", "package": package}


@pytest.mark.exhaustive
def test_no_page_and_no_dialog_reaches_the_other_organizer(scene):
    wrong, stored = {}, rows_of(scene)
    every = addresses(scene.ours)
    for address, _, body in walk(scene.operator, every, follow=True):
        if marked := MARKED.findall(unpacked(body)):
            wrong[f"GET {address}"] = marked

    saved = 0
    for address in every:
        connection.queries_log.clear()
        block = transaction.atomic()
        # Verbs may open their own transactions inside it, as inside the test's.
        block._from_testcase = True
        with block:
            with CaptureQueriesContext(connection) as statements:
                answer = scene.operator.post(address, form(), HTTP_ACCEPT="text/html")
            if marked := MARKED.findall(unpacked(answer.getvalue())):
                wrong[f"POST {address}"] = marked
            if any(map(is_write, statements)) and rows_of(scene) != stored:
                wrong[f"POST {address}"] = "changed"
            saved += answer.status_code == 302
            transaction.set_rollback(True)
        scene.operator.cookies.pop("messages", None)

    assert not wrong, "\n".join(map(str, wrong.items()))
    assert saved > 10


def test_her_new_version_of_a_shared_problem_is_for_her_contests_alone(scene):
    ours = scene.ours

    scene.operator.post(f"/admin/judging/problem/{ours.problem.id}/publish/", form())

    assert present_version(Assignment.objects.get(id=ours.assignment.id)).number == 2
    assert present_version(Assignment.objects.get(id=scene.borrowed.id)) == ours.version


def test_a_change_that_would_reach_none_of_her_contests_is_refused(scene):
    address = f"/admin/judging/problem/{scene.ours.problem.id}"
    scene.operator.post(f"{address}/publish/", form())
    copy = Assignment.objects.get(id=scene.ours.assignment.id).problem
    problems = list(Problem.objects.order_by("id").values())
    fields = {"max_deliveries": 3, "timeout_seconds": 60, "adapter": copy.adapter}

    for page in (
        scene.operator.get(f"{address}/publish/"),
        scene.operator.post(f"{address}/publish/", form(), follow=True),
        scene.operator.post(f"{address}/change/", form() | fields, follow=True),
    ):
        assert f"Make the change in the copy that your contests use: {copy.slug}." in words(page)

    assert list(Problem.objects.order_by("id").values()) == problems
    assert scene.ours.problem.versions.count() == 1


def test_her_edit_of_a_shared_problem_is_for_her_contests_alone(scene):
    fields = {"title": "Mine", "max_deliveries": 3, "timeout_seconds": 60, "adapter": scene.ours.problem.adapter, "anyway": "on"}

    scene.operator.post(f"/admin/judging/problem/{scene.ours.problem.id}/change/", fields)

    titles = [Assignment.objects.get(id=one.id).problem.title for one in (scene.ours.assignment, scene.borrowed)]
    assert titles == ["Mine", "ours sum"]


def test_of_a_rejudging_of_both_she_sees_no_reason_and_no_numbers(scene):
    page = words(scene.operator.get(f"/admin/contest/ours-cup/rejudgings/{scene.ours.rejudging.id}/"))

    assert "only an administrator can apply or discard it" in page
    assert not re.search("theirs|judged again|of 2", page)


def test_she_settles_an_administrator_s_rejudging_of_her_contest_alone(houses):
    ours, _ = houses
    Rejudging.objects.update(organization=None)

    ours.account("contest operator").post(f"/admin/judging/rejudging/{ours.rejudging.id}/cancel/", {"reason": "Mine", "anyway": "on"})

    assert Rejudging.objects.get(id=ours.rejudging.id).state in {"cancelling", "cancelled"}
