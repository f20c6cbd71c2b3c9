"""Whatever a director drops becomes problems, or is refused with the reason: on the page and on the command line."""

import io
import json
import zipfile
from dataclasses import replace
from datetime import timedelta
from pathlib import Path

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import CommandError, call_command
from django.utils import timezone

from contests.models import Activity, Assignment
from judging.models import ProblemVersion
from tests.factories import ActivityFactory, StaffFactory, logged_in
from tests.support.harness.levels import first_in_gate
from tests.support.pages.reading import attributes, elements, words
from tests.support.problems.dropping import archive, drop, problem, under
from tests.support.problems.foreign_problems import cms, dmoj, pairs, polygon, tps, write_files
from tests.support.problems.statements import image
from tests.support.scenes.operators import client

__all__ = ["client"]

pytestmark = pytest.mark.django_db
PAGE = "/admin/contest/cup/problems/"
OAK, ELM = problem("Oak"), problem("Elm")


@pytest.fixture
def contest():
    return ActivityFactory(slug="cup", opens_at=timezone.now() + timedelta(days=1))


def letters():
    return [f"{task.slug} {task.problem.title}" for task in Assignment.objects.order_by("position")]


def without(files, prefix):
    return {name: content for name, content in files.items() if not name.startswith(prefix)}


def nested(files, times):
    return nested({"inner.zip": archive(files)}, times - 1) if times else files


def download(client, path):
    return b"".join(client.get(PAGE + path).streaming_content)


SHOWN = {
    "mac": (under("oak", OAK) | {"__MACOSX/oak/._problem.yaml": b"\0\5\26\7"}, "A Oak 2 s 2"),
    "editor": (OAK | {".vscode/settings.json": "{,}", "tools/tasks.json": "// none"}, "A Oak 2 s 2"),
    "zeros": (OAK | {"data/secret/1.in": "0" * 3_000_000}, "A Oak 2 s 2"),
    "wrapped": (under("oak/oak", OAK), "A Oak 2 s 2"),
    "zipped again": (nested(OAK, 2), "A Oak 2 s 2"),
    "backslashes": ({name.replace("/", "\\"): text for name, text in under("a/b", OAK).items()}, "A Oak 2 s 2"),
    "pc2": (problem("Oak", "limits: {timeout: 7}"), "A Oak 7 s 2"),
    "data alone": (without(OAK, "problem"), "needs a time limit"),
    "teacher": (under("Week 1", pairs("{}.in", "{}.out") | {"Week 1.pdf": image("PDF")}), "3 PDF none needs a time limit"),
    "polygon": (polygon(), "A Sum 1.5 s 3"),
    "cms": (cms(), "A Sum 1.5 s 3"),
    "tps": (tps(), "A Sum 1.5 s"),
    "dmoj": (dmoj(), "3 none none needs a time limit"),
}
REFUSED = {
    "polygon without tests": (without(polygon(), "tests/"), "Polygon"),
    "tps without tests": (without(tps(), "tests/"), "TPS"),
    "no problem": ({"notes.txt": "soon"}, "No problem was found"),
    "too many zips": (nested(OAK, 4), "the limit of 4 ZIP files"),
    "too many folders": (under("a/" * 40 + "b", OAK), "the limit of 40 folders"),
    "name that leads out": (OAK | {"../x": "1"}, "leads out"),
    "file below a link": (OAK | {"up": Path(".."), "up/x": "1"}, "both a file and a folder"),
    "circle of links": (OAK | {"data/secret/more": Path("..")}, "data/secret/more is a link"),
    "broken list": (under("oak", OAK) | {"problems.json": "["}, "problems.json cannot be read"),
}


@pytest.mark.parametrize("kind", SHOWN)
def test_a_problem_is_taken_as_people_have_it(client, contest, kind):
    files, shown = SHOWN[kind]

    assert shown in words(drop(client, contest, task=files))
    assert len(letters()) == 1


@pytest.mark.parametrize("kind", REFUSED)
def test_a_refusal_names_its_cause(client, contest, kind):
    files, cause = REFUSED[kind]

    (refusal,) = elements(drop(client, contest, task=files), ".az-refused")

    assert cause in refusal.text
    assert letters() == []


@pytest.mark.exhaustive
def test_a_repository_gives_all_its_usable_problems(client, contest):
    files = under("task10", OAK) | {"task2.zip": archive(ELM), "task10.zip": archive(OAK), "slides/talk.tex": "x"}

    page = words(drop(client, contest, cup=under("main", files | under("task3", without(OAK, "data/secret/1.ans")))))

    assert letters() == ["A Elm", "B Oak"]
    assert "task3 cannot be used" in page
    assert "Not taken for a problem: main/slides, main/task10.zip." in page
    assert "cannot be used" not in words(drop(client, contest, task3=OAK))


@first_in_gate(
    ("files", "warning"),
    [
        (OAK | {"data/secret/2.ans": "1", "data/secret/3.ans": "1"}, "no .in beside them: data/secret/2.ans, data/secret/3.ans"),
        (without(OAK, "data/secret"), "the samples decide"),
        (pairs("{}.in", "{}.out") | {"77.in": "1"}, "is missing: 77.in"),
    ],
)
def test_the_list_warns_of_lost_tests(client, contest, files, warning):
    (shown,) = elements(drop(client, contest, oak=files), ".az-urgent li")

    assert warning in shown.text


@pytest.mark.quick
def test_folders_of_one_name_are_two_problems(client, contest):
    drop(client, contest, cup=under("day1/tree", OAK) | under("day2/tree", ELM))

    assert letters() == ["A Oak", "B Elm"]


def test_a_contest_s_list_gives_letters_colours_and_limits(client, contest):
    listed = "[{id: oak, label: P, rgb: '#00aa00', time_limit: 3.5}, {id: ash, label: Q}, {id: elm, label: R, time_limit: 9}]"

    page = words(drop(client, contest, cup=under("oak", problem("Oak", "")) | under("elm", ELM) | {"problems.yaml": listed}))

    assert letters() == ["P Oak", "R Elm"]
    assert Assignment.objects.get(slug="P").color == "#00AA00"
    for shown in ("Oak 3.5 s", "Elm 9 s", "ash cannot be used: problems.yaml lists it"):
        assert shown in page


def test_beside_a_list_stray_examples_are_no_problem(client, contest):
    files = under("doc", pairs("{}.in", "{}.out")) | {"extra.zip": archive(ELM)} | under("set/oak", OAK)

    page = words(drop(client, contest, cup=files | {"set/contest.yaml": "problems: [{id: oak, label: A}]"}))

    assert letters() == ["A Oak", "B Elm"]
    assert "Not taken for a problem: doc." in page
    assert "input validator" not in words(client.get(f"{PAGE}A/preview/"))


@pytest.mark.exhaustive
def test_polygon_s_contest_gives_the_letters_and_a_new_revision_replaces(client, contest):
    listed = '<contest><problems><problem index="c" url="p/jury/sum"/></problems></contest>'
    drop(client, contest, cup=under("problems/sum", polygon()) | {"contest.xml": listed})

    page = drop(client, contest, **{"sum-8$linux": polygon() | {"tests/02": "0 0\n"}})

    assert "Replaced: C Sum." in words(page)


@pytest.mark.exhaustive
def test_files_named_by_letters_keep_them(client, contest):
    drop(client, contest, A={"x": "1"}, B=OAK, C=ELM)
    assert letters() == ["B Oak", "C Elm"]
    drop(client, contest, A=problem("Ash"))
    assert letters() == ["A Ash", "B Oak", "C Elm"]


@pytest.mark.exhaustive
def test_the_same_files_make_no_new_version_however_they_are_zipped(client, contest):
    drop(client, contest, oak=OAK, sum=polygon())
    Activity.objects.update(opens_at=timezone.now())

    page = drop(client, contest, cup=under("oak", OAK | {".DS_Store": "x"}) | under("sum", polygon()))

    assert "Unchanged: A Oak, B Sum." in words(page)
    assert ProblemVersion.objects.count() == 2


def test_links_reach_the_repository_and_nothing_outside(client, contest, tmp_path):
    (tmp_path / "private").write_text("1")
    files = under("oak", OAK | {"data/secret/1.in": Path("../../../big.txt")}) | {"big.txt": "7 8\n"}

    page = drop(client, contest, cup=files | under("elm", ELM | {"data/secret/1.in": tmp_path / "private"}))

    assert zipfile.ZipFile(io.BytesIO(download(client, "A/versions/1"))).read("data/secret/1.in") == b"7 8\n"
    assert "elm cannot be used: data/secret/1.in is a link" in words(page)


@pytest.mark.exhaustive
def test_a_converted_package_keeps_its_original_and_lists_what_was_left_out(client, contest):
    drop(client, contest, sum=OAK)
    original = archive(polygon() | {"ideas.txt": "later"})
    said = {"package": SimpleUploadedFile("sum.zip", original), "reason": "moved to Polygon"}
    client.post(f"/admin/contests/assignment/{Assignment.objects.get().id}/replace/", said)

    preview = client.get(f"{PAGE}A/preview/")

    assert "ideas.txt" in words(preview)
    assert "Sum" in words(client.get(elements(preview, "iframe")[0]["src"]))
    assert download(client, "A/versions/2/original") == original
    assert client.get(f"{PAGE}A/versions/1/original").status_code == 404
    assert logged_in(StaffFactory(role="judge")).get(f"{PAGE}A/versions/2/original").status_code == 403


@pytest.mark.exhaustive
def test_ready_needs_a_readable_statement_also_after_the_start(client, contest):
    Activity.objects.update(opens_at=timezone.now())
    pdf = "problem_statement/problem.en.pdf"
    oak = OAK | {"data/secret/2.in": "2 2\n", "data/secret/2.ans": "4\n"}

    page = drop(client, contest, A=oak, B=oak | {pdf: b"%PDF-1.4 cut"}, C=oak | {pdf: image("PDF")})

    assert ["ready" in row.text for row in elements(page, "#problems tbody tr")] == [False, False, True]


def test_sizes_are_bounded_by_the_limits_for_packages_in_megabytes(client, contest, settings, monkeypatch):
    settings.LIMITS = replace(settings.LIMITS, upload_bytes=100)
    monkeypatch.setenv("ASSIZE_MAX_TEST_MB", "1")
    monkeypatch.setenv("ASSIZE_MAX_PACKAGE_MB", "2")
    client.post(f"{PAGE}add", {"package": SimpleUploadedFile("long.zip", bytes(3 << 20))})
    cup = under("oak", OAK) | under("elm", ELM | {"data/secret/1.in": bytes(2 << 20)})

    page = words(drop(client, contest, cup=cup, dense={"x": bytes(9 << 20)}))

    assert letters() == ["A Oak"]
    for limit in ("has 2 MB, more than the limit of 1 MB", "has 3 MB, more than the limit of 2 MB", "the limit of 8 MB"):
        assert limit in page


@pytest.mark.exhaustive
def test_the_command_updates_a_contest_from_a_folder(contest, tmp_path):
    def run(*flags):
        call_command("import_problems", "cup", str(tmp_path / "jury"), *flags, stdout=(out := io.StringIO()))
        return [line for line in out.getvalue().splitlines() if not line.startswith(" ")]

    write_files(tmp_path / "jury", under("oak", OAK) | under("sum", polygon()))
    assert run() == ["Added: A Oak", "Added: B Sum"]
    write_files(tmp_path / "jury/oak", problem("Old Oak"))
    Activity.objects.update(opens_at=timezone.now())

    with pytest.raises(CommandError, match="1 problem could not be used"):
        run()
    assert run("--after-start") == ["Replaced: A Old Oak", "Unchanged: B Sum"]
    assert ProblemVersion.objects.count() == 3


def test_a_whole_contest_says_where_its_times_and_teams_go(client, contest, tmp_path):
    files = under("oak", OAK) | {"contest.yaml": "name: Cup", "registration/teams.tsv": "teams\t1"}
    write_files(tmp_path / "jury", files)
    call_command("import_problems", "cup", str(tmp_path / "jury"), stdout=(out := io.StringIO()))

    assert "Not imported: contest.yaml, teams.tsv" in out.getvalue()
    assert "choose Import contest package" in out.getvalue()


@pytest.mark.exhaustive
def test_a_dropped_contest_is_imported_without_a_second_upload(client, contest):
    lists = {"contest.yaml": "name: Forest Cup", "teams.json": '[{"id": "t1", "name": "Owls"}]', "problems.yaml": "- {id: oak, label: K}"}
    zips = {"problems/oak/package.zip": archive(OAK), "submissions/1/files.zip": archive({"a.py": "1"}), "submissions.json": "[]"}
    page = drop(client, contest, cup=lists | zips)
    (address,) = attributes(page, "[hx-get*='kept=']", "hx-get")
    preview = client.get(address)

    assert not page.context["refused"]
    assert "1 team Owls" in words(preview)
    assert not contest.participants.exists()

    client.post(address, {"kept": attributes(preview, "[name=kept]", "value")[0]})

    contest.refresh_from_db()
    assert (contest.title, contest.participants.get().name) == ("Forest Cup", "Owls")
    assert (Assignment.objects.get().slug, ProblemVersion.objects.count()) == ("K", 1)
    assert "Choose a ZIP file." in words(client.get(address))


@pytest.mark.exhaustive
def test_listed_limits_change_without_a_new_version_until_the_start(client, contest):
    def drop_with(seconds):
        listed = f"[{{id: oak, time_limit: {seconds}, memory_limit: 64}}]"
        return words(drop(client, contest, cup=under("oak", OAK) | {"problems.yaml": listed}))

    drop_with(3)
    assert "Replaced: A Oak." in drop_with(4)
    assert "time_limit must be a number" in drop_with("long")
    Activity.objects.update(opens_at=timezone.now())
    assert "Unchanged: A Oak." in drop_with(4)
    assert "To change the limits of problem A" in drop_with(5)
    assert json.loads(Assignment.objects.get().lane.config)["limits"] == {"timeMs": 4000, "memoryBytes": 64 << 20}
    assert ProblemVersion.objects.count() == 1


def test_the_examples_of_an_olympiads_tools_are_no_problems(client, contest):
    files = under("day1/oak", problem("Oak")) | under("testdata_tools/examples/elm", problem("Elm"))

    page = drop(client, contest, main=files)

    assert len(letters()) == 1
    assert "Not taken for a problem: testdata_tools." in words(page)


def test_packages_below_a_folder_of_examples_are_not_merged_into_one(client, contest):
    drop(client, contest, main=under("week1/examples/oak", problem("Oak")) | under("week1/examples/elm", problem("Elm")))

    assert len(letters()) == 2


def test_a_folder_of_tests_may_keep_an_old_package_elsewhere(client, contest):
    page = drop(client, contest, main=under("sum", pairs("tests/{}.in", "tests/{}.out") | {"old/polygon/problem.xml": ""}))

    assert len(letters()) == 1
    assert "cannot be used" not in words(page)


def test_documentation_beside_problems_is_no_problem(client, contest):
    tests = pairs("{}.in", "{}.out")
    files = under("docs", tests) | under("sample_files/validator", tests) | under("week1", tests) | under("examples/sum", dmoj())

    page = drop(client, contest, manual=files)

    assert len(letters()) == 2
    assert "docs, sample_files/validator." in words(page)
