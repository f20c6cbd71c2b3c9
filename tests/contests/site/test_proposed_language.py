"""A problem's page begins with a language."""

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from contests.models import ContestOptions, ContestSubmission
from contests.visibility.access import Role
from tests.support.pages.reading import attributes


def proposed(client):
    return attributes(client.get("/contests/cup/problems/A"), "#id_language [selected]", "value")[0]


@pytest.fixture
def pupil(cup):
    cup.at("running")
    ContestOptions.objects.create(activity=cup.activity, kind="class")
    return cup.browser(Role.TEAM)


def test_it_is_that_of_the_solution_and_then_that_of_the_last_try(cup, pupil):
    cup.new_version({"submissions/accepted/a.c": b"int main() {}"})
    assert proposed(pupil) == "c"

    cup.sent(cup.ravens)
    assert proposed(pupil) == "python3"


@pytest.mark.quick
def test_a_contest_guesses_none(cup):
    cup.at("running")

    assert proposed(cup.browser(Role.TEAM)) == ""


@pytest.mark.parametrize(("proposal", "judged_as"), [("python3", "java"), ("", "python3")])
def test_a_files_ending_beats_a_language_that_nobody_chose(pupil, proposal, judged_as):
    file = SimpleUploadedFile("Main.java", b"class Main {}")

    pupil.post("/contests/cup/submit", {"key": "k", "problem": "A", "file": file, "language": "python3", "proposed": proposal})

    assert ContestSubmission.objects.get().language == judged_as
