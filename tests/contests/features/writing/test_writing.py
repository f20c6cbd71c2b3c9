"""A teacher writes and edits problems in the form. What it saves is an ordinary package."""

import io
import os
import re
from datetime import timedelta

import pytest
import yaml
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse
from django.utils import timezone
from PIL import Image

from contests.models import Assignment
from contests.models.writing import ProblemDraft
from contests.pools import routing
from contests.problems import contest_settings
from contests.problems.starter_code import starter_code
from contests.problems.statements import statement_of
from contests.schedule.kinds import KINDS
from judging import queue
from judging.models import ProblemVersion, present_version
from tests import factories
from tests.support.harness import needs
from tests.support.harness.tasks import run_tasks
from tests.support.jobs.ledger import equal
from tests.support.jobs.queue import report
from tests.support.pages.dialogs import filled
from tests.support.pages.reading import attributes, elements, links, told, words
from tests.support.problems import converted_problems
from tests.support.problems.dropping import archive, drop, drop_from_page, problem, under
from tests.support.problems.writing import Form, fields_of, unzipped
from tests.support.problems.written_problems import compute, files, our_runner, package_in, version
from tests.support.scenes.contests import operator_with

pytestmark = pytest.mark.django_db(transaction=True)
LIST = "/admin/contest/cup/problems/"
WRITE, EDIT = f"{LIST}write", f"{LIST}A/edit?language=en"
SUM = "print(sum(map(int, input().split())))"
ABS = "print(sum(abs(int(word)) for word in input().split()))"
ANY_CASE = "print(3 if input() == '1 2' else '4E')"
PLAIN = {"statement.md": "Add them.", "samples/1.in": "1 2\n", "samples/1.out": "3\n", "1.in": "2 2\n", "1.out": "4\n"}


def teacher():
    return factories.logged_in(factories.UserFactory(is_staff=True, is_superuser=True))


@pytest.fixture
def client(contest):
    return teacher()


@pytest.fixture
def contest():
    return factories.ActivityFactory(slug="cup", opens_at=timezone.now() - timedelta(hours=1))


@pytest.fixture(scope="module")
def sandbox(tmp_path_factory):
    needs.sandbox()
    return converted_problems.Runner(tmp_path_factory.mktemp("runner"), f"w{os.getpid()}")


def the_sum(client, fields=None):
    form = Form(client, WRITE, fields).fill(title="Sum", text="Add $a$\nand $b$.")
    return form.row(1, input="1 2", output="3").row(2, input="2 2", output="4").row(3, input="-1 5", output="4")


def send(contest):
    task = Assignment.objects.get(round__activity=contest)
    team = factories.ParticipantFactory(activity=contest)
    return factories.submission(factories.Work(task.problem, present_version(task), task.lane), author=team.id)


@pytest.mark.exhaustive
def test_a_written_problem_is_a_package_that_can_be_dropped_again(client, contest):
    form = the_sum(client).row(4, input="", output="").row(5, input="", output="a\n\n").fill(**{"starter-python": "a = 1\nb = 2"})
    form.save()
    form.save()

    assert Assignment.objects.count() == 1
    assert {name: text for name, text in files().items() if not name.endswith(".yaml")} == {
        "statement/problem.en.md": b"Add $a$\nand $b$.\n",
        "attachments/templates/python3/starter.py": b"a = 1\nb = 2\n",
        "data/sample/001.in": b"1 2\n",
        "data/sample/001.ans": b"3\n",
        "data/secret/002.in": b"2 2\n",
        "data/secret/002.ans": b"4\n",
        "data/secret/003.in": b"-1 5\n",
        "data/secret/003.ans": b"4\n",
        "data/secret/004.in": b"",
        "data/secret/004.ans": b"a\n\n",
    }
    assert starter_code(version()) == {"python3": "a = 1\nb = 2\n", "pypy3": "a = 1\nb = 2\n"}
    assert (version().facts.time_limit_ms, ProblemDraft.objects.count()) == (2000, 0)
    assert "ready Preview" in words(client.get(LIST))
    assert "Unchanged" in words(drop(client, contest, sum=files()))

    other = factories.ActivityFactory(slug="other")
    drop(client, other, sum=files())
    again = Form(client, "/admin/contest/other/problems/A/edit?language=en")
    assert again.rows("input", "output", "sample") == [("1 2", "3", "on"), ("2 2", "4", ""), ("-1 5", "4", ""), ("", "a\n\n", "")]
    again.save()
    assert "Problem A is unchanged." in told(client)


JUDGED = {
    "equal shares": ({"points_rule": "tests"}, [{}, {}], ABS, "Partial, 50 of 100"),
    "the rest of 100": ({"points_rule": "tests"}, [{}, {"points": "30"}], ABS, "Partial, 70 of 100"),
    "subtasks": ({"points_rule": "subtasks", "subtask_points": "5, 15"}, [{"subtask": "2"}, {"subtask": "1"}], ABS, "Partial, 15 of 20"),
    "only samples": ({}, [{"sample": "on"}, {"sample": "on"}], SUM, "Accepted, 1 of 1"),
    "numbers": ({"comparison": "numbers", "tolerance": "0,01"}, [{}, {}], SUM[:-1] + " + 0.001)", "Accepted, 1 of 1"),
    "exact": ({"comparison": "exact"}, [{}, {}], SUM[:-1] + ", '')", "Wrong answer, 0 of 1"),
    "any case": ({"comparison": "any-case"}, [{"output": "4e"}, {"output": "4e"}], ANY_CASE, "Accepted, 1 of 1"),
}


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_the_runner_judges_as_the_form_says_and_an_edit_reads_the_same(client, sandbox, tmp_path):
    empty = Form(client, WRITE).fields
    for letter, (case, (settings, rows, program, expected)) in zip("ABCDEFG", JUDGED.items(), strict=True):
        the_sum(client, empty).fill(**settings).row(2, **rows[0]).row(3, **rows[1]).save()

        assert converted_problems.result(sandbox.judge(package_in(tmp_path, letter), program)) == expected, case
        edit = Form(client, f"{LIST}{letter}/edit")
        assert edit.fields["points_rule"] == [settings.get("points_rule", "whole")], case
        assert edit.fields["comparison"] == [settings.get("comparison", "words")], case
        edit.save()
        assert version(letter).number == 1, case


def test_each_mistake_is_named_and_the_form_stays_a_draft(client):
    def refusal(form):
        return " ".join(error.get_text(" ") for error in elements(form.post(), "[role=alert], .errorlist"))

    empty, two = Form(client, WRITE), {"points_rule": "subtasks", "subtask_points": "9 9"}
    assert "Add at least one test" in refusal(empty)
    assert "Type the expected output" in refusal(the_sum(client, empty.fields).row(2, output=""))
    assert "Too few of 100 points" in refusal(the_sum(client, empty.fields).fill(points_rule="tests").row(2, points="100"))
    assert "subtask from 1 to 2" in refusal(the_sum(client, empty.fields).fill(**two).row(2, subtask="3"))
    assert "Subtask 2 has no test" in refusal(the_sum(client, empty.fields).fill(**two).row(2, subtask="1").row(3, subtask="1"))
    assert "Type a number" in refusal(the_sum(client, empty.fields).fill(comparison="numbers", tolerance="nan"))
    assert "Null characters" in refusal(the_sum(client, empty.fields).row(2, input="\0"))
    assert "no longer on the server" in refusal(the_sum(client, empty.fields).row(2, input_file=f"{'0' * 64} 5 big.in"))
    assert not Assignment.objects.exists()
    assert Form(client, WRITE).fields["title"] == ["Sum"]


def test_a_draft_is_its_writer_s_alone_until_it_is_discarded(client):
    the_sum(client).row(2, input="\nafter an empty line").post("/draft")

    reopened = Form(client, WRITE)
    assert reopened.fields["title"] == ["Sum"]
    assert reopened.rows("input")[1][0].replace("\r", "") == "\nafter an empty line"
    assert Form(teacher(), WRITE).fields["title"] == [""]
    reopened.post(discard="")
    assert Form(client, WRITE).fields["title"] == [""]


def test_only_those_who_may_add_or_replace_problems_reach_the_form(client, contest):
    the_sum(client).save()
    reader = operator_with("contests.view_assignment")
    stranger = factories.OperatorFactory(organization=factories.OrganizationFactory(), user__is_superuser=False)
    stranger.user.user_permissions.set(type(stranger.user).user_permissions.field.related_model.objects.all())

    for address in (WRITE, f"{LIST}A/edit"):
        for service in ("", "/draft", "/preview", "/upload"):
            assert reader.post(address + service).status_code == 403
            assert factories.logged_in(stranger.user).post(address + service).status_code == 404
    assert factories.logged_in(factories.StaffFactory(permissions=["contests.add_assignment"])).get(f"{LIST}A/edit").status_code == 403
    assert not links(reader.get(LIST), "Edit")


@pytest.mark.quick
def test_files_become_rows_as_if_they_were_typed_and_large_ones_survive_an_edit(client):
    large = "7 " * 50_000
    zipped = archive({"t/input10.txt": large, "t/output10.txt": "1\r\n", "t/notes.doc": "x", "__MACOSX/t/._input10.txt": "x"})
    uploads = {"2.in": "\ufeff1 2\r\n3".encode(), "2.OUT": "é".encode("utf-16"), "3.in": b"", "3.ans": b"", "more.zip": zipped}
    added = client.post(f"{WRITE}/upload", {"tests": [SimpleUploadedFile(*upload) for upload in uploads.items()]}).json()
    assert added["notes"][0].startswith("Not used: t/notes.doc.")

    form = Form(client, WRITE).fill(title="Files")
    form.page.content = f"<form data-write>{''.join(added['rows'])}</form>"
    form.fields |= fields_of(form.page)
    form.save()
    Form(client, EDIT).row(1, output="è").save()

    data = [text.decode() for name, text in files().items() if name.endswith((".in", ".ans"))]
    assert data == ["è\n", "1 2\n3\n", "", "", "1\n", f"{large}\n"]


def test_files_have_the_names_of_a_drop_and_unknown_pairs_get_a_question(client):
    def added(files, **answer):
        uploads = [SimpleUploadedFile(name, text.encode()) for name, text in files.items()]
        return client.post(f"{WRITE}/upload", {"tests": uploads, **answer}).json()

    assert len(added({"1.inp": "1", "1.out": "2", "02": "3", "02.a": "4"})["rows"]) == 2
    assert "could both be the output" in added({"1.in": "1", "1.out": "0", "1.res": "2"})["refusal"]

    unknown = {"t1.x": "answer", "t1.y": "question", "t2.x": "", "t2.y": ""}
    assert added(unknown) == {"rows": [], "notes": [], "choices": ["t1.x", "t1.y"]}
    first, _ = added(unknown, first_input="t1.y")["rows"]
    assert re.findall(r"(question|answer)\s*</textarea>", first) == ["question", "answer"]


def test_only_files_that_are_called_samples_are_marked_so_and_a_note_names_them(client):
    names = ["counterexample.in", "example/data/secret/1.in", "samples/1.in"]
    zipped = SimpleUploadedFile("tests.zip", archive(dict.fromkeys(names, "1\n")))

    added = client.post(f"{WRITE}/upload", {"tests": zipped}).json()

    assert ["checked" in row for row in added["rows"]] == [False, False, True]
    assert added["notes"] == ["Marked as Sample, and so shown below the text: samples/1.in."]


def test_the_preview_is_the_converter_s_page_with_the_draft_s_pictures(client):
    png = io.BytesIO()
    Image.new("RGB", (2, 2)).save(png, "PNG")
    name = client.post(f"{WRITE}/upload", {"picture": SimpleUploadedFile("My graph.PNG", png.getvalue())}).json()["name"]
    text = f"See $x^2$ ![]({name}) ![](gone.png) <script>alert(1)</script>"

    page = client.post(f"{WRITE}/preview", {"text": text}).json()

    assert "<msup>" in page["html"]
    assert "<script" not in page["html"]
    assert "The picture gone.png is not in the package." in page["notes"]
    address = page["html"].split('src="')[1].partition('"')[0]
    assert b"".join(client.get(address).streaming_content) == png.getvalue()
    assert teacher().get(address).status_code == 404
    the_sum(client).fill(text=text).save()
    assert files()[f"statement/{name}"] == png.getvalue()


def test_saving_a_changed_test_says_that_earlier_submissions_are_rejudged(client, contest):
    the_sum(client).save()
    Form(client, EDIT).row(2, output="4").save()
    assert "judged again" not in " ".join(told(client))
    send(contest)

    Form(client, EDIT).row(2, output="5").save()

    assert "Problem A was saved. Earlier submissions are judged again, on hold." in told(client)


@pytest.mark.exhaustive
def test_a_changed_text_needs_no_rejudging_and_changed_tests_do(client, contest):
    the_sum(client).fill(points_rule="subtasks", subtask_points="40 60").row(2, subtask="1").row(3, subtask="2").save()
    first = version()
    send(contest)
    report(factories.claimed(factories.box(problem_types=("icpc@1",))))

    Form(client, EDIT).fill(text="Add two numbers.").save()
    Form(client, EDIT).fill(title="Addition", **{"starter-java": "class Main {}"}).save()

    assert "all verdicts hold" in " ".join(told(client))
    assert "have changed" not in words(client.get("/admin/contest/cup/"))
    assert (version().number, version().problem.title, version().facts.subtasks) == (3, "Addition", first.facts.subtasks)

    Form(client, EDIT).row(2, output="5").save()
    assert "all verdicts hold" not in " ".join(told(client))
    Form(client, EDIT).fill(text="Another typo.").save()
    assert "The tests or limits of A have changed." in words(client.get("/admin/contest/cup/"))
    equal()


@pytest.mark.exhaustive
def test_a_dropped_problem_s_text_is_corrected_and_every_other_file_stays(client, contest):
    dropped = problem("Old # the title", "limits: {time_limit: 02}\nvalidation: custom") | {
        "problem_statement/problem.de.tex": "\\usepackage[cp1252]{inputenc}Größe".encode("cp1252"),
        "problem_statement/problem.en.tex": "Teh sum.\r\n",
        "output_validators/check/check.py": "raise SystemExit(42)\r\n",
        "data/secret/1.in": "1 2\r\n",
        ".gitignore": "*.o\n",
    }
    drop(client, contest, old=under("old", dropped))
    before = unzipped(archive(dropped))

    form = Form(client, EDIT)
    assert "because it has its own checker" in words(form.page)
    assert form.fields["text"] == ["Teh sum.\n"]
    form.fill(text="The sum.").save()
    assert files() == before | {"problem_statement/problem.en.tex": b"The sum.\n"}

    german = Form(client, f"{LIST}A/edit?language=de")
    assert german.fields["text"] == ["\\usepackage[cp1252]{inputenc}Größe\n"]
    german.fill(title='No: "new"').save()
    assert files()["problem.yaml"] == before["problem.yaml"].replace(b"Old", b'"No: \\"new\\""')
    assert files()["problem_statement/problem.de.tex"] == before["problem_statement/problem.de.tex"]


@pytest.mark.exhaustive
def test_an_edit_keeps_the_settings_that_the_form_does_not_show(client, contest):
    dropped = {
        "problem.yaml": "problem_format_version: 2025-09\nname: 007\nlimits: {output: 1}\n",
        "statement/problem.en.md": "Teh sum.\n",
        "data/secret/1.in": "1 2\n",
        "data/secret/1.ans": "3\n",
        "submissions/accepted/model.py": f"{SUM}\n",
        "submissions/submissions.yaml": "accepted/model.py: {permitted: [AC, TLE]}\n",
        "attachments/template/java/Main.java": "class Main {}\n",
        "attachments/template/java/Reader.java": "class Reader {}\n",
    }
    drop(client, contest, bond=dropped)

    Form(client, EDIT).fill(text="The sum.").save()
    assert files() == unzipped(archive(dropped)) | {"statement/problem.en.md": b"The sum.\n"}, "It gets no time limit."

    form = Form(client, EDIT).fill(time_limit="3").row(1, output="4")
    assert "cannot show the starter code in attachments/template/java" in words(form.post(**{"starter-java": "class Main { int a; }"}))
    form.save()
    settings = yaml.safe_load(files()["problem.yaml"])
    assert (settings["name"], settings["limits"]) == ("007", {"output": 1, "time_limit": 3})
    assert yaml.safe_load(files()["submissions/submissions.yaml"])["accepted/model.py"]["permitted"] == ["AC", "TLE"]

    large = client.post(f"{LIST}A/edit/upload", {"data": SimpleUploadedFile("1.ans", b"7 " * 600_000)}).json()
    Form(client, EDIT).row(1, output_file=large["file"]).save()
    assert yaml.safe_load(files()["problem.yaml"])["limits"]["output"] == 64, "A program must be able to print the answer."


@pytest.mark.exhaustive
def test_two_editors_keep_each_other_s_changes_or_are_told(client):
    the_sum(client).save()
    mine, theirs, late = Form(client, EDIT), Form(teacher(), EDIT), Form(teacher(), EDIT)

    theirs.row(2, output="5").save()
    mine.fill(text="Mine.").save()
    assert (files()["statement/problem.en.md"], files()["data/secret/002.ans"]) == (b"Mine.\n", b"5\n")
    assert "that change is kept" in " ".join(told(client))

    refused = late.fill(text="Late.").post()
    assert "Somebody else changed the text" in words(refused)
    assert (version().number, Form(late.client, EDIT).fields["text"]) == (3, ["Late."])
    late.save(overwrite=attributes(refused, "[name=overwrite]", "value"))
    assert (files()["statement/problem.en.md"], files()["data/secret/002.ans"]) == (b"Late.\n", b"5\n")


@pytest.mark.exhaustive
@pytest.mark.parametrize("has_other_owner", [False, True], ids=["another contest", "another organizer"])
def test_an_edit_leaves_what_others_have(client, contest, has_other_owner):
    the_sum(client).save()
    shared = version().problem
    if has_other_owner:
        type(shared).objects.update(organization=factories.OrganizationFactory().id)
        type(contest).objects.update(organization=factories.OrganizationFactory())
    else:
        routing.assign(factories.RoundFactory(), shared, slug="A")

    Form(client, EDIT).fill(title="Mine", text="Mine.").save()

    shared.refresh_from_db()
    contest.refresh_from_db()
    assert (shared.title, shared.versions.count()) == ("Sum", 1)
    assert (version().problem.title, version().problem.organization) == ("Mine", contest.organization_id)


def answers():
    return [text.decode() for name, text in files().items() if name.endswith(".ans")]


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_a_model_solution_computes_the_empty_outputs_again_when_they_would_change(client, sandbox, tmp_path):
    the_sum(client).row(2, output="", sample="on").row(3, output="").fill(solution=f"{SUM}\nassert False, 'oops'").save()
    queue.sweep()
    assert not isinstance(queue.claim(our_runner().id), queue.ClaimedJob), "A runner that cannot generate gets nothing."
    assert [sample.output for sample in statement_of(version()).samples] == ["3\n"]
    compute(sandbox, tmp_path)
    shown = words(client.get(LIST))
    assert "The model solution did not give all outputs." in shown
    assert "Test 2: the solution model.py ended with the exit code 1." in shown
    assert "AssertionError: oops" in shown
    assert "AssertionError: oops" in words(client.get(EDIT))

    Form(client, EDIT).fill(solution=SUM).save()
    opened_meanwhile = Form(client, EDIT)
    compute(sandbox, tmp_path)
    assert answers() == ["3\n", "4\n", "4\n"]
    assert version().verifications.count() == 1, "The solution is tried against the limit and the typed outputs."
    assert attributes(client.get(EDIT), "[data-rows] [data-side=output] textarea", "placeholder") == ["", "4", "4"]

    opened_meanwhile.row(4, input="9 9", output="18").save()
    assert (answers(), version().facts.features) == (["3\n", "4\n", "4\n", "18\n"], ProblemVersion.objects.get(number=3).facts.features)

    Form(client, EDIT).fill(solution="a, b = input().split()\nif a == '2': print(b)").save()
    compute(sandbox, tmp_path)
    assert answers() == ["3\n", "2\n", "", "18\n"]
    assert "The solution printed nothing for test 3." in words(client.get(LIST))
    equal()


def test_a_submission_waits_for_a_missing_limit_which_one_field_sets(client, contest):
    drop(client, contest, sum=PLAIN)
    sent, runner = send(contest), our_runner()
    assert not isinstance(queue.claim(runner.id), queue.ClaimedJob)
    assert "The problem has no time limit." in words(client.get(reverse("jury_submission", args=["cup", sent.submission])))

    [address] = links(client.get(LIST), "Set the limit")
    dialog = client.get(address)
    assert attributes(dialog, "#dialog :is(input:not([type=hidden]), textarea)[autofocus]", "value") == ["2"]
    assert set(filled(dialog)) <= {"seconds", "csrfmiddlewaretoken", "form_token", "form_key", "confirm"}
    client.post(address, filled(dialog))
    queue.sweep()

    assert factories.claimed(runner).row.submission == sent.submission


@pytest.mark.exhaustive
def test_a_waiting_submission_moves_to_the_version_that_brings_a_limit(client, contest):
    drop(client, contest, sum=PLAIN)
    sent = send(contest)
    assert queue.carry_over() == 0

    Form(client, EDIT).fill(time_limit="3").save()
    queue.sweep()

    job = factories.claimed(our_runner()).row
    assert (job.submission, job.version) == (sent.submission, version().id)
    equal()


@pytest.mark.exhaustive
def test_a_class_gives_a_plain_folder_a_limit_and_the_form_changes_it_with_the_tests(client, contest):
    KINDS["class"].create_options(contest)
    drop_from_page(client, contest, {"sum.zip": archive(PLAIN)})
    run_tasks()
    assert contest_settings.time_limit(Assignment.objects.get()) == 2

    Form(client, EDIT).fill(text="A typo less.").save()
    assert (contest_settings.time_limit(Assignment.objects.get()), version().facts.time_limit_ms) == (2, None)
    Form(client, EDIT).fill(time_limit="0.5").row(3, input="5 5", output="10").save()
    assert (contest_settings.time_limit(Assignment.objects.get()), version().facts.time_limit_ms) == (None, 500)
    assert answers() == ["3\n", "4\n", "10\n"]


def test_a_class_s_usual_limit_gives_way_to_that_of_a_new_package(client, contest):
    KINDS["class"].create_options(contest)
    drop(client, contest, sum=PLAIN)
    task = Assignment.objects.get()

    package = SimpleUploadedFile("sum.zip", archive(problem("Sum", "limits: {time_limit: 7}")))
    client.post(reverse("admin:contests_assignment_replace", args=[task.id]), {"package": package})

    assert (contest_settings.time_limit(Assignment.objects.get()), version().facts.time_limit_ms) == (None, 7000)
