"""A problem that wants answers offers a ZIP of them, and no programming language."""

import io

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from contests.access import Role
from contests.models import ContestSubmission
from contests.problems import packages
from judging.models import SubmissionFile
from tests.support.dropping import archive, problem
from tests.support.levels import first_in_gate
from tests.support.reading import attributes, texts, words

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
