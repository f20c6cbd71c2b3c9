"""Beside included files, a team's only source is never replaced, and its name changes no verdict."""

import json

import pytest

from contests.importing.formats.unit_tests.layout import LAYOUT_FILE
from runners.agent.packages.icpc.package import read_package
from runners.agent.rules.findings import finding_of
from runners.agent.rules.language_table import language_of
from tests.support.problems.foreign_problems import cms, converted, write_files

pytestmark = pytest.mark.quick

TWICE = {"problem.yaml": "name: Twice\nlimits: {time_limit: 5}", "data/secret/1.in": "21\n", "data/secret/1.ans": "42\n"}
PYTHON = "def twice(n):\n    return 2 * n\n"
CALL = "\nprint(twice(int(input())))\n"
DRIVERS = {
    "main.py": (f"import random\nfrom twice import twice{CALL}", PYTHON),
    "main.cpp": (
        '#include <cstdio>\nint twice(int);\nint main() { int n; scanf("%d", &n); printf("%d", twice(n)); }',
        "int twice(int n) { return 2 * n; }",
    ),
    "main.js": ('console.log(require("./twice").twice(21));', "exports.twice = (n) => 2 * n;"),
    "main.rb": ('require_relative "twice"\nputs twice(21)', "def twice(n)\n  2 * n\nend"),
    "Main.java": (
        "public class Main { public static void main(String[] a) { System.out.println(Twice.of(21)); } }",
        "class Twice { static int of(int n) { return 2 * n; } }",
    ),
}


def package_with(tmp_path, files):
    return read_package(write_files(tmp_path, TWICE | files))


def warnings_of(package):
    return [one.kind for one in map(finding_of, package.notes) if one.gravity == "warning"]


@pytest.mark.parametrize("driver", DRIVERS)
def test_a_right_function_is_accepted_under_every_name(tmp_path, runner, driver):
    language = language_of(driver)
    if language.id not in runner.tools.installations.languages:
        pytest.skip(f"{language.id} is not installed")
    text, source = DRIVERS[driver]
    package = package_with(tmp_path, {f"include/{language.family}/{driver}": text})
    names = [driver, *(stem + language.extensions[0] for stem in ("twice", "twice (1)", "random"))]

    assert {runner.judge(package, source, name).verdict for name in names} == {"Accepted"}
    assert warnings_of(package) == []


@pytest.mark.languages("java")
@pytest.mark.parametrize(
    ("source", "advice"),
    [
        (DRIVERS["Main.java"][1] + "\npublic class Main {}", "Remove your class Main: the problem has its own."),
        (f"public {DRIVERS['Main.java'][1]}\npublic class Helper {{}}", "Remove the word public before class Helper"),
    ],
    ids=["the problem's class", "two public classes"],
)
def test_java_blames_no_name_that_assize_chose(tmp_path, runner, source, advice):
    package = package_with(tmp_path, {"include/java/Main.java": DRIVERS["Main.java"][0]})

    log = runner.judge(package, source, "Main.java").compiler_log

    assert advice in log
    assert "file named" not in log


def test_a_source_with_the_name_of_an_included_library_is_the_one_that_runs(tmp_path, runner):
    package = package_with(tmp_path, {"include/python3/lib.py": f"try:\n    import faster\nexcept ImportError:\n    pass\n{PYTHON}"})

    assert runner.judge(package, f"from lib import twice{CALL}", "lib.py").verdict == "Accepted"


@pytest.mark.parametrize("name", ["grader.py", "__main__.py", "random.py"])
def test_a_converted_grader_finds_the_source_under_every_name(tmp_path, runner, name):
    grader = "import random, total\nrandom.seed(1)\nprint(total.add(*map(int, input().split())))"
    package, _ = converted(tmp_path, cms() | {"sol/grader.py": grader})

    assert runner.judge(package, "def add(a, b):\n    return a + b", name).verdict == "Accepted"


@pytest.mark.parametrize(
    ("driver", "text", "solutions", "names"),
    [
        ("main.py", "import os.path, twice as t  # import other\nimport numpy", [], ["twice.py"]),
        ("main.py", '"""Call it so:\nimport other\n"""\nexec(open("twice.py").read())', [], ["twice.py"]),
        ("main.py", "import sortedcontainers, twice", ["twice.py"], ["twice.py"]),
        ("main.py", "import sortedcontainers, twice", ["ada.py"], ["sortedcontainers.py", "twice.py"]),
        ("main.py", "__import__(NAME)", ["ada/twice.py", "bob/twice.py"], ["twice.py"]),
        ("main.py", "__import__(NAME)", ["ada.py", "bob.py"], ["submitted.py"]),
        ("main.py", "__import__(NAME)", [], []),
        ("main.rs", "// mod other;\nmod twice;\nmod inner { }", [], ["twice.rs"]),
        ("Main.hs", "import Data.List\nimport qualified Twice as T", [], ["Twice.hs"]),
        ("grader.pas", "Uses SysUtils, twice;", [], ["twice.pas"]),
        ("main.ts", 'import { twice } from "./twice.js";', [], ["twice.ts"]),
        ("grader.cpp", '#include "stdio.h"\n#include "twice.cpp"', [], ["twice.cpp"]),
    ],
)
def test_the_jury_is_warned_unless_one_name_is_certain(tmp_path, driver, text, solutions, names):
    language = language_of(driver)
    files = {f"submissions/accepted/{name}": "" for name in solutions}

    package = package_with(tmp_path, files | {f"include/{language.family}/{driver}": text})

    assert package.source_names(language) == names
    assert warnings_of(package) == ([] if len(names) == 1 else ["name of the source"])


def test_one_of_several_files_of_unit_tests_keeps_its_name(tmp_path, runner):
    tests = "def test_bus():\n    import bus\n    assert bus.fare == 2\ndef test_taxi():\n    import taxi\n    assert taxi.fare == 3"
    layout = json.dumps({"tests": ["test_fares.py"], "expected": ["bus.py", "taxi.py"]})
    package, _ = converted(tmp_path, {"test_fares.py": tests, LAYOUT_FILE: layout})

    assert runner.judge(package, "fare = 3", "taxi.py").score == 1
