"""Nothing that the jury typed is lost, or saved twice. tests/system/jury sends every dialog twice."""

from concurrent.futures import ThreadPoolExecutor
from functools import partial
from hashlib import sha256

import pytest
from django.contrib.auth.models import User
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import OperationalError, transaction
from django.urls import reverse

from config.shared.atomic import after_commit
from contests.api.activities import ActivityViewSet
from contests.features.clarifications import questions
from contests.importing.api import teams as teams_api
from contests.models import Activity, Clarification, Participant
from contests.visibility.access import Role
from judging.admin import sent_once
from judging.models import Submission
from tests.factories import ProblemFactory, UserFactory, logged_in
from tests.support.apis.tokens import post, program_of
from tests.support.jobs.locks import in_own_session
from tests.support.pages.open_forms import OpenForm, form_with, posted, values_in
from tests.support.pages.reading import elements, words
from tests.support.pages.twice import send_again
from tests.support.scenes.contests import multipart

ANNOUNCE = "/admin/contests/clarification/announce/"


@pytest.fixture
def jury(cup):
    cup.at("running")
    return cup.browser(Role.JURY)


def dialog(row, name):
    return reverse(f"admin:{row._meta.app_label}_{row._meta.model_name}_{name}", args=[row.pk])


def fail(*_, **__):
    raise OperationalError("the database is away")


def test_an_answer_to_all_outlives_the_team_that_asked(cup, jury):
    for text, to_all in (("Is n even?", True), ("Where is my chair?", False)):
        questions.answer(questions.ask(cup.otters, text, about=None).id, "Yes.", by="user:1", to_all=to_all)

    OpenForm(jury, dialog(cup.otters, "remove")).save()

    assert [(one.question, one.answer) for one in Clarification.objects.all()] == [("Is n even?", "Yes.")]
    assert "Is n even? Yes." in words(cup.browser(Role.TEAM).get(reverse("clarifications", args=["cup"])))
    assert "Is n even?" in words(jury.get(reverse("jury_clarifications", args=["cup"])))


def test_a_ready_answer_and_added_words_both_arrive(cup, jury):
    asked = questions.ask(cup.otters, "Is n even?", about=None)

    OpenForm(jury, dialog(asked, "answer")).save(ready="Yes.", text="It is at least 2.")

    assert Clarification.objects.get().answer == "Yes.\nIt is at least 2."


def test_a_dialog_is_saved_again_with_another_file_of_the_same_name_and_size(cup):
    chief, problem = logged_in(UserFactory(superuser=True)), ProblemFactory(problem_type="own@1")
    form = OpenForm(chief, dialog(problem, "publish"))

    for content in (b"answer 1", b"answer 1", b"answer 2"):
        chief.post(form.address, form.values | {"package": SimpleUploadedFile("tests.zip", content), "reason": "Tests"})

    assert [one.package.sha256 for one in problem.versions.order_by("number")] == [
        sha256(content).hexdigest() for content in (b"answer 1", b"answer 2")
    ]


def test_an_announcement_is_made_once_unless_its_text_or_its_dialog_is_another(cup, jury):
    form, typed = OpenForm(jury, ANNOUNCE), {"contest": cup.activity.id, "text": "Lunch."}
    assert form.send(**typed)

    send_again(jury, ANNOUNCE, form.values | typed)
    assert Clarification.objects.count() == 1

    assert form.send(**typed | {"text": "Tea."})
    assert OpenForm(jury, ANNOUNCE).send(**typed)
    assert Clarification.objects.count() == 3


def test_a_new_contest_that_arrives_twice_at_once_is_made_once(jury):
    form = OpenForm(jury, reverse("admin:contests_activity_add"))
    values = posted(form.values | {"title": "Spring"})
    browsers = [logged_in(User.objects.get(username="chief")) for _ in range(2)]

    with ThreadPoolExecutor(2) as pool:
        answers = list(pool.map(lambda browser: in_own_session(browser.post, form.address, values), browsers))

    assert sorted(answer.status_code for answer in answers) == [302, 422]
    assert Activity.objects.filter(title="Spring").count() == 1


@pytest.mark.parametrize("is_released", [True, False])
def test_a_form_that_failed_can_be_sent_again(cup, jury, monkeypatch, is_released):
    form, typed = OpenForm(jury, ANNOUNCE), {"contest": cup.activity.id, "text": "Lunch."}
    monkeypatch.setattr(sent_once, "TWIN_WAIT_SECONDS", 0)
    with monkeypatch.context() as broken:
        broken.setattr(questions, "teams_yet_to_start", fail)
        if not is_released:
            broken.setattr(sent_once.Receipt, "release", lambda _: None)
        assert jury.post(ANNOUNCE, form.values | typed).status_code == 503

    if not is_released:
        assert not form.send(**typed)
        assert "may have been saved" in form.errors
        assert form.values["text"] == "Lunch."
    assert form.send(**typed)
    assert Clarification.objects.count() == 1


def test_a_repeated_list_offers_new_passwords_for_its_own_teams(cup, jury):
    address = dialog(cup.activity, "take_in")
    values = OpenForm(jury, address).values | {"table": "Team,Login\nVoles,voles\nMoles,moles", "reason": "Late"}
    values = values_in(form_with(jury.post(address, values).content.decode(), "form_token"))
    assert "voles" in words(jury.post(address, values))
    before = dict(User.objects.values_list("username", "password"))

    [offer] = elements(send_again(jury, address, values), "#dialog [hx-get]")
    form = OpenForm(jury, offer["hx-get"])
    sheet = jury.post(form.address, form.values | {"reason": "Lost"})

    assert len(elements(sheet, ".az-slips section")) == 2
    assert {user.username for user in User.objects.all() if user.password != before[user.username]} == {"voles", "moles"}


@pytest.mark.parametrize("name", ["new_code", "new_password", "print_passwords"])
def test_a_colleague_s_slip_is_not_replaced_unasked(cup, jury, settings, name):
    settings.OPENID = {"name": "School"}
    address = dialog(cup.activity if name == "print_passwords" else cup.otters, name)
    if name == "new_code":
        jury.post(address, {"reason": "Listed"})
    first, second = (OpenForm(jury, address) for _ in range(2))
    assert elements(jury.post(address, first.values | {"reason": "Lost"}), ".az-slips")

    assert not second.send()
    assert "new" in second.errors

    [offer] = elements(send_again(jury, address, first.values), "#dialog [hx-get]")
    assert offer["hx-get"] == address
    assert elements(jury.post(address, second.values), ".az-slips")


def test_two_operators_who_add_the_same_part_get_one(cup, jury):
    first, second = (OpenForm(jury, dialog(cup.activity, "add_part")) for _ in range(2))
    first.save(title="Day 3")

    assert not second.send(title="Day 3")

    assert "Somebody has just added one of this name." in second.errors
    assert cup.activity.rounds.filter(title="Day 3").count() == 1


def test_teams_are_not_added_unless_their_passwords_are_told(cup, jury, monkeypatch):
    script = program_of(User.objects.get(username="chief"))
    add = partial(post, script, "activities/cup/teams", teams=[{"login": "voles"}])
    with monkeypatch.context() as broken:
        broken.setattr(teams_api.TeamViewSet, "note", fail)
        assert add().status_code == 503
    assert not Participant.objects.filter(user__username="voles").exists()

    assert add().json()["teams"][0]["password"]


def test_a_change_whose_result_cannot_be_read_is_no_503(cup, jury, monkeypatch):
    script = program_of(User.objects.get(username="chief"))
    monkeypatch.setattr(ActivityViewSet, "retrieve", fail)

    answer = script.patch("/api/v1/activities/cup", {"title": "Spring"}, content_type="application/json")

    assert answer.status_code == 204
    assert Activity.objects.get().title == "Spring"


def test_a_submission_whose_document_cannot_be_read_is_no_503(cup, monkeypatch):
    cup.at("running")
    monkeypatch.setattr("contests.api.submissions._for_team", fail)

    answer = program_of(cup.otters.user).post("/api/v1/activities/cup/problems/A/submissions", **multipart(("file", "print(1)", "a.py")))

    assert answer.status_code == 204
    assert answer["Location"].endswith(str(Submission.objects.get().id))


def test_a_dialog_whose_history_cannot_be_written_afterwards_still_shows_its_passwords(cup, jury, monkeypatch):
    monkeypatch.setattr("django.contrib.admin.ModelAdmin.log_change", fail)

    assert elements(jury.post(dialog(cup.activity, "print_passwords"), {"reason": "Lost"}), ".az-slips")


def test_a_step_after_the_commit_does_not_fail_what_is_saved(transactional_db, caplog):
    with transaction.atomic():
        after_commit(partial(fail))

    assert "the database is away" in caplog.text
