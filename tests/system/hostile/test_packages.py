"""No package that an operator drops costs the server much memory or time."""

import io
import json
import tarfile
from dataclasses import replace
from datetime import timedelta
from pathlib import Path

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from contests.importing.problems import State, drop
from contests.models import Assignment
from contests.problems.statements import conversion, statement_of
from judging.errors import PayloadTooLarge
from judging.files import package_check
from judging.files.images import archive as image_archive
from judging.models import StoredFile, present_version
from runners.agent.packages.formats import look_over
from tests.factories import ActivityFactory, ProblemFactory
from tests.support.harness.caps import MB, capped
from tests.support.harness.levels import first_in_gate
from tests.support.pages.reading import elements
from tests.support.problems.dropping import archive, problem, under
from tests.support.problems.foreign_problems import domjudge, polygon
from tests.support.problems.zip_files import entry, zeros, zip_file

pytestmark = pytest.mark.django_db
OAK = problem("Oak")
UNNAMED = OAK | {"problem.yaml": "limits: {time_limit: 2}\n"}


@pytest.fixture
def contest():
    return ActivityFactory(slug="cup", opens_at=timezone.now() + timedelta(days=1))


def dropped(contest, files):
    content = io.BytesIO(zip_file(files))
    with capped():
        [outcome] = drop(contest, content, name="oak.zip")
    return outcome


def with_settings(text):
    return OAK | {"problem.yaml": OAK["problem.yaml"] + text}


def changed_polygon(changes):
    files = polygon()
    for old, new in changes.items():
        files["problem.xml"] = files["problem.xml"].replace(old, new)
    return files


def in_many_files(text):
    tests = {f"data/secret/{number}.{ending}": "1" for number in range(100) for ending in ("in", "ans")}
    return OAK | tests | {f"data/secret/{number}.yaml": entry(text) for number in range(100)}


REFUSED = {
    "a false size": (lambda: OAK | {"data/secret/1.in": zeros(100).stating(bytes(4))}, "holds more than the 4 bytes that the ZIP states"),
    "a false size inside": (
        lambda: {"init.yml": "archive: t.zip\n", "t.zip": zip_file({"1.in": zeros(100).stating(bytes(4))})},
        "holds more than the 4 bytes that the ZIP states",
    ),
    "a link of false size": (
        lambda: OAK | {"data/secret/2.in": replace(zeros(100).stating(bytes(4)), mode=0o120777)},
        "data/secret/2.in is a link that leads to nothing",
    ),
    "base 60": (lambda: with_settings("a: 1" + ":1" * 500_000), "a number has more than 3,000 digits"),
    "a tagged base 60": (lambda: with_settings("a: !!int ' 1" + ":1" * 90_000 + "'"), "a number has more than 3,000 digits"),
    "a long list": (lambda: with_settings("a: [" + "1," * 500_000 + "]"), "more than 100,000 keys and values"),
    "many lists": (lambda: in_many_files("args: [" + "1," * 15_000 + "]"), "more than 100,000 keys and values"),
    "many comments": (lambda: in_many_files("#\n" * 400_000), "more than 4 MB of settings"),
    "a huge file of settings": (lambda: OAK | {"submissions/submissions.yaml": zeros(150, "deflate")}, "more than 4 MB of settings"),
    "constants": (
        lambda: with_settings(f"constants: {{a: {'x' * 900_000}}}") | {"submissions/accepted/a.py": "{{a}}" * 100_000},
        "its constants would add more than 4 MB",
    ),
    "many flags": (lambda: with_settings("validator_flags: " + "case_sensitive " * 4000), "more than 1,000 arguments"),
    "a long flag": (lambda: with_settings("validator_flags: " + "a" * 900_000), "more than 100,000 characters"),
    "a number beyond floats": (lambda: problem("Oak", f"limits: {{time_limit: {'9' * 400}}}"), "must be a number"),
    "a folder for settings": (lambda: domjudge() | {"data/sample/testdata.yaml/x": ""}, "must be a file, not a folder"),
    "endless tests": (
        lambda: changed_polygon({">3<": ">999999999999<", "tests/%02d.a": "%d/../tests/01.a", "tests/%02d": "%d/../tests/01"}),
        "more than the limit of 10,000 tests",
    ),
    "aliased tests": (
        lambda: {"init.yml": "test_cases:\n- &g {points: 1, batched: [&t {in: a}" + ",*t" * 300 + "]}\n" + "- *g\n" * 300, "a": "1"},
        "more than the limit of 10,000 tests",
    ),
    "default attributes": (
        lambda: changed_polygon({"<problem ": f'<!DOCTYPE p [<!ATTLIST a b CDATA "{"x" * MB}">]><p ', "<names>": "<a/>" * 5000}),
        "defines entities or attributes",
    ),
    "two names": (lambda: {"inner.zip": zip_file(OAK).replace(b"data/secret/1.in", b"data/secret/2.in", 1)}, "two different names"),
    "a thousand statements": (
        lambda: OAK | {f"statement/problem.en-{number}.md": "Add." for number in range(1000)},
        "too many languages: the limit is 150",
    ),
}


@first_in_gate("kind", REFUSED)
def test_a_small_package_that_would_cost_much_is_refused_with_the_cause(contest, kind):
    files, cause = REFUSED[kind]

    outcome = dropped(contest, files())

    assert outcome.state == State.REFUSED
    assert cause in outcome.reason


def test_the_page_shows_the_refusal_of_a_false_size(client, contest):
    file = SimpleUploadedFile("oak.zip", zip_file(REFUSED["a false size"][0]()))

    [refusal] = elements(client.post("/admin/contest/cup/problems/add", {"package": file}, follow=True), ".az-refused")

    assert "'data/secret/1.in' cannot be read from the ZIP file" in refusal.text
    assert not Assignment.objects.exists()


TITLED = {
    "blank lines": (lambda: UNNAMED | {"domjudge-problem.ini": "\n" * 200_000}, "Oak"),
    "blanks in the name": (lambda: UNNAMED | {"domjudge-problem.ini": f"name = 'Elm; ash{' ' * 200_000}'\n"}, "Elm; ash"),
    "open braces": (lambda: UNNAMED | {"problem_statement/notes.tex": "\\problemname{" * 100_000}, "Oak"),
    "a huge LaTeX file": (lambda: UNNAMED | {"problem_statement/notes.tex": zeros(150, "deflate")}, "Oak"),
    "a glob of many stars": (
        lambda: OAK | {f"submissions/accepted/{'a' * 60}.py": "", "submissions/submissions.yaml": f"'accepted/{'*a' * 14}b': {{}}"},
        "Oak",
    ),
    "a number for a glob": (lambda: OAK | {"submissions/accepted/a.py": "", "submissions/submissions.yaml": "accepted: {1: {}}"}, "Oak"),
    "a list for a validator's name": (lambda: OAK | {"data/testdata.yaml": "input_validator_flags: {name: []}"}, "Oak"),
    "an escaped emoji": (lambda: problem('"Oak \\ud83e\\udda6"', 'constants: {a: "\\ud800"}'), "Oak \N{OTTER}"),
    "rulers in comments": (lambda: in_many_files(f"# {'-' * 2000}\ndescription: small\n"), "Oak"),
    "unknown keys": (lambda: OAK | {"data/testdata.yaml": "".join(f"key{number}: 1\n" for number in range(3000))}, "Oak"),
}


@pytest.mark.exhaustive
@pytest.mark.parametrize("kind", TITLED)
def test_an_odd_package_is_added_quickly(contest, kind):
    files, title = TITLED[kind]

    assert dropped(contest, files()).task.problem.title == title


def test_a_long_chain_of_links_among_many_files_is_followed_quickly():
    files = {f"{'a/' * 30}{number}": "" for number in range(3000)} | {"0/x": ""}
    chain = {f"step{number}": Path(f"step{number + 1}") for number in range(39)} | {"step39": Path("0")}
    content = io.BytesIO(archive(OAK | files | chain))

    with capped(seconds=10):
        assert look_over(content, "icpc@1").faults == ()


def test_links_cannot_make_folders_deeper_than_the_limit():
    deep = "a/" * 30
    content = io.BytesIO(archive(OAK | {f"one/{deep}x": "", f"two/{deep}link": Path("../" * 31 + "one")}))

    assert "more than 40 folders inside each other" in look_over(content, "icpc@1").faults[0]


def test_problems_that_link_to_the_same_files_count_them_each(contest, monkeypatch):
    monkeypatch.setenv("ASSIZE_MAX_PACKAGE_MB", "2")
    files = {"shared/1.in": bytes(MB), "shared/1.ans": "1"}
    for number in range(10):
        files |= {f"task{number}/problem.yaml": OAK["problem.yaml"], f"task{number}/data/secret": Path("../../shared")}

    outcomes = list(drop(contest, io.BytesIO(archive(files)), accept_guesses=True, is_agreed=True))

    assert outcomes[2].state == State.ADDED
    assert "more than the limit of 8 MB" in outcomes[9].reason


def test_a_formula_without_an_end_is_read_in_little_memory(contest):
    files = polygon(more='<statements><statement language="english" path="s/p.tex"/></statements>')

    assert "a statement may have 256 KB" in dropped(contest, files | {"s/p.tex": "$" + "a" * 4_000_000}).reason


def test_the_library_reads_a_false_size_in_little_memory():
    content = io.BytesIO(zip_file({"a.txt": zeros(100).stating(bytes(4))}))

    with capped():
        [fault] = package_check.faults(content)

    assert "holds more than the 4 bytes" in fault.words


def test_the_statements_of_a_package_share_one_budget_and_english_comes_first(contest, monkeypatch):
    monkeypatch.setattr(conversion, "PACKAGE_SECONDS", 0.001)
    texts = {f"statement/problem.{language}.md": f"Add, within a budget, in {language}." for language in ("de", "en", "fr")}
    statement = statement_of(present_version(dropped(contest, OAK | texts).task))

    pages = conversion.convert(statement.sources, statement.texts, conversion.pages_folder(statement.sources))

    assert "in en." in pages["statement/problem.en.md"].html
    assert "statements together need more than" in pages["statement/problem.de.md"].losses[0]


@pytest.mark.exhaustive
def test_each_dropped_problem_costs_the_same_number_of_queries():
    def queries(count):
        contest = ActivityFactory(opens_at=timezone.now() + timedelta(days=1))
        files = {name: text for number in range(count) for name, text in under(f"task{number}", problem(f"{count}.{number}")).items()}
        with CaptureQueriesContext(connection) as captured:
            assert [outcome.state for outcome in drop(contest, io.BytesIO(zip_file(files)))] == [State.ADDED] * count
        return len(captured)

    queries(1)  # A site's first file also gives the storage its marker.
    two, four, six = map(queries, (2, 4, 6))

    assert six - four == four - two


def test_an_image_whose_layers_are_links_to_one_file_is_refused_before_it_is_stored(settings):
    settings.LIMITS = replace(settings.LIMITS, image_bytes=2 * MB)
    names, content = [f"link{number}" for number in range(5)], io.BytesIO()
    files = {"manifest.json": json.dumps([{"Config": "config", "Layers": names}]).encode(), "config": b"{}", "layer": bytes(MB)}
    with tarfile.open(fileobj=content, mode="w") as image:
        for name, data in files.items():
            member = tarfile.TarInfo(name)
            member.size = len(data)
            image.addfile(member, io.BytesIO(data))
        for name in names:
            link = tarfile.TarInfo(name)
            link.type, link.linkname = tarfile.SYMTYPE, "layer"
            image.addfile(link)
    content.seek(0)

    with pytest.raises(PayloadTooLarge):
        image_archive.take(ProblemFactory().id, content, by="user:1")

    assert not StoredFile.objects.exists()
