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
from contests.problems import packages
from contests.problems.statements import conversion, statement_of
from judging.errors import PayloadTooLarge
from judging.files import package_check
from judging.files.images import archive as image_archive
from judging.models import StoredFile
from runners.agent.packages.formats import look_over
from runners.agent.packages.generations import generation_needed
from tests.factories import ActivityFactory, ProblemFactory
from tests.support.caps import MB, capped
from tests.support.dropping import archive, problem, under
from tests.support.reading import elements
from tests.support.zip_files import entry, zeros, zip_file

pytestmark = pytest.mark.django_db
OAK = problem("Oak")
UNNAMED = OAK | {"problem.yaml": "limits: {time_limit: 2}\n"}
SLOW = pytest.mark.slow


@pytest.fixture
def contest():
    return ActivityFactory(slug="cup", opens_at=timezone.now() + timedelta(days=1))


def dropped(contest, files):
    content = io.BytesIO(zip_file(files))
    with capped(seconds=10):
        [outcome] = drop(contest, content, name="oak.zip")
    return outcome


def with_settings(text):
    return OAK | {"problem.yaml": OAK["problem.yaml"] + text}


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
    "base 60": (lambda: with_settings("a: 1" + ":1" * 500_000), "more than 100,000 keys and list items"),
    "a shorter base 60": (lambda: with_settings("a: 1" + ":1" * 90_000), "a number has more than 3,000 digits"),
    "a tagged base 60": (lambda: with_settings("a: !!int ' 1" + ":1" * 90_000 + "'"), "a number has more than 3,000 digits"),
    "a long list": (lambda: with_settings("a: [" + "1," * 500_000 + "]"), "more than 100,000 keys and list items"),
    "many lists": (lambda: in_many_files("args: [" + "1," * 15_000 + "]"), "more than 100,000 keys and list items"),
    "many comments": (lambda: in_many_files("#\n" * 400_000), "more than 4 MB of settings"),
    "a huge file of settings": (lambda: OAK | {"submissions/submissions.yaml": zeros(150, "deflate")}, "more than 4 MB of settings"),
    "constants": (
        lambda: with_settings(f"constants: {{a: {'x' * 900_000}}}") | {"submissions/accepted/a.py": "{{a}}" * 100_000},
        "its constants would add more than 4 MB",
    ),
    "a thousand statements": (
        lambda: OAK | {f"statement/problem.en-{number}.md": "Add." for number in range(1000)},
        "more than the limit of 150 languages",
    ),
}


@pytest.mark.parametrize("kind", REFUSED)
@pytest.mark.slow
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
    "unknown keys": (lambda: OAK | {"data/testdata.yaml": "".join(f"key{number}: 1\n" for number in range(3000))}, "Oak"),
}


@SLOW
@pytest.mark.parametrize("kind", TITLED)
def test_an_odd_package_is_added_quickly(contest, kind):
    files, title = TITLED[kind]

    assert dropped(contest, files()).task.problem.title == title


def test_the_runner_that_a_package_needs_is_found_quickly():
    checker = {"config.yml": "checker: {source: checker/c.cpp, language: cpp}\n", "checker/c.cpp": "return 1 " * 50_000}
    domjudge = OAK | {"domjudge-problem.ini": "special_" * 100_000}

    with capped():
        assert generation_needed(io.BytesIO(zip_file(checker)), "standard-io@1", {}) == 2
        assert generation_needed(io.BytesIO(zip_file(domjudge)), "icpc@1", {}) <= 3


@SLOW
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


def test_the_library_reads_a_false_size_in_little_memory():
    content = io.BytesIO(zip_file({"a.txt": zeros(100).stating(bytes(4))}))

    with capped():
        [fault] = package_check.faults(content)

    assert "holds more than the 4 bytes" in fault.words


@SLOW
def test_the_statements_of_a_package_share_one_budget_and_english_comes_first(contest, monkeypatch):
    monkeypatch.setattr(conversion, "PACKAGE_SECONDS", 0.001)
    texts = {f"statement/problem.{language}.md": f"Add, within a budget, in {language}." for language in ("de", "en", "fr")}
    statement = statement_of(packages.newest_version(dropped(contest, OAK | texts).task))

    pages = conversion.convert(statement.sources, statement.texts)

    assert "in en." in pages["statement/problem.en.md"].html
    assert "statements together need more than" in pages["statement/problem.de.md"].losses[0]


def test_each_dropped_problem_costs_the_same_number_of_queries():
    def queries(count):
        contest = ActivityFactory(opens_at=timezone.now() + timedelta(days=1))
        files = {name: text for number in range(count) for name, text in under(f"task{number}", problem(f"Task {number}")).items()}
        with CaptureQueriesContext(connection) as captured:
            assert [outcome.state for outcome in drop(contest, io.BytesIO(zip_file(files)))] == [State.ADDED] * count
        return len(captured)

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
