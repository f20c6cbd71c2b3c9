"""A standard package of Polygon, generated in the sandbox, becomes what its full package is converted to."""

import json
import os
import random

import pytest

from contests.importing.generating.filling import fill_in_tests
from runners.agent.client.claim import Claim
from runners.agent.client.responses import Refused, Unreachable
from runners.agent.errors import InfrastructureFailure, Invalid, Unjudgeable
from runners.agent.jobs.generate import result
from runners.agent.packages.icpc.generating_plan import PLAN_FILE
from runners.agent.packages.icpc.package import read_package
from runners.agent.sandbox.memfd import Blob
from runners.agent.worker.send_report import Courier
from tests.support.harness import needs
from tests.support.problems import converted_problems
from tests.support.problems.dropping import archive
from tests.support.problems.foreign_problems import ADD, converted
from tests.support.problems.standard_packages import GENERATED, full, standard

pytestmark = pytest.mark.quick

VALIDATOR = '<validators><validator><source path="files/val.py"/></validator></validators>'
FROM_FILES = '<test sample="true"/><test cmd="gen" from-file="2"/><test cmd="gen" from-file="3"/>'
WRITES_FILES = 'open("2", "w").write("20 30\\n")\nopen("03", "w").write("400 500\\r\\n")\nprint("done")'
SCORED = {
    "tests": '<test sample="true" group="0"/><test cmd="gen 20 30" group="1" points="30"/><test cmd="gen 400 500" group="2"/>',
    "groups": '<group name="2" points="70" points-policy="complete-group"><dependencies><dependency group="1"/></dependencies></group>',
}
EXAMPLE = {"statements/english/example.01": "1 2\n", "statements/english/example.01.a": "3\n"}


@pytest.fixture(scope="module")
def runner(tmp_path_factory):
    needs.sandbox()
    return converted_problems.Runner(tmp_path_factory.mktemp("runner"), f"g{os.getpid()}")


def contents(root):
    return {str(path.relative_to(root)): path.read_bytes() for path in root.rglob("*") if path.is_file()}


def generated(runner, folder, files):
    """Return the files of the completed package, and the notes."""
    root, notes = converted_problems.generate(runner, folder, files)
    return contents(root), notes


def filled(folder, files, supplied):
    package, _ = converted(folder, files)
    (folder / "tests.zip").write_bytes(archive(supplied))
    return package.root, fill_in_tests(package.root, folder / "tests.zip")


def data_of(files):
    return {name: text for name, text in files.items() if name.startswith("data/")}


KINDS = {
    "arguments": ({}, {}),
    "groups and points": (SCORED, EXAMPLE),
    "several files": ({"tests": FROM_FILES}, {"files/gen.py": WRITES_FILES}),
    "a range in the command": (
        {"tests": '<test sample="true"/>' + '<test cmd="gen > {2-3}"/>' * 2},
        {"files/gen.py": WRITES_FILES},
    ),
    "a module and a data file": (
        {"resources": '<file path="files/pairs.py"/><file path="files/end.txt"/>'},
        {
            "files/gen.py": "import pairs\nprint(pairs.LINE, end=open('end.txt').read())",
            "files/pairs.py": "import sys\nLINE = ' '.join(sys.argv[1:])",
            "files/end.txt": "\n",
        },
    ),
    "needless spaces and a validator": (
        {"assets": VALIDATOR, "more": '<properties><property name="tests-wellformed" value="true"/></properties>'},
        {
            "files/gen.py": "import sys\nprint('', *sys.argv[1:], '', sep='  ', end='')",
            "files/val.py": "import re, sys\nassert re.fullmatch(r'\\d+ \\d+\\n', sys.stdin.read())",
        },
    ),
    "files for input and output": (
        {"judging": 'input-file="sum.in" output-file="sum.out"'},
        {"solutions/main.py": "print(sum(map(int, open('sum.in').read().split())), file=open('sum.out', 'w'))"},
    ),
    "interactive": (
        {"assets": '<interactor><source path="files/talk.py"/></interactor>'},
        {"files/talk.py": "import sys\nprint(open(sys.argv[1]).read(), end='', flush=True)\nprint(input(), file=open(sys.argv[2], 'w'))"},
    ),
}


@pytest.mark.exhaustive
@pytest.mark.sandbox
@pytest.mark.parametrize(("settings", "files"), KINDS.values(), ids=KINDS)
def test_the_generated_package_equals_the_converted_full_one(runner, tmp_path, settings, files):
    made, notes = generated(runner, tmp_path / "standard", standard(**settings) | files)

    assert made == contents(converted(tmp_path / "full", full(**settings) | files)[0].root)
    assert "warning" not in notes


@pytest.mark.exhaustive
@pytest.mark.sandbox
@pytest.mark.languages("cpp")
def test_cpp_gets_its_headers_and_means_what_it_meant_on_windows(runner, tmp_path):
    files = standard(generator="gen.cpp", solution="main.cpp", kind="cpp.g++17") | {
        "files/testlib.h": "#include <cstdio>\n",
        "files/gen.cpp": '#include "testlib.h"\nint main(int, char** words) { printf("%s %s\\n", words[1], words[2]); }',
        "solutions/main.cpp": '\ufeff#include <cstdio>\nint main() {\n#ifndef ONLINE_JUDGE\nfreopen("my.txt", "r", stdin);\n#endif\n'
        'long long a, b; scanf("%I64d %I64d", &a, &b); printf("%I64d\\n", a + b); }',
    }

    made, notes = generated(runner, tmp_path / "standard", files)

    assert data_of(made) == data_of(contents(converted(tmp_path / "full", full())[0].root))
    assert "solutions/main.cpp has %I64d" in notes


@pytest.mark.exhaustive
@pytest.mark.sandbox
@pytest.mark.languages("java")
def test_a_generator_in_java_writes_files(runner, tmp_path):
    source = """import java.nio.file.*;
    public class gen { public static void main(String[] words) throws Exception {
        Files.writeString(Path.of("2"), "20 30\\n");
        Files.writeString(Path.of("3"), "400 500\\n");
    } }"""

    made, _ = generated(runner, tmp_path / "standard", standard(tests=FROM_FILES, generator="gen.java") | {"files/gen.java": source})

    assert made == contents(converted(tmp_path / "full", full())[0].root)


@pytest.mark.exhaustive
@pytest.mark.sandbox
@pytest.mark.parametrize(
    ("files", "message"),
    [
        (standard() | {"files/gen.py": "exit('n is too large')"}, r"Test 2: the generator \(gen 20 30\) .* exit code 1.\nn is too large"),
        (standard() | {"files/gen.py": "print 1"}, "(?s)gen.py does not compile.*SyntaxError"),
        (standard() | {"files/gen.py": "pass"}, "Test 2: .* printed nothing"),
        (standard(tests=FROM_FILES) | {"files/gen.py": "open('2', 'w').write('1 1')"}, "Test 3: .* did not write the file 3"),
        (standard(assets=VALIDATOR) | {"files/val.py": "exit('a > 9')"}, "(?s)Test 2: the validator val.py .*a > 9"),
        (standard() | {"solutions/main.py": "1 / 0"}, "(?s)Test 1: the solution main.py .*ZeroDivisionError"),
        (standard(judging='output-file="sum.out"'), "Test 1: the solution main.py did not leave .*sum.out"),
        (standard(**KINDS["interactive"][0]) | {"files/talk.py": "print(1, 2)\nexit('wrong')"}, "(?s)the interactor talk.py .*wrong"),
    ],
)
def test_a_failure_names_the_test_and_has_the_program_s_message(runner, tmp_path, files, message):
    with pytest.raises(Unjudgeable, match=message):
        generated(runner, tmp_path, files)


@pytest.mark.parametrize(
    ("files", "message"),
    [
        (standard() | {"tests/01": None}, "tests/01 is missing. It has no generator"),
        (standard() | {"files/gen.py": None}, "files/gen.py is missing"),
        (standard(generator="other.py"), "need the generator gen,"),
        (standard(kind="python.2"), r"generator gen.py is in a language that runners lack \(python.2\)"),
        (standard(tests='<test/><test cmd="gen" from-file="../x"/><test cmd="gen"/>'), "not the plain name of a file"),
        (full() | {"tests/02.a": None, "problem.xml": full()["problem.xml"].replace("main", "rejected")}, "no main solution"),
    ],
)
def test_a_package_that_cannot_be_generated_is_refused_at_once(tmp_path, files, message):
    with pytest.raises(Invalid, match=message):
        converted(tmp_path, files)


def test_a_package_with_placeholders_cannot_be_judged(tmp_path):
    package, _ = converted(tmp_path, standard())

    with pytest.raises(Invalid, match="not generated yet"):
        package.configured({})


@pytest.mark.parametrize("path", ["problem.yaml", "data/../problem.yaml", "data/none.ans"])
def test_a_plan_can_name_only_the_package_s_tests(tmp_path, path):
    root = converted(tmp_path, standard())[0].root
    plan = json.loads((root / PLAN_FILE).read_text())
    plan["tests"][0]["answers"] = [path]
    (root / PLAN_FILE).write_text(json.dumps(plan))

    with pytest.raises(Invalid, match="is not a file in data/"):
        read_package(root)


@pytest.mark.parametrize(
    ("supplied", "message"),
    [
        (GENERATED | {"problem.yaml": "name: Other"}, "other files than the tests"),
        (GENERATED | {"1.in": "5 5\n"}, "other files than the tests"),
        ({name: text for name, text in GENERATED.items() if name != "3.ans"}, "lacks 3.ans"),
    ],
)
def test_the_runner_s_zip_must_have_the_missing_files_and_no_others(tmp_path, supplied, message):
    with pytest.raises(Invalid, match=message):
        filled(tmp_path, standard(), supplied)


def test_an_answer_that_differs_from_the_statement_s_is_a_warning(tmp_path):
    _, notes = filled(tmp_path, standard() | EXAMPLE, GENERATED | {"1.ans": "4\n"})

    assert "warning: The generated answer of test 1 differs" in notes[0]


@pytest.mark.gate
def test_programs_may_write_twice_the_largest_generated_answer(tmp_path):
    root, _ = filled(tmp_path, standard(), GENERATED | {"3.ans": "1" * (33 << 20)})

    assert read_package(root).limits.output_bytes == 66 << 20


def test_another_correct_solution_stands_in_for_a_main_one_in_python_2(tmp_path):
    other = '<solutions><solution tag="accepted"><source path="solutions/new.py" type="python.3"/></solution></solutions>'
    files = full(kind="python.2", assets=other) | {"tests/02.a": None, "solutions/new.py": ADD}

    assert "solutions/new.py computes the answers" in converted(tmp_path, files)[1]


def test_a_large_result_goes_in_parts_and_has_a_limit(monkeypatch):
    monkeypatch.setattr(result, "PART_BYTES", 1 << 20)
    monkeypatch.setenv("ASSIZE_MAX_PACKAGE_MB", "4")
    parts, blob = {}, Blob.of(random.Random(1).randbytes(3 << 20))

    with result.zipped_in_parts(parts.__setitem__) as store:
        store("1.in", blob)
        with pytest.raises(Unjudgeable, match="limit of 4 MB"):
            store("2.in", blob)
    blob.close()

    assert list(parts)[:2] == ["tests-1", "tests-2"]
    assert max(map(len, parts.values())) < 3 << 20


class FailingApi:
    """A server that answers each try to attach with the next of these errors."""

    def __init__(self, *errors):
        self.errors = list(errors)

    def upload(self, name, data):
        return "file"

    def is_answering(self, *job):
        return True

    def attach(self, *job, **file):
        raise self.errors.pop(0)


def test_a_part_whose_answer_was_lost_counts_and_a_refused_one_fails_the_job():
    api = FailingApi(Unreachable("lost"), Refused(409, "attempt.file.duplicate", ""), Refused(413, "file.tooLarge", ""))
    courier, claim = Courier(api, pause=lambda _: True), Claim("job", "token", 60, {})

    courier.attach_now(claim, "tests-1", b"PK")

    with pytest.raises(InfrastructureFailure, match="did not take tests-2"):
        courier.attach_now(claim, "tests-2", b"PK")
