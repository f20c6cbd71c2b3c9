"""What a team reads when the database has no time for it."""

import pytest
from django.db import OperationalError

from config.shared.errors import NotStored
from contests.features.clarifications import site as clarifications
from contests.site import contest
from contests.visibility.access import Role
from judging.errors import StorageBusy, StorageUnavailable
from tests.support.pages.reading import texts, words
from tests.support.scenes.runs import FETCH

pytestmark = pytest.mark.quick

BUSY = "The site is busy. Try again in a moment."
FAILED = "The site cannot use its storage. Try again in a moment."
NOT_STORED = "The site could not store this. Send it again in a few minutes."
PROGRAM = {"code": "print(17)", "problem": "A", "language": "python3", "key": "k"}


def raising(error):
    def fail(*_, **__):
        raise error

    return fail


@pytest.mark.gate
@pytest.mark.parametrize(("refusal", "sentence"), [(StorageBusy, BUSY), (StorageUnavailable, FAILED), (NotStored, NOT_STORED)])
def test_a_submission_is_refused_so_that_it_can_be_sent_again(cup, monkeypatch, refusal, sentence):
    cup.at("running")
    team = cup.browser(Role.TEAM)
    monkeypatch.setattr(contest, "submit_form", raising(refusal))

    by_script, plain = (team.post("/contests/cup/submit", PROGRAM, headers=headers) for headers in (FETCH, {}))

    assert (by_script.status_code, by_script["Retry-After"]) == (503, "5")
    assert ("X-Busy" in by_script) == (refusal is StorageBusy)
    assert ("X-Not-Stored" in by_script) == (refusal is NotStored)
    assert sentence in texts(plain, ".error")
    assert texts(plain, "#id_code") == ["print(17)"]


def test_a_run_is_refused_in_the_same_words(lesson, monkeypatch):
    monkeypatch.setattr("contests.features.runs.site.form.RunForm.start", raising(StorageBusy))

    answer = lesson.post()

    assert (answer.status_code, answer["Retry-After"], texts(answer, ".error")) == (503, "1", [BUSY])


def test_a_page_without_the_database_gives_back_what_was_typed(cup, monkeypatch):
    monkeypatch.setattr(clarifications, "viewer_of", raising(OperationalError("the server closed the connection")))

    answer = cup.browser(Role.TEAM).post("/contests/cup/clarifications", {"question": "Is <b> sorted?"})

    assert (answer.status_code, answer["Retry-After"]) == (503, "5")
    assert "That did not work The database does not answer" in words(answer)
    assert texts(answer, "textarea") == ["Is <b> sorted?"]
    assert "Refresh" not in answer


def test_a_page_without_the_database_loads_itself_again(cup, monkeypatch):
    monkeypatch.setattr(contest, "viewer_of", raising(OperationalError("the database took too long")))

    answer = cup.browser(Role.TEAM).get("/contests/cup")

    assert answer.status_code == 503
    assert 10 <= int(answer["Refresh"]) <= 30
