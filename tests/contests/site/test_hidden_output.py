"""A problem can hide what its programs print, because a program can print the files that the problem includes."""

import io
import json

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from config.shared.database import database_now
from contests.admin.overview.secrets import included_file_notices
from contests.importing import copying
from contests.importing.problems import drop
from contests.models import Assignment, ContestOptions
from contests.pools.routing import assign
from contests.problems import hidden_output, packages
from contests.submissions.short_messages import shortened
from contests.visibility.access import Feedback
from judging.models import present_version
from tests import factories
from tests.support.harness.holds import leave_out_trials
from tests.support.pages.reading import texts, words
from tests.support.problems import dropping
from tests.support.scenes.runs import ADD, SUM

SECRET = "the_graders_secret"
WITH_GRADER = SUM | {"include/python3/grader.py": f"{SECRET} = 1\n", "include/c/grader.c": f"int {SECRET};\n"}
HIDDEN = "This problem hides what your program prints."
LOG = f"main.c:2:1: warning: {SECRET}\nmain.c:7:5: error: '{SECRET}' redeclared\n"


@pytest.fixture
def graded(lesson):
    return lesson.add(WITH_GRADER)


@pytest.fixture
def jury():
    return factories.logged_in(factories.UserFactory(superuser=True))


def stream(text):
    return {"text": text, "size": len(text)}


def submitted(lesson, *, compilation):
    """Submit to B, report a failed sample that is full of the secret, and return the submission's address."""
    form = {"problem": "B", "language": "python3", "code": f"{ADD}# {compilation}", "key": compilation}
    assert lesson.browser.post("/contests/school/submit", form).status_code == 302
    leave_out_trials()
    job = lesson.runner.claim()
    printed = {"input": stream("1 2\n"), "expected": stream("3\n"), "output": stream(SECRET), "error": stream(SECRET)}
    attached = {
        "details": {"tests": [{"no": 1, "group": "sample", "status": "Runtime error", "timeMs": 1, "reason": SECRET}]},
        "jury": {"tests": [{"no": 1, **printed}]},
    }
    for role, document in attached.items():
        file = lesson.runner.upload(json.dumps(document).encode()).json()["id"]
        lesson.runner.about(job, "files", fileId=file, name=role)
    props = {"compilation": {"status": compilation, "log": LOG}}
    assert lesson.runner.about(job, "report", verdict="Runtime error", props=props).status_code == 200
    return f"/contests/school/submissions/{lesson.contest.submissions.order_by('number').last().id}"


def test_the_mark_hides_output_and_messages_of_earlier_submissions_at_every_level(lesson, graded, jury):
    failed, warned = (submitted(lesson, compilation=status) for status in ("failed", "ok"))
    assert words(lesson.browser.get(failed)).count(SECRET) == 5

    assert jury.post(f"/admin/contests/assignment/{graded.id}/hide-output/").status_code == 302

    assert HIDDEN in words(lesson.browser.get(failed))
    assert "The first error is in line 7." in words(lesson.browser.get(failed))
    assert "line 7" not in words(lesson.browser.get(warned))
    for level in Feedback:
        ContestOptions.objects.update(feedback=level)
        for address in (failed, warned, "/api/v1/activities/school/submissions"):
            answer = lesson.browser.get(address)
            assert answer.status_code == 200
            assert SECRET not in answer.content.decode(), (level, address)


@pytest.mark.parametrize("own", [None, "1 2\n"])
@pytest.mark.parametrize("compilation", ["ok", "failed"])
def test_the_mark_hides_them_in_a_run(lesson, graded, own, compilation):
    address = lesson.start(own=own, problem="B", page="B")
    test = {"sample": None if own else 1, "status": "Runtime error", "reason": SECRET, "output": stream(SECRET), "error": stream(SECRET)}
    lesson.report(lesson.runner.claim(), {"compilation": {"status": compilation, "log": LOG}, "tests": [test]})
    assert SECRET in words(lesson.read(address))

    hidden_output.mark(graded)

    for page in (lesson.read(address), lesson.browser.get(address)):
        assert SECRET not in page.content.decode()
        assert (HIDDEN if compilation == "ok" else "The first error is in line 7.") in words(page)


def test_only_a_line_of_the_teams_own_file_is_named(graded):
    named = {
        f"/box/main.cpp:12:3: error: {SECRET}": "line 12.",
        f'  File "main.py", line 3\n    {SECRET}\nSyntaxError: invalid syntax': "line 3.",
        f"main.pas(4,7) Error: {SECRET}": "line 4.",
        f"{SECRET}.c:1:1: error: a name from #line": "line 1.",
        f"In file included from main.c:2:\ngrader.c:5:1: error: {SECRET}": "This problem hides the compiler's messages.",
        f"undefined reference to {SECRET}": "This problem hides the compiler's messages.",
    }

    for log, part in named.items():
        sentence = shortened(log, present_version(graded))
        assert part in sentence
        assert SECRET not in sentence


def test_the_jurys_page_says_that_teams_can_read_included_files(lesson, graded, jury):
    def said(letter):
        return " ".join(texts(jury.get(f"/admin/contest/school/problems/{letter}/"), "[data-included]"))

    assert said("A") == ""
    assert said("B").startswith("Teams can read the included files: grader.c, grader.py.")
    hidden_output.mark(graded)
    assert said("B").startswith("The output of programs is hidden.")
    jury.post(f"/admin/contests/assignment/{graded.id}/show-output/", {"reason": "It has no secret"})
    assert said("B").startswith("Teams can read")


def test_the_mark_goes_along_with_the_problem(lesson, graded, jury):
    hidden_output.mark(graded)
    copy, from_library, dropped = (factories.RoundFactory() for _ in range(3))
    exported = jury.get("/admin/contest/school/package.zip").getvalue()

    copying.copy_problems(copy.activity_id, source=lesson.contest)
    assign(from_library, graded.problem, slug="B")
    list(drop(dropped.activity, io.BytesIO(exported), name="school.zip"))
    changed = SimpleUploadedFile("b.zip", dropping.archive(WITH_GRADER | {"data/secret/2.in": "1 1\n", "data/secret/2.ans": "2\n"}))
    assert jury.post(f"/admin/contests/assignment/{graded.id}/replace/", {"package": changed, "reason": "A test"}).status_code == 302

    for part in (copy, from_library, dropped, graded.round):
        marked = Assignment.objects.filter(round=part, hidden_output__isnull=False)
        assert [problem.slug for problem in marked] == ["B"]


@pytest.mark.parametrize(("download", "is_hidden"), [("a sample grader", True), (f"{SECRET} = 1\n", False)])
def test_a_new_problem_hides_output_unless_teams_can_download_its_grader(db, download, is_hidden):
    files = SUM | {"include/python3/grader.py": f"{SECRET} = 1\n", "attachments/grader.py": download}

    problem = packages.add(factories.RoundFactory().activity, io.BytesIO(dropping.archive(files)), name="graded.zip")

    assert hidden_output.is_marked(problem.id) is is_hidden


def test_show_output_holds_only_for_the_files_of_that_moment(db):
    def package(grader, **more):
        return io.BytesIO(dropping.archive(SUM | {"include/python3/grader.py": grader} | more))

    def replace(content):
        packages.replace(problem, packages.read(content, name="graded.zip"), packages.keep(content, name="graded.zip"))

    problem = packages.add(factories.RoundFactory().activity, package("plain = 1\n"), name="graded.zip")
    hidden_output.unmark(problem)

    replace(package("plain = 1\n", README="New"))
    assert not hidden_output.is_marked(problem.id)
    replace(package(f"{SECRET} = 1\n"))
    assert hidden_output.is_marked(problem.id)


def test_the_overview_asks_about_a_stored_problem_until_the_jury_has_chosen(lesson, graded, jury):
    def asked():
        return [matter.title for matter in included_file_notices(lesson.contest, database_now())]

    assert asked() == ["A program can print grader.c of problem B."]

    jury.post(f"/admin/contests/assignment/{graded.id}/show-output/", {"reason": "It has no secret"})
    hidden_output.guard(graded)

    assert (asked(), hidden_output.is_marked(graded.id)) == ([], False)
