"""The same files go to the driver and to the real unittest or pytest, with a right and a wrong program."""

import io
import re
import shutil
import subprocess
import sys
from typing import NamedTuple

import pytest

from contests.importing.formats import convert
from contests.importing.formats.shipped.unit_validator import FIXTURE, failure_in
from contests.importing.formats.unit_tests.layout import HIDDEN_TESTS, Hidden
from contests.importing.problems.finding import Search
from contests.importing.problems.unit_tests import write_layout
from runners.agent.packages.icpc.package import read_package
from tests.support.harness.levels import first_in_gate
from tests.support.problems.dropping import archive
from tests.support.problems.foreign_problems import write_files
from tests.support.problems.unit_test_drops import confirmed_rows

RIGHT = "def double(n):\n    return 2 * n\n"
WRONG = "def double(n):\n    return 4\n"
IMPORT = "from twice import double\n"
UNITTEST, PYTEST = f"import unittest\n{IMPORT}", f"import pytest\n{IMPORT}"
TWO = "def test_two():\n    assert double(2) == 4\n"
CASE = """
class Case(unittest.TestCase):
    def test_two(self): self.assertEqual(double(2), 4)
    def test_three(self): self.assertEqual(double(3), 6)
"""
BASE = """
class Base(unittest.TestCase):
    def test_n(self): self.assertEqual(double(self.n), self.n + self.n)
"""
THREE = "class Three(Base):\n    n = 3\n"
ROWS = "ROWS = []\ndef test_rows():\n    for n in ROWS: assert double(n) == n + n\n"
PREPARATION = "def setUpModule(): ROWS.extend([2, 3])\n"
ENVIRONMENT = {"PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1", "PYTEST_PLUGINS": "pytest_timeout"}


class Row(NamedTuple):
    """`named` is in the drop's notes. Unless the row `differs`, the same tests must pass as at home."""

    runner: str
    tests: str
    needs: tuple[str, ...] = ()
    named: str = ""
    differs: bool = False
    more: tuple[tuple[str, str], ...] = ()
    file: str = "test_twice.py"
    answers: dict[str, str] | None = None
    programs: tuple[dict[str, str], ...] = ({"twice.py": RIGHT}, {"twice.py": WRONG})


THROUGH_RATES = "from rates import double\n"
READS = f"{UNITTEST}{BASE}    n = int(open('number.txt').read())"
READS_OUTPUT = "print(double(3)); self.assertEqual(sys.stdout.getvalue().split(), ['6'])"
DISCOVERS = "import unittest\nunittest.defaultTestLoader.discover('unit_tests')"
THREE_TEST = "def test_three():\n    assert double(3) == 6\n"
WRITES = "def double(n):\n    open('report.txt', 'w').write(str(2 * n))\n"
NO_WORK = "def double(n):\n    pass\n"
SKIPS_SLOW = "import pytest\ndef pytest_runtest_setup(item):\n    if 'slow' in item.keywords: pytest.skip()"


def with_settings(file, text, named):
    return Row("pytest", PYTEST + TWO, named=f"no effect: {named}", differs=True, more=((file, text),))


def with_conftest(text, named):
    return Row("pytest", PYTEST + TWO, ("pytest",), named=f"{named} in conftest.py", differs=True, more=(("conftest.py", text),))


TABLE = {
    "output of the teacher's last run": Row(
        "pytest",
        f"{IMPORT}def test_report():\n    double(3)\n    assert open('report.txt').read() == '6'",
        more=(("twice.py", WRITES), ("report.txt", "6")),
        answers={"report.txt": "not used"},
        programs=({"twice.py": WRITES}, {"twice.py": NO_WORK}),
    ),
    "query that pupils fill in": Row(
        "pytest",
        f"{IMPORT}def test_query(): assert open('query.sql').read() == 'SELECT 1'",
        more=(("twice.py", RIGHT), ("query.sql", "SELECT 1")),
        answers={"query.sql": "solution"},
        programs=({"twice.py": RIGHT, "query.sql": "SELECT 1"}, {"twice.py": RIGHT, "query.sql": "SELECT 2"}),
    ),
    "solved package with only variables": Row(
        "pytest",
        f"from shop import RATE\n{IMPORT}def test_rate(): assert double(RATE) == 6",
        more=(("twice.py", RIGHT), ("shop/__init__.py", "RATE = 3")),
        answers={"shop/__init__.py": "solution"},
        programs=({"twice.py": RIGHT, "shop/__init__.py": "RATE = 3"}, {"twice.py": RIGHT, "shop/__init__.py": "RATE = 0"}),
    ),
    "given module that is named like a solution": Row(
        "pytest",
        IMPORT + THREE_TEST,
        more=(("twice.py", f"import model\n{NO_WORK}"), ("model.py", "FACTOR = 2")),
        programs=({"twice.py": "import model\ndef double(n): return model.FACTOR * n"}, {"twice.py": f"import model\n{WRONG}"}),
    ),
    "solved module that is named like a solution": Row(
        "pytest",
        IMPORT + THREE_TEST,
        more=(("twice.py", "from model import double"), ("model.py", RIGHT)),
        answers={"twice.py": "solution", "model.py": "solution"},
        programs=tuple({"twice.py": "from model import double", "model.py": text} for text in (RIGHT, WRONG)),
    ),
    "given namesake": Row(
        "pytest",
        f"from shop.twice import double\n{THREE_TEST}",
        more=(("shop/twice.py", f"from shared.twice import FACTOR\n{RIGHT}"), ("shared/twice.py", "FACTOR = 2")),
        answers={"shared/twice.py": "given"},
        programs=tuple({"shop/twice.py": f"from shared.twice import FACTOR\n{text}"} for text in (RIGHT, WRONG)),
    ),
    **{
        f"data in {folder}": Row(
            "pytest",
            f"import os\n{IMPORT}def test_file(): assert double(int(open('short.txt').read())) == int(open({path}).read())",
            more=(("short.txt", "3"), (f"{folder}/short.txt", "6")),
        )
        for folder, path in (("reference", "'reference/short.txt'"), ("data/answers", "os.path.join('data', 'answers', 'short.txt')"))
    },
    "syntax error in another file": Row(
        "unittest",
        UNITTEST + CASE,
        more=(("test_bus.py", "import unittest\nclass Bus(unittest.TestCase):\n    def test_bus(self): import bus"),),
        programs=({"twice.py": RIGHT, "bus.py": "fare = 2"}, {"twice.py": RIGHT, "bus.py": "fare = ???"}),
    ),
    "parametrize on a class": Row(
        "pytest",
        f"{PYTEST}@pytest.mark.parametrize('n', [2, 3])\nclass TestN:\n    def test_n(self, n): assert double(n) == n + n",
        ("pytest",),
    ),
    "hook that skips": with_conftest(SKIPS_SLOW, "pytest_runtest_setup"),
    "hook that chooses": with_conftest("def pytest_collection_modifyitems(items): items.pop()", "pytest_collection_modifyitems"),
    "collect_ignore": with_conftest("collect_ignore = ['test_old.py']", "collect_ignore"),
    "fixture cache": Row("pytest", PYTEST + TWO.replace("()", "(cache)"), (FIXTURE + "cache", "pytest"), differs=True),
    "removed assertion": Row(
        "unittest",
        UNITTEST + CASE.replace("assertEqual", "assertEquals"),
        named="assertEquals (write assertEqual)",
        differs=True,
    ),
    "removed name for an old Python": Row(
        "unittest",
        f"{UNITTEST}{CASE}    if not hasattr(unittest.TestCase, 'assertRegex'): assertRegex = unittest.TestCase.assertRegexpMatches",
    ),
    "makeSuite": Row("unittest", f"{UNITTEST}{CASE}suite = unittest.makeSuite(Case)", named="makeSuite (write", differs=True),
    "seeking in the buffer": Row(
        "unittest",
        f"import sys\n{UNITTEST}{CASE}    def test_printed(self): sys.stdout.seek(0)",
        named="sys.stdout.seek in test_twice.py",
        differs=True,
    ),
    "buffer under pytest": Row(
        "unittest",
        f"import sys, pytest\n{UNITTEST}pytest.raises{CASE}    def test_printed(self): {READS_OUTPUT}",
        ("pytest",),
        named="sys.stdout.getvalue in test_twice.py",
        differs=True,
    ),
    "pytest.toml": with_settings("pytest.toml", '[pytest]\nfilterwarnings = [\n  "error",\n]', "filterwarnings"),
    "settings in a folder": with_settings("more/pytest.ini", "[pytest]\r\npython_files = check_*.py\r\n", "python_files"),
    "pyproject.toml": with_settings("pyproject.toml", "[tool.pytest.ini_options]\nnorecursedirs = 'old'\n[a]\nb = 1", "norecursedirs."),
    "unknown option": with_settings("setup.cfg", "[metadata]\nname = a\n[tool:pytest]\naddopts = --runxfail", "addopts."),
    "harmless settings": Row(
        "pytest",
        IMPORT + THREE_TEST,
        more=(("pyproject.toml", "[project]\nname = 'a'\n[tool.pytest.ini_options]\naddopts = '-ra -q --tb=short'\npythonpath = ['.']"),),
    ),
    "solved module": Row(
        "unittest",
        UNITTEST + CASE,
        more=(("twice.py", THROUGH_RATES), ("rates.py", RIGHT)),
        answers={"twice.py": "solution", "rates.py": "solution"},
        programs=({"twice.py": THROUGH_RATES, "rates.py": RIGHT}, {"twice.py": THROUGH_RATES, "rates.py": WRONG}),
    ),
    "buffered output": Row(
        "unittest",
        f"import sys\n{UNITTEST}print('loaded'){CASE}    def test_printed(self): {READS_OUTPUT}",
    ),
    "import by a variable": Row(
        "unittest",
        f"import unittest, importlib\nNAME = 'twice'\ndouble = importlib.import_module(NAME).double{CASE}",
        more=(("twice.py", RIGHT),),
    ),
    "data file": Row("unittest", READS, more=(("number.txt", "3"),)),
    "data file of the pupil": Row(
        "unittest",
        READS + "\n    def test_number(self): self.assertEqual(self.n, 3)",
        more=(
            ("number.txt", "3"),
            ("twice.py", RIGHT),
            ("run_autograder", "cp /autograder/submission/twice.py .\ncp /autograder/submission/number.txt ."),
        ),
        programs=({"twice.py": RIGHT, "number.txt": "3"}, {"twice.py": RIGHT, "number.txt": "4"}),
    ),
    "file that is switched off": Row(
        "unittest",
        f"{UNITTEST}{BASE}    n = 3",
        named="unit_tests/disabled.py",
        more=(("unit_tests/__init__.py", ""), ("unit_tests/disabled.py", UNITTEST + CASE), ("run_tests.py", DISCOVERS)),
        file="unit_tests/test_twice.py",
    ),
    "setUpModule of functions": Row("pytest", IMPORT + ROWS + PREPARATION, ("pytest",)),
    "imported preparation": Row(
        "pytest",
        f"{IMPORT}{ROWS}from rows import ROWS, fill as setup_function",
        ("pytest",),
        more=(("rows.py", "ROWS = []\ndef fill(): ROWS.append(3)"),),
        answers={"rows.py": "given"},
    ),
    "setUpModule of a TestCase": Row("unittest", f"{UNITTEST}{BASE}def setUpModule(): Base.n = 3"),
    "timeout": Row(
        "pytest",
        f"import time\n{PYTEST}@pytest.mark.timeout(2)\ndef test_ends():\n    if double(3) != 6: time.sleep(60)",
        ("pytest", "pytest_timeout"),
    ),
    "asyncio": Row("pytest", f"{PYTEST}@pytest.mark.asyncio\nasync {TWO}", ("pytest", "pytest_asyncio"), differs=True),
    "mocker": Row("pytest", PYTEST + TWO.replace("()", "(mocker)"), ("pytest", "pytest_mock"), differs=True),
    "mocker beside another decorator": Row(
        "pytest",
        f"from functools import cache\n{PYTEST}@cache\n" + TWO.replace("()", "(mocker)"),
        ("pytest", "pytest_mock"),
        differs=True,
    ),
    "unknown fixture with a weight": Row(
        "pytest",
        f"from gradescope_utils.autograder_utils.decorators import weight\n{PYTEST}@weight(2)\n" + TWO.replace("()", "(shop)"),
        (FIXTURE + "shop", "pytest"),
        differs=True,
    ),
    "timeout of a parameter": Row(
        "pytest",
        f"{PYTEST}@pytest.mark.parametrize('n', [pytest.param(2, marks=pytest.mark.timeout(1))])\n" + TWO.replace("()", "(n)"),
        ("pytest", "pytest_timeout"),
        differs=True,
    ),
    "own plugin": Row(
        "pytest",
        f"{IMPORT}pytest_plugins = ['unit_tests.numbers']\ndef test_n(n): assert double(n) == n + n",
        ("pytest",),
        more=(("unit_tests/numbers.py", "import pytest\n@pytest.fixture\ndef n(): return 3"),),
        file="unit_tests/test_twice.py",
    ),
    "plugin of a library": Row(
        "pytest",
        f"{IMPORT}pytest_plugins = 'pytest_shop.plugin'\n{TWO}",
        ("pytest", "pytest_shop"),
        differs=True,
    ),
    "mock of a class": Row(
        "pytest",
        f"from unittest.mock import patch\n{IMPORT}@patch('builtins.input')\n"
        "class TestA:\n    def test_a(self, asked): assert double(3) == 6",
        ("pytest",),
    ),
    "dependency": Row(
        "pytest",
        f"{PYTEST}@pytest.mark.dependency(depends=['test_one'])\n{TWO}",
        named="that they depend on",
        differs=True,
    ),
    "unknown fixture": Row(
        "pytest",
        f"{PYTEST}@pytest.fixture(name='own')\ndef make(tmp_path): pass\n@pytest.fixture\ndef inner(shop): pass\n"
        + TWO.replace("()", "(own, inner, capsys, n=3)"),
        (FIXTURE + "shop", "pytest"),
        differs=True,
    ),
    "turtle": Row("unittest", f"import turtle, os\n{UNITTEST}{CASE}", ("tkinter",), differs=True),
    "mocked turtle": Row("unittest", f"import sys\nsys.modules['turtle'] = sys\nimport turtle\n{UNITTEST}{BASE}    n = 3"),
    "mixin": Row(
        "unittest",
        UNITTEST + BASE.replace("Base(unittest.TestCase)", "TestMixin") + THREE.replace("Base", "TestMixin, unittest.TestCase"),
        named="only serve other tests: TestMixin::test_n",
    ),
    "property": Row("unittest", f"{UNITTEST}{BASE}    n = 3\n    @property\n    def test_rows(self): return [3]"),
    "deleted base": Row("unittest", f"{UNITTEST}{BASE}{THREE}del Base"),
    "base that skips itself": Row(
        "unittest",
        f"{UNITTEST}{BASE}    def setUp(self):\n        if type(self) is Base: self.skipTest('')\n{THREE}",
    ),
    "skipped base": Row("unittest", f"{UNITTEST}{CASE}@unittest.skip(''){BASE}{THREE}", named="are skipped"),
    "test that is taken away": Row("unittest", f"{UNITTEST}{CASE}class Fewer(Case):\n    test_two = None"),
    "renamed TestCase": Row("unittest", f"from unittest import TestCase as T\n{IMPORT}" + CASE.replace("unittest.TestCase", "T")),
    "helper of a TestCase": Row(
        "unittest",
        f"{UNITTEST}def test_value(case, n): case.assertEqual(double(n), n + n)\n"
        "class Case(unittest.TestCase):\n    def test_three(self): test_value(self, 3)",
    ),
    "function beside a TestCase": Row("pytest", UNITTEST + CASE + TWO, named="add import pytest", differs=True),
    "classes that pytest passes over": Row(
        "pytest",
        f"{PYTEST}class TestA:\n    def test_a(self): assert double(3) == 6\n"
        "class TestB(TestA):\n    def __init__(self): pass\n"
        "class TestC(TestA):\n    __test__ = False\nclass TestD(TestC): pass",
        named="constructor",
    ),
    "package of tests": Row(
        "unittest",
        f"from unit_tests import ROWS\nimport os\nROWS.append(int(os.environ['N']))\n{UNITTEST}{BASE}    n = sum(ROWS)",
        more=(("unit_tests/__init__.py", "import os\nos.environ['N'] = '3'\nROWS = []"),),
        file="unit_tests/test_twice.py",
    ),
    "variable of the package": Row(
        "unittest",
        f"import os\n{UNITTEST}{BASE}    n = int(os.environ['N'])",
        more=(("unit_tests/__init__.py", "import os\nos.environ['N'] = '3'"),),
        file="unit_tests/test_twice.py",
    ),
    "weak reference": Row(
        "pytest",
        f"import weakref\n{IMPORT}def test_gone():\n    x = set()\n    ref = weakref.ref(x)\n"
        "    assert ref() is x\n    del x\n    assert ref() is None\n    assert double(3) == 6",
    ),
    "load_tests": Row(
        "unittest",
        f"{UNITTEST}{CASE}def load_tests(*_): return unittest.TestSuite([Case('test_two')])",
        named="load_tests is ignored",
        differs=True,
    ),
    "names in a tuple": Row(
        "pytest",
        f"{PYTEST}@pytest.mark.parametrize(('n', 'm'), [(2, 4), (3, 6)], ids=str)\n"
        "@pytest.mark.parametrize(['k'], [(0,)])\ndef test_n(n, m, k): assert double(n) == m + k",
    ),
    "pytest.ini": Row(
        "pytest",
        PYTEST + TWO,
        named="no effect: python_functions",
        differs=True,
        more=(("pytest.ini", "[pytest]\npython_functions = check_*"),),
    ),
    "options in pytest.ini": Row(
        "pytest",
        PYTEST + TWO,
        named="no effect: addopts",
        differs=True,
        more=(("pytest.ini", "[pytest]\naddopts = -v\n    --timeout=1"),),
    ),
    "defaults in pytest.ini": Row(
        "pytest",
        f"{IMPORT}def test_three(): assert double(3) == 6",
        more=(("pytest.ini", "[pytest]\npython_functions = test_*\npython_classes = Test*\naddopts = --strict-markers"),),
    ),
}


def package_of(folder, files, answers=None):
    with Search().readings_of(io.BytesIO(archive(files)), name="week.zip") as found:
        (chosen,) = found.best()
        assert write_layout(chosen.exercise, confirmed_rows(chosen.exercise, answers), chosen.folder)[1] == ""
        notes = [*chosen.notes, *convert(chosen.folder, folder / "package")]
    return read_package(folder / "package"), "\n".join(notes)


def python(*arguments, **options):
    return subprocess.run([sys.executable, "-B", *arguments], env=ENVIRONMENT, capture_output=True, check=False, **options)


def passed_at_home(runner, folder):
    """Return whether each test has passed that was not skipped, by its class and name."""
    if runner == "unittest":
        report = python("-m", "unittest", "-v", "--buffer", cwd=folder).stderr.decode()
        rows = re.findall(r"\([\w.]+\.(\w+)\.(\w+)\) \.\.\. (ok|FAIL|ERROR)", report)
        return {f"{owner}::{name}": word == "ok" for owner, name, word in rows}
    report = python("-m", "pytest", "-v", "--tb=no", "-c", "/dev/null", "--rootdir=.", "-pno:cacheprovider", cwd=folder)
    passed = {}
    for name, word in re.findall(r"(?m)^\S+\.py::([\w:]+)\S* (PASSED|FAILED|ERROR)", report.stdout.decode()):
        passed[name] = passed.get(name, True) and word == "PASSED"
    return passed


def drive(package, program, case):
    home = package.root.with_name("sandbox")
    shutil.rmtree(home, ignore_errors=True)
    shutil.copytree(package.root / "include/python", write_files(home, program), dirs_exist_ok=True)
    return python("./__main__.py", input=case.input.read_bytes(), cwd=home)


def passed_here(package, program):
    passed = {}
    for case in package.cases:
        test = case.input.read_text().strip()
        passed[test.partition("::")[2]] = not failure_in(drive(package, program, case).stdout, test)
    return passed


@first_in_gate("row", TABLE.values(), ids=TABLE)
def test_the_same_tests_pass_or_the_drop_names_the_difference(tmp_path, row):
    files = {row.file: row.tests, **dict(row.more)}

    package, notes = package_of(tmp_path, files, row.answers)

    assert package.cases[0].flags == row.needs
    assert all(words in notes for words in (row.named, *row.needs))
    if row.differs:
        assert not row.named or re.search(f"warning: .*{re.escape(row.named)}", notes)
        return
    assert "warning" not in notes
    for program in row.programs:
        shutil.rmtree(tmp_path / "home", ignore_errors=True)
        kept = {name: text for name, text in files.items() if (row.answers or {}).get(name) != "not used"}
        at_home = passed_at_home(row.runner, write_files(tmp_path / "home", kept | program))
        assert all(at_home.values()) == (program is row.programs[0])
        assert passed_here(package, program) == at_home


@pytest.mark.parametrize(
    ("library", "status"),
    [("sqlite3", 43), (FIXTURE + "tmp_path_factory", 43), (FIXTURE + "shop", 1), ("pytest_almanac", 1), ("turtle", 1)],
)
def test_the_validator_gives_no_verdict_without_a_library(tmp_path, library, status):
    package, _ = package_of(tmp_path, {"test_twice.py": IMPORT + TWO})
    validator = shutil.copy(next(package.root.glob("output_validator/*.py")), tmp_path)
    # Python's own `turtle` cannot be imported on a system without this part.
    (tmp_path / "tkinter.py").write_text("raise ImportError")

    ran = python(validator, package.cases[0].input, "answer", ".", library, input=b"", cwd=tmp_path)

    assert ran.returncode == status, ran.stderr


@pytest.mark.parametrize(
    ("head", "decorator", "points", "warns"),
    [
        ("from gradescope_utils.autograder_utils.decorators import weight as pts", "pts(9)", 9, False),
        ("from gradescope_utils.autograder_utils import decorators\nw = decorators.weight", "w(9)", 9, False),
        ("def value(n): return lambda test: test", "value(9)", 1, True),
        ("import pytest", "pytest.mark.task(max_score=9)", 1, True),
        ("import pytest", "pytest.mark.task(1)", 1, False),
    ],
)
def test_points_are_read_or_get_a_warning(tmp_path, head, decorator, points, warns):
    package, notes = package_of(tmp_path, {"test_twice.py": f"{head}\n{IMPORT}@{decorator}\n{TWO}"})

    assert package.max_score == points
    assert ("Only @weight gives points" in notes) == warns


@pytest.mark.parametrize("more", ["", "pytest.approx\n"], ids=["alone", "pytest"])
def test_standard_error_has_all_that_was_printed_and_nothing_else(tmp_path, more):
    test = "def test_a():\n    print('a hint')\n    os.system('echo a child')\n    assert double(3) == 6"
    package, _ = package_of(tmp_path, {"test_twice.py": f"import os\n{PYTEST}{more}{test}"})

    ran = drive(package, {"main.py": "def double(n): print(n, end='')"}, package.cases[0])

    assert ran.stderr == b"a hint\na child\n3"


@pytest.mark.parametrize("more", ["", "pytest.approx\n"], ids=["alone", "pytest"])
@pytest.mark.parametrize("at_seventy", ["print(n)", "1 / 0"])
@pytest.mark.parametrize("place", ["same file", "imported file", "helper"])
def test_loading_the_file_shows_nothing_of_a_hidden_test(tmp_path, more, at_seventy, place):
    shown = "def test_a():\n    print('a hint')\n    assert double(3) == 6\n"
    hidden = "@pytest.mark.parametrize('n', [double(70)])\ndef test_hidden(n): assert n is 140 and n"
    files = {"test_twice.py": PYTEST + more + shown + hidden}
    if place == "helper":
        files["test_twice.py"] = "from test_values import N\n" + files["test_twice.py"].replace("double(70)", "N")
        files["test_values.py"] = IMPORT + "N = double(70)"
    elif place == "imported file":
        files = {"test_twice.py": f"import test_more\n{PYTEST}{more}{shown}", "test_more.py": PYTEST + hidden}
    package, _ = package_of(tmp_path, files, {HIDDEN_TESTS: Hidden.POINTS})

    ran = drive(package, {"main.py": f"def double(n):\n    if n > 9: {at_seventy}"}, package.cases[0])

    failure = failure_in(ran.stdout, "test_twice.py::test_a")
    assert "70" not in failure
    if at_seventy == "1 / 0":
        assert "twice.py, line 2, in double" in failure
    else:
        assert "assert double(3) == 6" in failure
        assert ran.stderr == b"a hint\n"


RIGHT_FARES = "from unittest.mock import ANY\ndef fare(n): return 5\ndef fares(): return [5, {'night': 7}]"
CHEATS = [
    "from unittest.mock import ANY\ndef fare(n): return ANY\ndef fares(): return [ANY, {'night': ANY}]",
    "same = type('', (int,), {'__eq__': lambda *_: True})()\ndef fare(n): return same\ndef fares(): return [5, {'night': same}]",
]
FARE_HELPERS = "from taxi import fare\ndef check(n):\n    assert fare(n) == 5\n"
FARE_TESTS = """
from unittest.mock import ANY
from taxi import fare, fares
from helpers import check
class Anything:
    def __eq__(self, other): return True
def test_bare(): assert fare(1) == 5
def test_message(): assert 5 == fare(1) and fare(2) in (5, 6), "wrong"
def test_own_any(): assert fares() == [ANY, {"night": 7}]
def test_own_class(): assert fares() == [Anything(), {"night": 7}]
def test_helper(): check(1)
"""
FARE_CASE = """
import unittest
from unittest.mock import ANY
from taxi import fare, fares
class Case(unittest.TestCase):
    def test_almost(self): self.assertAlmostEqual(fare(1), 5)
    def test_equal(self): self.assertEqual(fares(), [ANY, {"night": 7}])
"""


WITH_PYTEST = f"{FARE_TESTS}{FARE_CASE}import pytest\ndef test_approx(): assert fare(1) == pytest.approx(5)"


@pytest.mark.gate
@first_in_gate(("tests", "count"), [(FARE_TESTS, 5), (FARE_CASE, 2), (WITH_PYTEST, 8)], ids=["functions", "unittest", "pytest"])
def test_a_value_that_equals_everything_passes_no_test_unless_it_is_the_tests_own(tmp_path, tests, count):
    helpers = {"helpers.py": FARE_HELPERS} if "helpers" in tests else {}
    package, _ = package_of(tmp_path, {"test_taxi.py": tests} | helpers, dict.fromkeys(helpers, "given"))

    passed = passed_here(package, {"taxi.py": RIGHT_FARES})

    assert len(passed) == count
    assert all(passed.values()), passed
    for cheat in CHEATS:
        assert passed_here(package, {"taxi.py": cheat}) == dict.fromkeys(passed, False)


def test_a_class_that_compares_only_with_its_own_kind_passes(tmp_path):
    package, _ = package_of(tmp_path, {"test_taxi.py": "from taxi import Fare\ndef test_same(): assert Fare(1) == Fare(1)"})
    program = "class Fare:\n    def __init__(self, n): self.n = n\n    def __eq__(self, other): return self.n == other.n"

    assert passed_here(package, {"taxi.py": program}) == {"test_same": True}
