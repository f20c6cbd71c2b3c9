"""The dialog Erase keeps the question above an answer to all, and tells of files that a bucket has locked."""

import pytest
from django.contrib.admin.models import LogEntry
from django.contrib.messages import get_messages
from django.urls import reverse

from contests.features.clarifications import questions
from contests.models import Clarification, Participant
from contests.visibility.access import Role
from judging.files.blobs import blob_name
from judging.models import SubmissionFile
from tests.factories import UserFactory, logged_in
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import words
from tests.support.services.bucket import serving_bucket


@pytest.fixture
def chief(cup):
    cup.at("running")
    return logged_in(UserFactory(superuser=True, password="secret"))


def erasing(chief, team) -> OpenForm:
    return OpenForm(chief, reverse("admin:contests_participant_erase", args=[team.id]))


@pytest.mark.parametrize(
    ("asked", "typed", "read"),
    [
        ("Is n even?", None, "Is n even?"),
        ("Is n even, as my sister says?", "Is n even?", "Is n even?"),
        ("Is n even?", "", ""),
        ("We OTTERS wonder: is n even?", None, ""),
    ],
)
def test_the_jury_keeps_the_question_or_words_it_anew(cup, chief, asked, typed, read):
    shared, private = (questions.ask(cup.otters, text, about=None) for text in (asked, "Where is my chair?"))
    questions.answer(shared.id, "<i>Yes.</i>", by="user:1", to_all=True)
    questions.answer(private.id, "Behind you.", by="user:1", to_all=False)
    form = erasing(chief, cup.otters)
    assert asked in form.form.get_text()
    assert "<i>Yes.</i>" in form.form.get_text()

    form.save(password="secret", **({} if typed is None else {f"question_{shared.id}": typed}))

    assert list(Clarification.objects.values_list("team", "question")) == [(None, read)]
    assert f"{read} <i>Yes.</i>" in words(cup.browser(Role.TEAM).get("/contests/cup/clarifications"))


@pytest.fixture
def locking_bucket(settings, tmp_path, monkeypatch):
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    with serving_bucket(tmp_path / "bucket") as bucket:
        bucket.versions, bucket.lock_status = [], 400
        bucket.lock_headers = {"x-amz-object-lock-retain-until-date": "2099-03-01T12:30:00Z"}
        settings.STORAGES = settings.STORAGES | {"default": bucket.storage}
        yield bucket


def test_a_lock_stops_no_erasing_and_the_operator_learns_its_end(locking_bucket, cup, chief):
    cup.judged(cup.otters, "Accepted")
    name = blob_name(SubmissionFile.objects.get().file.sha256)
    form = erasing(chief, cup.otters)

    answer = chief.post(form.address, form.values | {"reason": "Asked for", "password": "secret"})

    assert not Participant.objects.filter(id=cup.otters.id).exists()
    assert not (locking_bucket.folder / name).exists()
    assert f"{name} is locked until 2099-03-01 12:30 UTC." in " ".join(map(str, get_messages(answer.wsgi_request)))
    assert not LogEntry.objects.filter(change_message__contains=name).exists()
