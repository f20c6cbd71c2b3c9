"""A problem that wants answers offers a ZIP of them, and no programming language."""

import io

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from contests.importing.problems.adding import drop
from contests.models import ContestSubmission
from contests.problems import packages
from contests.visibility.access import Role
from judging.models import SubmissionFile
from tests.support.harness.levels import first_in_gate
from tests.support.pages.reading import attributes, texts, words
from tests.support.problems.dropping import archive, problem
from tests.support.problems.foreign_problems import cms

OUTPUT_ONLY = {"config.yml": "type: output-only@1\ngroups: [{group: 1, points: 100}]", "tests/1a.in": "1", "tests/1a.out": "1"}
SUBMIT_ANSWER = problem("Tiles") | {"problem.yaml": "problem_format_version: 2025-09\nname: Tiles\ntype: [pass-fail, submit-answer]"}
ANSWERS = archive({"1a.out": "1"})


def team_with(cup, files):
    """Add a problem B, and return a team's browser."""
    packages.add(cup.activity, io.BytesIO(archive(files)), name="tiles.zip")
    cup.at("running")
    return cup.browser(Role.TEAM)


def send(team, name, content, **more):
    return team.post("/contests/cup/submit", {"key": name, "problem": "B", "file": SimpleUploadedFile(name, content), **more})


@first_in_gate("files", [OUTPUT_ONLY, SUBMIT_ANSWER], ids=["output-only", "submit-answer"])
def test_the_form_offers_and_takes_a_zip_of_answers(cup, files):
    team = team_with(cup, files)

    assert texts(team.get("/contests/cup/problems/B"), '[name=language] option:not([value=""])') == ["ZIP of answers"]
    assert "zip" not in attributes(team.get("/contests/cup/problems/A"), "[name=language] option", "value")
    assert "Choose one ZIP file with your answers." in words(send(team, "b.py", b"print(1)", language="python3"))
    assert send(team, "answers.zip", ANSWERS, language="zip").status_code == 302
    assert ContestSubmission.objects.get().language == "zip"
    assert "ZIP of answers" in words(team.get("/contests/cup/submissions"))


@pytest.mark.parametrize(("files", "names"), [(OUTPUT_ONLY, []), (SUBMIT_ANSWER, ["1.out", "answer.txt"])], ids=["refused", "taken"])
def test_answers_without_an_archive_are_taken_only_where_they_can_be_judged(cup, files, names):
    team = team_with(cup, files)

    send(team, "1.out", b"1")
    team.post("/contests/cup/submit", {"key": "pasted", "problem": "B", "code": "2", "language": "python3"})

    assert sorted(SubmissionFile.objects.values_list("file_name", flat=True)) == names


def test_answers_under_other_names_are_refused_with_the_expected_ones(cup):
    [outcome] = drop(cup.activity, io.BytesIO(archive(cms("output_only: true"))), name="tiles.zip", is_agreed=True, after_start=True)
    assert outcome.task, outcome.reason
    cup.at("running")
    team = cup.browser(Role.TEAM)
    advice = "Call your answers: output_000.txt, output_001.txt, output_002.txt"
    misnamed = archive({"output0.txt": "3", "output1.txt": "50"})
    sent = {"file": SimpleUploadedFile("a.zip", misnamed)}

    called = team.post("/api/v1/activities/cup/problems/B/submissions", sent, headers={"Idempotency-Key": "7c1e9b52f0a84d36"})

    assert (called.status_code, called.json()["code"]) == (422, "submission.noAnswers")
    assert advice in words(team.get("/contests/cup/problems/B"))
    assert "Call your answers" not in words(team.get("/contests/cup/problems/A"))
    assert f"No file is named as an answer. {advice}" in words(send(team, "a.zip", misnamed))
    assert f"No file is named as an answer. {advice}" in words(send(team, "output0.txt", b"3"))
    assert not ContestSubmission.objects.exists()
    assert send(team, "some.zip", archive({"mine/output_001.txt": "50", "mine/notes.txt": "-"})).status_code == 302


@pytest.mark.parametrize(
    ("files", "names"),
    [
        (OUTPUT_ONLY, "1a.out"),
        (SUBMIT_ANSWER | {"data/secret/big/1.in": "5 5\n", "data/secret/big/1.ans": "10\n"}, "1.out, big/1.out"),
    ],
    ids=["output-only", "two tests of one name"],
)
def test_the_page_names_one_answer_for_each_test(cup, files, names):
    assert f"Call your answers: {names}" in words(team_with(cup, files).get("/contests/cup/problems/B"))
