"""A colleague opens every address of the operators' site, with the rows of her class and with those of another."""

import re
from types import SimpleNamespace
from urllib.parse import urlsplit

import pytest
from django.contrib import admin
from django.urls import resolve

from contests.models import Activity, Colleague, ContestOptions
from judging import queue, rejudging
from judging.models import Job, ProblemVersion, Verification
from judging.rejudging import Wanted
from judging.rules.states import Priority
from runners.models import Runner
from tests import factories
from tests.factories import UserFactory
from tests.support.pages.doors import unpacked
from tests.support.pages.reading import links
from tests.support.pages.routes import filled, routes_below, walk
from tests.support.scenes.colleagues import accepting, invite
from tests.support.scenes.houses import OWNED

OF_A_CLASS = {"activity", "round", "assignment", "participant", "clarification", "publication"}
OF_A_CLASS |= {"submission", "rejudging", "problemversion", "verification"}
"""The models that have pages for her. Those of any other are closed."""
BEYOND_THE_CLASS = {
    "add",
    "delete",
    "retag",
    "prioritise",
    "reserve",
    "give-back",
    "copy-contest",
    "import-package",
    "remove",
    "newer-python",
}
"""How those addresses of a class's rows end that may be refused."""
HER_OWN = {"", "health/", "password_change/", "password_change/done/", "search/", "jsi18n/", "login/"}
"""Addresses about no row that show her only what she may see."""


def addresses(house) -> dict[str, str]:
    """Return every route below /admin/, filled with the rows of one class."""
    rows = {label.lower(): getattr(house, name).pk for label, name in OWNED.items()}
    rows |= {"runners.runner": Runner.objects.get().pk, "auth.user": house.participant.user_id}
    named = {"slug": house.activity.slug, "letter": "A", "team": house.participant.id, "batch": house.rejudging.id}
    named |= {"number": 1, "lane": house.lane.id}
    found = {}
    for route in routes_below("admin/"):
        row = rows.get(".".join(route.split("/")[:2]), 1)
        given = named | {"object_id": row, "id": row, "file": house.source.id, "app_label": "runners", "comment": 1}
        found[route] = filled(f"/admin/{route}", given, otherwise=house.submission.id)
    del found["logout/"]
    return found


@pytest.fixture
def scene(houses, client):
    """Both classes have one organizer, so that only the class keeps them apart."""
    ours, theirs = houses
    Activity.objects.update(organization=ours.organization)
    Runner.objects.update(name="secret-runner")
    for house in houses:
        ContestOptions.objects.create(activity=house.activity, kind="class")
    return SimpleNamespace(ours=ours, theirs=theirs, colleague=accepting(invite(client, ours.activity)))


def is_of_a_class(route: str) -> bool:
    first, model, *_ = [*route.split("/"), ""]
    return first == "contest" or model in OF_A_CLASS


@pytest.mark.exhaustive
def test_she_opens_all_of_her_class_and_nothing_of_the_site(scene, client):
    wrong, linked = {}, set()
    own = addresses(scene.ours) | {"search/": "/admin/search/?s=theirs"}
    visits = walk(scene.colleague, own.values(), follow=True)
    for route, (address, answer, body) in zip(own, visits, strict=True):
        is_at_home = answer.request["PATH_INFO"] == "/admin/contest/ours-cup/"
        if secrets := re.findall(r"theirs[ -]\w+|secret-runner|\d runners?, \d connected", unpacked(body)):
            wrong[address] = secrets
        if route.startswith("contest/") and answer["Content-Type"].startswith("text/html") and not answer.streaming:
            linked |= {link for link in links(answer) if link.startswith("/admin/")}
        if not is_of_a_class(route):
            if answer.status_code == 200 and route not in HER_OWN and not is_at_home:
                wrong[address] = "open"
        elif answer.status_code != 200 and route.rstrip("/").rpartition("/")[2] not in BEYOND_THE_CLASS:
            expected = client.get(address, follow=True).status_code
            wrong |= {address: answer.status_code} if answer.status_code != expected else {}

    by_route = {resolve(urlsplit(link).path).view_name: link for link in linked}
    wrong |= {link: "linked, but closed" for link in by_route.values() if scene.colleague.get(link).status_code in {403, 404}}
    assert not wrong, "\n".join(map(str, wrong.items()))


def test_no_address_of_another_class_answers_her(scene):
    own, wrong = addresses(scene.ours), {}
    for route, address in addresses(scene.theirs).items():
        if address == own[route]:
            continue
        for answer in (scene.colleague.get(address), scene.colleague.post(address, {"reason": "Mine"}, HTTP_ACCEPT="text/html")):
            # Django leads from a row that it does not find to the first page, and from an old address to the row's page.
            is_led_away = answer.status_code == 302 and answer["Location"] in {"/admin/", f"{address}change/"}
            if answer.status_code not in {403, 404, 405} and not is_led_away:
                wrong[address] = answer.status_code

    assert not wrong, "\n".join(map(str, wrong.items()))


@pytest.mark.quick
def test_a_rejudging_of_both_classes_is_not_hers_and_the_apis_keep_her_limit(scene):
    ours, theirs, colleague = scene.ours, scene.theirs, scene.colleague
    for house in (ours, theirs):
        rejudging.cancel(house.rejudging.id, by="user:1")
    queue.sweep()
    both = rejudging.begin([ours.submission.id, theirs.submission.id], by="user:1", wanted=Wanted(reason="Both", aside=True))

    assert colleague.post(f"/admin/judging/rejudging/{both}/cancel/", {"reason": "Mine"}).status_code == 404
    assert "theirs" not in colleague.get(f"/admin/contest/ours-cup/rejudgings/{both}/").content.decode()
    for door in ("/contests/{}-cup/problems", "/api/v1/activities/{}-cup", "/api/v1/activities/{}-cup/submissions"):
        assert [colleague.get(door.format(word)).status_code for word in ("ours", "theirs")] == [200, 404], door
    assert colleague.post("/admin/contest/ours-cup/settings/api/", {"name": "tool", "role": "analyst"}).status_code == 403


def test_she_learns_only_the_findings_of_another_teacher_s_check_of_a_shared_problem(scene, client):
    check = scene.ours.verification
    other = UserFactory(username="mr-other", superuser=True)
    Verification.objects.filter(id=check.id).update(by=f"user:{other.pk}", reason="For the exam of 8b")
    admin.site.get_model_admin(ProblemVersion).log_change(SimpleNamespace(user=other), check.version, "For the exam of 8b")
    own, version = f"/admin/judging/verification/{check.id}/", f"/admin/judging/problemversion/{check.version_id}/"

    for address in ("/admin/judging/verification/", f"{own}change/", f"{version}change/", f"{version}history/"):
        assert "exam of 8b" in client.get(address).content.decode(), address
        answer = scene.colleague.get(address)
        assert (answer.status_code, re.findall("exam of 8b|mr-other", answer.content.decode())) == (200, []), address
    scene.colleague.post(f"{own}cancel/", {"reason": "Mine"})
    assert Verification.objects.get(id=check.id).state == check.state


def test_her_rejudging_never_goes_before_a_running_contest(scene):
    sent, colleague = scene.ours.submission, scene.colleague

    refused = colleague.post(f"/api/v1/submissions/{sent.id}/rejudge", {"reason": "Now", "urgent": True}, content_type="application/json")
    colleague.post(f"/admin/judging/submission/{sent.id}/rejudge/", {"reason": "Now", "mode": "urgent", "priority": 1})

    assert (refused.status_code, refused.json()["code"]) == (403, "forbidden")
    assert Job.objects.filter(submission=sent).latest("attempt").priority == Priority.REJUDGE


def test_she_does_not_learn_which_runner_judges_now(cup, client):
    cup.at("running")
    page = f"/admin/contest/cup/submissions/{cup.sent(cup.ravens).id}/"
    factories.claimed(factories.box())
    Runner.objects.update(name="secret-runner")
    colleague = UserFactory(is_staff=True)
    Colleague.objects.create(activity=cup.activity, user=colleague, name="Colleague")

    answer = factories.logged_in(colleague).get(page)

    assert b"secret-runner" in client.get(page).content
    assert (answer.status_code, b"secret-runner" in answer.content) == (200, False)
