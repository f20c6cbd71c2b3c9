"""An own type's statement, downloads, names of files and messages."""

import io
import json
import zipfile
from decimal import Decimal

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import call_command
from django.urls import reverse

from contests.models import Activity, Assignment, ContestOptions
from contests.problems import hidden_output, removal
from contests.schedule import prepare
from contests.visibility.access import Feedback
from judging.models import Problem, Submission, SubmissionFile
from runners.agent.rules.named_tests import MEMBER, PROPS_BYTES, with_named_tests
from tests.support.pages.reading import attributes, texts, words
from tests.support.pages.site import pdf
from tests.support.problems.dropping import archive, problem
from tests.support.problems.own_types import API, GOLF, Course

PAGE = "/contests/course/problems/A"
HANDOUT = {"statement/problem.md": "Match *all* words.", "attachments/train.csv": "1,2"}


@pytest.fixture
def course(transactional_db):
    course = Course(scoring="best")
    course.add(par=3.5)
    return course


def upload(course, files):
    return course.act("upload_pdf", pdf=SimpleUploadedFile("golf.zip", archive(files)))


def configure(course, config, letter="A"):
    return course.script.patch(f"{API}/problems/{letter}", {"config": config}, content_type="application/json")


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    "files",
    [HANDOUT, {f"golf/{name}": text for name, text in HANDOUT.items()}, {"attachments/train.csv": "1,2"}],
)
def test_teams_download_what_the_statements_zip_has(course, files):
    upload(course, files)

    page = course.team.get(PAGE)
    [address] = attributes(page, ".downloads a", "href")
    assert course.team.get(address).getvalue() == b"1,2"
    assert ("Match all words" in words(page)) == (len(files) == 2)


@pytest.mark.exhaustive
@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_one_markdown_file_is_a_statement(course, encoding):
    course.act("upload_pdf", pdf=SimpleUploadedFile("README.MD", "Zähle *alle*.\r\n".encode(encoding)))
    assert "Zähle alle" in words(course.team.get(PAGE))


def test_a_markdown_file_that_is_not_unicode_is_refused_by_its_name(course):
    answer = course.act("upload_pdf", pdf=SimpleUploadedFile("README.MD", "Zähle *alle*.".encode("cp1252")))

    assert "README.MD" in words(answer)
    assert "UTF-8" in words(answer)
    assert "alle" not in words(course.team.get(PAGE)).split()


@pytest.mark.exhaustive
def test_a_file_that_nobody_would_get_is_named(course):
    assert "Nobody would get test.csv" in words(upload(course, HANDOUT | {"test.csv": "secret"}))
    assert "not a zip" in words(course.act("upload_pdf", pdf=SimpleUploadedFile("a.zip", b"no"))).lower()
    assert not Assignment.objects.get().statement_pdfs.exists()


def test_an_import_brings_type_configuration_points_and_downloads(course):
    upload(course, HANDOUT)
    Assignment.objects.update(points=12)
    course.drop(package=SimpleUploadedFile("sum.zip", archive(problem("Sum"))))
    course.drop(archive(problem("Inner")), problemType=GOLF, title="Polo")

    imported, preview = course.export_and_import()

    found = Assignment.objects.filter(round__activity=imported).order_by("position")
    assert [(one.slug, one.lane.problem_type) for one in found] == [("A", GOLF), ("B", "icpc@1"), ("C", GOLF)]
    assert (found[0].lane.config, found[0].points) == ('{"par":3.5}', 12)
    assert "train.csv" in words(course.jury.get(f"/contests/{imported.slug}/problems/A"))
    assert "Not in the ZIP" not in preview


def test_an_import_keeps_hidden_messages_and_zero_points(course):
    course.drop(package=SimpleUploadedFile("sum.zip", archive(problem("Sum"))))
    Problem.objects.update(shows_messages=False)
    Assignment.objects.filter(slug="A").update(points=0)
    course.drop(problemType=GOLF, title="Polo")

    imported, _ = course.export_and_import()

    found = Assignment.objects.filter(round__activity=imported).order_by("position")
    assert [one.problem.shows_messages for one in found] == [False, False, True]
    assert [one.points for one in found] == [0, 100, 100]


def test_a_drop_keeps_hidden_messages(course):
    listing = json.dumps([{"id": "sum", "label": "B", "assize_hides_messages": True}])
    files = {"problems.json": listing, "problems/sum/sum.zip": archive(problem("Sum"))}
    course.drop(package=SimpleUploadedFile("all.zip", archive(files)))
    assert not Problem.objects.get(title="Sum").shows_messages


@pytest.mark.exhaustive
def test_a_pdf_takes_downloads_beside_it_but_hides_no_new_statement(course):
    course.act("upload_pdf", pdf=SimpleUploadedFile("golf.pdf", pdf("Golf")))
    assert "would hide this statement" in words(upload(course, HANDOUT))
    upload(course, {"attachments/train.csv": "1,2"})
    assert "train.csv" in words(course.team.get(PAGE))


@pytest.mark.exhaustive
def test_an_export_of_0_7_0_brings_its_other_problems(course):
    course.drop(package=SimpleUploadedFile("sum.zip", archive(problem("Sum"))))

    def without_types(content):
        with zipfile.ZipFile(io.BytesIO(content)) as exported:
            return archive({name: exported.read(name).replace(b'"assize_p', b'"p') for name in exported.namelist()})

    imported, preview = course.export_and_import(without_types)

    assert "Problem A, Golf is left out" in preview
    assert Assignment.objects.get(round__activity=imported).slug == "B"


@pytest.mark.exhaustive
@pytest.mark.parametrize("whole", [False, True])
def test_what_only_the_jury_has_tried_can_be_removed(course, whole):
    course.act("try_solution", solution=[SimpleUploadedFile(name, b"1") for name in ("a.py", "b.txt")])
    assert [file["fileName"] for file in course.judge()["files"]] == ["a.py", "b.txt"]

    if not whole:
        removal.remove(Assignment.objects.get())
        call_command("audit")
    prepare.remove(course.contest.id)

    assert not Activity.objects.exists()
    call_command("audit")


@pytest.mark.exhaustive
def test_an_edited_file_keeps_its_name(course):
    course.send(name="calculator.py")
    page = course.team.get(f"{PAGE}?edit={Submission.objects.get().id}")

    course.send("b+", file_name=attributes(page, "[name=file_name]", "value")[0])

    assert [file.file_name for file in SubmissionFile.objects.all()] == ["calculator.py"] * 2


@pytest.mark.exhaustive
def test_pasted_text_gets_the_first_name_and_a_missing_file_is_asked_about(course):
    assert configure(course, {"submittedFileNames": ["../a"]}).status_code == 400
    configure(course, {"submittedFileNames": ["sets.py", "data.py"]})

    asked = course.send()
    assert "Missing: data.py." in words(asked)
    course.send(asked=attributes(asked, "[name=asked]", "value")[0])

    assert SubmissionFile.objects.get().file_name == "sets.py"


@pytest.mark.exhaustive
@pytest.mark.parametrize("content", [archive({"a": "1"}), b"1,2\r\n", "é".encode("cp1252")], ids=["zip", "lines", "encoding"])
def test_a_question_does_not_change_a_files_bytes(course, content):
    course.drop(problemType=GOLF, title="Polo")
    asked = course.send("", key="1", file=SimpleUploadedFile("b.zip", content))
    assert "named for B" in words(asked)
    assert texts(asked, "textarea[name=code]") == [""]


@pytest.mark.exhaustive
def test_limits_that_the_runner_would_refuse_are_refused(course):
    course.drop(package=SimpleUploadedFile("sum.zip", archive(problem("Sum"))))
    huge = {"memoryBytes": 10**400}
    for config in ({"limits": huge}, {"overrideLimits": {"java": huge}}):
        assert list(configure(course, config, "B").json()["errors"]) == ["config"]
    configure(course, {"limits": huge})
    assert course.team.get(PAGE).status_code == 200


@pytest.mark.exhaustive
@pytest.mark.parametrize("nothing", ["", None])
def test_an_empty_text_removes_the_time_factors(course, nothing):
    for factors in ("Python x 3", nothing):
        answer = course.script.patch(API, {"timeFactors": factors}, content_type="application/json")
        confirmed = {"timeFactors": factors, "confirm": answer.json()["confirm"]}
        answer = course.script.patch(API, confirmed, content_type="application/json")
        assert (answer.status_code, "timeFactors" in answer.json()) == (200, bool(factors))


def judged_page(course, level, **report):
    ContestOptions.objects.update_or_create(activity=course.contest, defaults={"feedback": level})
    course.send()
    return reverse("submission_page", args=["course", course.judge(**report)["submissionId"]])


@pytest.mark.parametrize("verdict", ["Wrong answer", "Accepted", "Compilation error"])
def test_an_exam_shows_the_compilers_message_only_with_its_error(course, verdict):
    page = judged_page(course, Feedback.EXAM, verdict=verdict, props={"compilation": {"log": "expected 42"}})
    assert ("expected 42" in words(course.team.get(page))) == (verdict == "Compilation error")


def test_a_stored_problem_and_one_that_hides_output_show_no_message(course):
    tests = [{"name": "<b>adds", "verdict": "wrong answer\n", "message": "expected 42", "score": 1, "max_score": 2}]
    props = with_named_tests({}, tests, "expected 43")
    page = judged_page(course, Feedback.FAILED_TEST, verdict="Wrong answer", props=props)
    assert texts(course.team.get(page), "tbody tr") == ["1 · <b>adds Wrong answer 1 / 2", "expected 42"]
    assert "Test 1 (<b>adds)" in words(course.jury.get(reverse("jury_problem", args=["course", "A"])))

    Problem.objects.update(shows_messages=False)
    assert not [text for text in ("expected", "adds", "Test 1") if text in words(course.team.get(page))]
    Problem.objects.update(shows_messages=True)
    hidden_output.mark(Assignment.objects.get())
    assert "expected" not in words(course.team.get(page))


@pytest.mark.parametrize("tests", [7, "all", [1], [{}], [{"verdict": 1}], [{"verdict": "A", "score": 10**400}]])
def test_malformed_tests_leave_the_message_and_tell_the_jury(tests):
    details = with_named_tests({}, tests, "said")[MEMBER]
    assert (details["teamMessage"], "tests" in details, bool(details["fault"])) == ("said", False, True)


def test_long_messages_are_cut_until_they_fit():
    props = with_named_tests({}, [{"verdict": "Wrong answer", "message": "x" * 9000}] * 1000, "")
    assert len(json.dumps(props)) < PROPS_BYTES
    assert [len(row["teamMessage"]) for row in props[MEMBER]["tests"][:2]] == [4000, 80]


def test_a_sample_is_marked_by_whatever_equals_true():
    tests = [{"verdict": "Accepted", "sample": mark} for mark in (True, 1, False, "false")]
    rows = with_named_tests({}, tests, None)[MEMBER]["tests"]
    assert [row.get("group") for row in rows] == ["sample", "sample", None, None]


def test_a_test_takes_the_values_that_a_function_has_at_hand():
    test = {"name": 1, "verdict": "skipped", "message": ValueError("no"), "score": Decimal("0.5")}
    [row] = with_named_tests({}, [test], None)[MEMBER]["tests"]
    assert row == {"no": 1, "status": "Skipped", "shownName": "1", "teamMessage": "no", "score": 0.5}
