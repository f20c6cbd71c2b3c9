"""`assize similar` finds disguised copies among files, and is not misled by templates or starter code."""

import io
import itertools
import json
import random
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor

import pytest
from django.core.management import CommandError, call_command

from config.launcher.launch import PROJECT
from contests.features.similarity import tokens
from contests.features.similarity.fingerprints import Fingerprint, fingerprint_of
from contests.features.similarity.scores import count_programs, similar_pairs, weights_of
from contests.features.similarity.tokens import tokens_of
from tests.contests.features.similarity.programs import DISGUISED, HONEST, ORIGINAL, statements
from tests.support.harness.own_site import NO_ENV_FILE

pytestmark = pytest.mark.quick


def similar(folder, files, *arguments):
    for name, content in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(content.encode() if isinstance(content, str) else content)
    output, errors = io.StringIO(), io.StringIO()
    call_command("similar", folder, "--json", *arguments, stdout=output, stderr=errors)
    scores = {(pair["problem"], pair["a"], pair["b"]): pair["score"] for pair in json.loads(output.getvalue())}
    return scores, errors.getvalue()


def test_a_disguised_copy_is_listed_and_an_honest_program_is_not(tmp_path):
    scores, _ = similar(tmp_path, {"sum/a.py": ORIGINAL, "sum/b.py": DISGUISED, "sum/c.py": HONEST, "other/a.py": HONEST})

    assert list(scores) == [("sum", "a.py", "b.py")]
    assert 0.9 <= scores["sum", "a.py", "b.py"] < 1


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16", "cp1252"])
def test_a_copy_saved_on_windows_is_equal(tmp_path, encoding):
    program = ORIGINAL.replace("sum:", "größe")

    scores, _ = similar(tmp_path, {"a.py": program, "b.PY": program.replace("\n", "\r\n").encode(encoding), "c.py": HONEST})

    assert list(scores.values()) == [1]


def test_a_template_that_is_used_for_every_problem_does_not_count(tmp_path):
    def program(problem, author):
        template = statements("template", 40) if author in "ab" else ""
        return template + statements(problem + author, 15)

    files = {f"{problem}/{author}.c": program(problem, author) for problem in "PQRSTU" for author in "abcde"}
    files["P/copy.c"] = files["P/c.c"] + statements("more", 5)

    scores, _ = similar(tmp_path, files)

    assert list(scores) == [("P", "c.c", "copy.c")]


@pytest.mark.parametrize(("is_given", "pairs"), [(True, 0), (False, 1)])
def test_starter_code_does_not_count(is_given, pairs):
    starter = statements("starter", 40)
    given = [tokens_of(starter.encode(), "main.c")] if is_given else []
    programs = [tokens_of((starter + statements(author, 3)).encode(), "main.c") for author in "ab"]
    fingerprints = [fingerprint_of(program, starter_code=given) for program in programs]

    weights = weights_of(fingerprints, count_programs(fingerprints))
    assert len(list(similar_pairs(fingerprints, weights, min_score=0.3))) == pairs


def test_the_quick_sum_agrees_with_the_definition():
    chance = random.Random(1)
    sets = [frozenset(number for number in range(1, 60) if chance.random() < 4 / number) for _ in range(90)]
    fingerprints = [Fingerprint(one, one) for one in sets]
    weights = weights_of(fingerprints, count_programs(fingerprints))

    def weight(fragments):
        return sum(weights[fragment] for fragment in fragments)

    found = {(pair.first, pair.second): pair.score for pair in similar_pairs(fingerprints, weights, min_score=0)}

    places = itertools.combinations(range(len(sets)), 2)
    assert found == pytest.approx({(a, b): 2 * weight(sets[a] & sets[b]) / (weight(sets[a]) + weight(sets[b])) for a, b in places})


def test_a_large_group_of_equal_programs_is_found(tmp_path):
    scores, _ = similar(tmp_path, {f"p/{number}.py": HONEST for number in range(70)}, "--min-score", "1")

    assert len(scores) == 70 * 69 // 2


def test_files_that_cannot_be_compared_are_named(tmp_path):
    odd = {"p/a.exe": b"\x7fELF\0\1", "p/large.c": "x;" * 300_000, "notes.txt": "hello", "p/.DS_Store": b"\0", "p/empty.c": ""}

    scores, errors = similar(tmp_path, odd | {"p/empty2.c": "// nothing"})

    assert scores == {}
    assert errors.splitlines() == [
        "notes.txt is left out: it lies in no problem's folder.",
        "p/a.exe is left out: it is not a text.",
        "p/large.c is left out: it has more than 512 KB.",
    ]


def test_a_file_that_keeps_the_lexer_busy_is_left_out(tmp_path, monkeypatch):
    monkeypatch.setattr(tokens, "MAX_LEXING_SECONDS", 0.05)

    _, errors = similar(tmp_path, {"p/slow.c": "int a " * 80_000, "p/empty.c": ""})

    assert "p/slow.c is left out: reading it takes more than" in errors


def test_the_limit_on_time_holds_in_a_thread_that_gets_no_signals(monkeypatch):
    monkeypatch.setattr(tokens, "MAX_LEXING_SECONDS", 0.05)

    with ThreadPoolExecutor(1) as threads, pytest.raises(tokens.NotComparable, match="reading it takes more than"):
        threads.submit(tokens.tokens_of, b"int a " * 80_000, "slow.c").result()


@pytest.mark.parametrize(("arguments", "message"), [((), "has no programs"), (("--min-score", "50"), "between 0 and 1")])
def test_a_mistake_is_explained(tmp_path, arguments, message):
    with pytest.raises(CommandError, match=message):
        similar(tmp_path, {}, *arguments)


@pytest.mark.exhaustive
def test_the_command_needs_no_site(tmp_path):
    similar(tmp_path / "programs", {"sum/a.py": ORIGINAL, "sum/b.py": ORIGINAL})
    command = [sys.executable, "-m", "config", "similar", tmp_path / "programs"]

    output = subprocess.check_output(command, cwd=PROJECT, env={"ASSIZE_DATA": tmp_path / "data", **NO_ENV_FILE}, text=True)

    assert output == "1.00  sum  a.py  b.py\n"
    assert not (tmp_path / "data").exists()
