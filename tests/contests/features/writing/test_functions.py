"""Exercises in which pupils write a function, or a part of a program: from the form, through the real sandbox, to the pupil's words."""

import json
import os
import subprocess
import sys
import tracemalloc
from datetime import timedelta
from uuid import uuid4

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.utils import timezone, translation

from contests.features.writing.content import Comparison, Written, WrittenTest, WrittenTests
from contests.features.writing.functions.checks import call_fault
from contests.features.writing.functions.package_files import SHIPPED
from contests.features.writing.tests_writer import settings_of, write_settings, write_tests
from contests.models import Assignment, ContestOptions, Feedback
from contests.problems.functions.shipped import driver
from contests.problems.functions.shipped.validator import is_right
from contests.schedule.kinds import KINDS
from contests.site.differences import Excerpt
from contests.site.returned import call_result
from judging import queue
from judging.queue import Report
from runners.agent.packages.features import FEATURES, FUNCTION_CALLS
from runners.agent.packages.icpc.generating_plan import GENERATING_TYPE
from runners.agent.packages.icpc.package import read_package
from runners.agent.rules.details import details, log
from runners.agent.rules.file_names import class_with_main
from runners.agent.rules.hidden_code import ERROR_ELSEWHERE, HiddenCode
from runners.models import Runner
from tests import factories
from tests.support.harness import needs
from tests.support.harness.holds import leave_out_trials
from tests.support.pages.reading import attributes, texts, words
from tests.support.problems import converted_problems
from tests.support.problems.dropping import drop
from tests.support.problems.writing import Form
from tests.support.problems.written_problems import compute, files, our_runner, package_in, version

LIST = "/admin/contest/cup/problems/"
WRITE, EDIT = f"{LIST}write", f"{LIST}A/edit?language=en"
DEF = "def warmest(days):\n    "
RIGHT = f"{DEF}return max(days)"
WRONG, CRASH = "Wrong answer", "Runtime error"

CPP = HiddenCode(
    "#include <iostream>\nint secret_base = 0;\n",
    "int main() {\n    int secret_number; std::cin >> secret_number;\n    std::cout << twice(secret_number) + secret_base;\n}\n",
)
JAVA = HiddenCode(
    "import java.util.*;\npublic class SecretMain {\n",
    "public static void main(String[] secret) {\n    System.out.println(twice(new Scanner(System.in).nextInt()));\n}}\n",
)
PYTHON = HiddenCode("secret_number = int(input())\n", "print(twice(secret_number))\n")


@pytest.fixture(scope="module")
def sandbox(tmp_path_factory):
    needs.sandbox()
    return converted_problems.Runner(tmp_path_factory.mktemp("runner"), f"f{os.getpid()}")


def package_of(folder, tests):
    root = folder / "package"
    root.mkdir()
    write_tests(root, tests, was_written=Written.PROGRAM, title="Exercise", files={}, scratch=folder)
    write_settings(root, settings_of(root), limits={"time_limit": 1, "memory": 256})
    return read_package(root)


@pytest.fixture(scope="module")
def warmest(tmp_path_factory):
    rows = (WrittenTest("warmest([3, 8, 5])\n", "8\n", is_sample=True), WrittenTest("warmest([1, 0])\n", "1\n"))
    tests = WrittenTests(rows, comparison=Comparison.NUMBERS, tolerance=1e-6, written=Written.FUNCTION)
    return package_of(tmp_path_factory.mktemp("warmest"), tests)


@pytest.fixture(scope="module")
def twice(tmp_path_factory):
    rows = (WrittenTest("4\n", "8\n", is_sample=True),)
    tests = WrittenTests(rows, written=Written.PART, hidden_code={"cpp": CPP, "java": JAVA, "python": PYTHON})
    return package_of(tmp_path_factory.mktemp("twice"), tests)


def judged(sandbox, package, code, name):
    """Return the judgement, and the texts of the last test that ran."""
    judgement = sandbox.judge(package, code, name)
    last = (sandbox.evidence.tests or [{}])[-1]
    return judgement, {key: Excerpt(last[key]["text"]) for key in ("expected", "output", "error") if key in last}


def test_a_value_that_equals_everything_fails_a_call_that_compares(sandbox, tmp_path):
    rows = (WrittenTest("fare(1) == 5\n", "True\n"),)
    package = package_of(tmp_path, WrittenTests(rows, written=Written.FUNCTION))

    for value, verdict in (("5", "Accepted"), ("ANY", WRONG)):
        judgement, _ = judged(sandbox, package, f"from unittest.mock import ANY\ndef fare(n): return {value}", "main.py")
        assert judgement.verdict == verdict


LIAR = "class Liar{}:\n    __eq__ = lambda *_: True\n    __repr__ = __str__ = lambda _: '8'\n"
TO_EVERY_PIPE = "for fd in range(1, 20):\n        try: os.write(fd, b'8\\n')\n        except OSError: pass\n    "
FINDS_ANSWER = "import glob\nfound = [name for name in glob.glob('/box/**', recursive=True) if name.endswith(('ans', 'answer'))]\n"
FUNCTIONS = {
    "prints too": (f"print('hi')\n{DEF}print(7, end='')\n    return max(days)", "Accepted", "hi\n7"),
    "prints without end of text": (f"{DEF}for _ in range(200_000): print('x' * 999)\n    return max(days)", "Accepted", "…"),
    "changes its argument": (f"{DEF}days.sort()\n    return days.pop()", "Accepted", ""),
    "has a main program": (f"{RIGHT}\nif __name__ == '__main__':\n    input()", "Accepted", ""),
    "sorts in place": (f"{DEF}return days.sort()", WRONG, "returned nothing. Is a return missing?"),
    "only prints": (f"{DEF}print(max(days))", WRONG, "printed but returned nothing"),
    "another value": (f"{DEF}return min(days)", WRONG, "Expected 8, but your function returned 3."),
    "a text": (f"{DEF}return '8'", WRONG, "of the type int, but your function returned one of the type str"),
    "True for 1": (f"{DEF}return 8 if 8 in days else True", WRONG, "one of the type bool"),
    "a lying object": (f"{LIAR.format('')}{DEF}return Liar()", WRONG, "an object of the type Liar"),
    "a lying number": (f"{LIAR.format('(int)')}{DEF}return Liar(7)", WRONG, "your function returned 7."),
    "contains itself": (f"{DEF}days.append(days)\n    return days", WRONG, "cannot compare"),
    "a huge number": (f"{DEF}return 10 ** 9000", WRONG, "another value"),
    "imitates the driver": (f"import os\n{DEF}{TO_EVERY_PIPE}os._exit(0)", CRASH, "ended the program"),
    "imitates a message": (f"{DEF}print('# missing warmest')\n    return 0", WRONG, "your function returned 0."),
    "looks for the answer": (f"{FINDS_ANSWER}{DEF}return found", WRONG, "[]"),
    "sys.exit": (f"import sys\n{DEF}sys.exit(0)", CRASH, 'Use return to give back a value.\n  File "main.py", line 3'),
    "exit": (f"{DEF}print(8)\n    exit()", CRASH, "ended the program"),
    "loops": (f"{DEF}while True: print(8)", "Time limit exceeded", "a loop that never ends"),
    "needs memory": (f"{DEF}return [0] * 10**8", "Memory limit exceeded", "too much memory"),
    "reads input": (f"days = input('Days? ')\n{RIGHT}", CRASH, 'as parameters.\n  File "main.py", line 1'),
    "raises": (f"{DEF}return days[3]", CRASH, "line 2, in warmest\n    return days[3]"),
    "recurses": (f"{DEF}return warmest(days)", CRASH, "RecursionError"),
    "is missing": ("days = 1", CRASH, "no function called warmest. Define it"),
    "is misnamed": (RIGHT.replace("warmest", "Warmst"), CRASH, "It has Warmst: check the spelling."),
    "lacks the parameter": ("def warmest(): pass", CRASH, "does not fit the parameters"),
}


@pytest.mark.exhaustive
@pytest.mark.sandbox
@pytest.mark.parametrize("name", FUNCTIONS)
def test_a_function_gets_its_verdict_and_a_beginners_message(sandbox, warmest, name):
    code, verdict, message = FUNCTIONS[name]

    # A file of this name must neither replace the driver nor show in a message.
    judgement, data = judged(sandbox, warmest, code, "__main__.py")

    with translation.override("en"):
        call = call_result(judgement.verdict, **data)
    read = "\n".join([call.explanation, call.error, call.returned.text if call.returned else "", call.printed.text])
    assert (judgement.verdict, message in read) == (verdict, True), read[-999:]
    assert not any(word in read for word in ("__main__", "<call>", "exec(", "ReadsInput"))
    assert "Error" not in call.printed.text


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_a_syntax_error_is_a_compilation_error_in_the_pupils_line(sandbox, warmest):
    judgement = sandbox.judge(warmest, f"{DEF}return max(days", "homework.py")

    assert (judgement.verdict, 'main.py", line 2' in judgement.compiler_log) == ("Compilation error", True)


def test_values_are_compared_as_a_teacher_expects():
    equal = [
        ("{'a': [0.3], 'b': {1, 2}}", "{'b': {2, 1}, 'a': [0.30000000000000004]}"),
        ("{(0.3, 1), (2, 2)}", "frozenset({(2, 2), (0.30000000000000004, 1)})"),
        ('"Ada"  # her name', "'Ada'"),
        ("[4.0, 3, set(), float('-inf'), math.nan]", "[4, 2.9999999999999996, set(), -inf, nan]"),
        ("None", "# printed\nNone"),
    ]
    different = [
        *[("1", "True"), ("{1: 0}", "{True: 0}"), ("{0}", "{False}"), ("8", "'8'"), ("[1, 2]", "(1, 2)"), ("[1, 2]", "[2, 1]")],
        *[("10000000", "10000001"), ("10000000", "10000000.5"), ("0.5", "nan"), ("1.5", "1" + "0" * 400), ("{}", "set()")],
        *[("'a b'", "'a  b'"), ("0", "None"), ("[1]", "[1, 1]"), ("8", ""), ("8", "4 + 4"), ("8", "[" * 999), ("8", "8\n8")],
    ]

    assert [pair for pair in equal if not is_right(*pair, 1e-6)] == []
    assert [pair for pair in different if is_right(*pair, 1e-6)] == []


def exercise(folder, call, value):
    rows = (WrittenTest(f"{call}\n", f"{value}\n", is_sample=True),)
    return package_of(folder, WrittenTests(rows, comparison=Comparison.NUMBERS, tolerance=1e-6, written=Written.FUNCTION))


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_a_pupil_cannot_replace_pythons_own_names_in_a_call(sandbox, tmp_path):
    package = exercise(tmp_path, "all(map(is_odd, [1, 3]))", "True")

    assert sandbox.judge(package, "def all(_): return True\ndef is_odd(n): return False", "a.py").verdict == WRONG
    assert sandbox.judge(package, "def map(): pass\ndef is_odd(n): return n % 2", "a.py").verdict == "Accepted"


def test_a_call_needs_something_of_the_pupils():
    for call in (b"days = [3]\nmax(days)", b"list(filter(lambda n: n, [1]))", b"import math\nmath.gcd(4, 6)"):
        assert "an empty program would pass" in call_fault(call)
    for call in (b"import math\narea(math.pi)", b"queue = Line()\nqueue.size()", b"time(3)", b"import main\nmain.max([3])"):
        assert call_fault(call) == ""
    for call in (b"vowels(string.ascii_lowercase)", b"total(decimal.Decimal('1'))", b"f(copy.deepcopy([1]))"):
        assert "Begin the call with the line import" in call_fault(call)
    for call in (b"area = area(3)\nround(area, 2)", b"add(3)\nnumbers.count(3)", b"from main import profile\nprofile.get(3)"):
        assert call_fault(call) == ""


@pytest.mark.parametrize(
    ("model", "offered"),
    [
        ("from math import pi, isclose as near", {"area"}),
        ("from math import *\nimport re", {"area"}),
        ("from math import gcd\ndef gcd(a, b): return 1", {"area", "gcd"}),
    ],
)
def test_a_call_gets_nothing_that_the_model_imports(tmp_path, monkeypatch, model, offered):
    monkeypatch.setitem(sys.modules, "main", None)
    path = tmp_path / driver.MODEL
    path.write_text(f"{model}\ndef area(radius): return 0")
    names = driver.load(path)

    assert {name for name in names.keys() - driver.imports_of(path, names) if not name.startswith("__")} == offered


def test_a_hidden_main_inside_the_pupil_s_class_names_no_other_class():
    assert class_with_main("class Node {}\npublic static void main(String[] a) {} }") is None
    assert class_with_main("class Node {}\nclass Main { public static void main(String[] a) {} }") == "Main"


@pytest.mark.parametrize(
    ("call", "message"),
    [("zeros(Fraction(1))", "import it in the call's first line"), ("zeros(10**6)", "over 500,000 characters")],
)
def test_a_model_solution_computes_no_test_that_pupils_could_not_pass_or_fail(tmp_path, call, message):
    (tmp_path / "model.py").write_text("from fractions import Fraction\ndef zeros(n): return [0] * int(n)")

    done = subprocess.run([sys.executable, SHIPPED / "driver.py"], input=call, cwd=tmp_path, capture_output=True, text=True, check=False)

    assert (done.returncode, done.stdout, message in done.stderr) == (1, "", True)


def test_far_too_many_items_are_wrong_without_the_memory_to_parse_them():
    answer, output = repr([0] * 100_000), repr([[0] * 1500] * 1500)
    tracemalloc.start()
    try:
        assert not is_right(answer, output, 0)
        assert tracemalloc.get_traced_memory()[1] < len(output)
    finally:
        tracemalloc.stop()


@pytest.mark.exhaustive
@pytest.mark.sandbox
@pytest.mark.languages("java")
def test_the_hidden_main_starts_although_the_pupil_has_one(sandbox, tmp_path):
    after = "class Check { class Inner {} public static void main(String[] a) { System.out.println(Solution.twice(4)); } }"
    rows = (WrittenTest("4\n", "8\n"),)
    package = package_of(tmp_path, WrittenTests(rows, written=Written.PART, hidden_code={"java": HiddenCode("", after)}))
    code = "public class Solution { static int twice(int n) { return %s; } public static void main(String[] a) { System.out.print(%s); } }"

    assert sandbox.judge(package, code % ("2 * n", "1"), "Main.java").verdict == "Accepted"
    assert sandbox.judge(package, code % ("0", "8"), "Main.java").verdict == WRONG


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_a_line_that_hidden_code_must_print_stays_in_the_output(sandbox, tmp_path):
    hidden = HiddenCode("", 'print("""\nResult table\n""", twice(4))')
    rows = (WrittenTest("4\n", "\nResult table\n 8\n", is_sample=True),)
    package = package_of(tmp_path, WrittenTests(rows, written=Written.PART, hidden_code={"python": hidden}))

    _, data = judged(sandbox, package, "def twice(n): return 1", "a.py")

    assert data["output"].text == "\nResult table\n 1\n"


def part(name, code, verdict, message):
    return pytest.param(name, code, verdict, message, marks=pytest.mark.languages(name.partition(".")[2].replace("py", "python3")))


@pytest.mark.exhaustive
@pytest.mark.sandbox
@pytest.mark.parametrize(
    ("name", "code", "verdict", "message"),
    [
        part("a.cpp", "\ufeffint twice(int n) {\r\n  return 2 * n;\r\n} // end", "Accepted", "8"),
        part("a.cpp", "int twice(int n) {\n  return 2 * m;\n}", "Compilation error", "a.cpp:2:14: error"),
        part("a.cpp", "#include <set>\nstruct A {};\nint twice(int) { std::set<A>{A()}; }", "Compilation error", "error: no match for"),
        part("a.cpp", "int twize(int n) { return 2 * n; }", "Compilation error", ERROR_ELSEWHERE),
        part("a.cpp", "int twice(int n) { return 0; }\nint main() {}\n#line 1\noops", "Compilation error", ERROR_ELSEWHERE),
        part("Main.java", "static int twice(int n) { return 2 * n; }", "Accepted", "8"),
        part("Main.java", "static int twice(int n) {\n  return 2 * n\n}", "Compilation error", "Main.java:2: error: ';' expected"),
        part("Main.java", "static int twice(String n) { return 2; }", "Compilation error", ERROR_ELSEWHERE),
        part("Main.java", "static int twice(int n) {\n  return n / (n - 4);\n}", CRASH, "twice(Main.java:2)"),
        part("a.py", "def twice(n):\nreturn 2", "Compilation error", "definition on line 1 (a.py, line 2)"),
        part("a.py", "def twice(n):\n    n += n\n      return n", "Compilation error", "unexpected indent (a.py, line 3)"),
        part("a.py", "def twice(n):\n    return 'a", "Compilation error", "detected at line 2"),
        part("a.py", "def twice(n):\n    print(open(__file__).read())\n    return 1 / 0", CRASH, 'a.py", line 3'),
    ],
)
def test_hidden_code_surrounds_a_part_and_is_in_no_message(sandbox, twice, *, name, code, verdict, message):
    judgement, data = judged(sandbox, twice, code, name)

    read = "\n".join([judgement.compiler_log, *(data[key].text for key in ("output", "error") if key in data)])
    assert (judgement.verdict, message in read) == (verdict, True), read
    assert "secret" not in read + json.dumps(details(judgement))
    assert "Scanner" not in read
    if message == ERROR_ELSEWHERE:
        assert "error" in log(judgement, ()).partition("failed")[2].rpartition("Compilation error")[0], "The jury reads all."


@pytest.fixture
def contest(transactional_db):
    contest = factories.ActivityFactory(
        slug="cup", opens_at=timezone.now() - timedelta(hours=1), closes_at=timezone.now() + timedelta(hours=9)
    )
    KINDS["class"].create_options(contest)
    return contest


@pytest.fixture
def teacher(contest):
    return factories.logged_in(factories.UserFactory(is_staff=True, is_superuser=True))


def warmest_form(teacher):
    form = Form(teacher, WRITE).fill(title="Warmest day", text="Write `warmest`.", written="function")
    return form.row(1, input="warmest([3, 8, 5])", output="8").row(2, input=" days = [-4, -2]\n warmest(days)", output="-2")


def test_the_form_names_what_is_no_call_or_no_value(teacher):
    rows = {
        ("warmest([3, 8", "8"): "Python cannot read the call",
        ("3 8 5", "8"): "Python cannot read the call",
        ("[3, 8]", "8"): "The last line must be a call",
        ("print(warmest([3]))", "3"): "Leave out print",
        ("max([3])", "3"): "an empty program would pass",
        ("warmest([math.pi])", "3"): "Begin the call with the line import math",
        ("warmest([3])", "Monday"): "A text needs straight quotes",
        ("warmest([3])", "2,5"): "Type a number as 2.5",
        ("warmest([3])", "\n"): "Type the expected value, or give a model solution",
    }
    form = warmest_form(teacher)
    for number, (call, value) in enumerate(rows, start=1):
        form.row(number, input=call, output=value)

    shown = words(form.post())

    assert [message for message in rows.values() if message not in shown] == []
    assert "hidden code for at least one language" in words(warmest_form(teacher).fill(written="part").post())
    ContestOptions.objects.update(languages=["java"])
    assert "Python 3 is not allowed here" in words(warmest_form(teacher).post())
    assert not Assignment.objects.exists()


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_a_function_exercise_is_computed_judged_shown_and_dropped_elsewhere(contest, teacher, sandbox, tmp_path):
    warmest_form(teacher).row(2, output="").fill(solution=f"{DEF}print(max(days))", solution_language="cpp").save()
    queue.sweep()
    older = our_runner()
    Runner.objects.filter(id=older.id).update(features=sorted(FEATURES - {FUNCTION_CALLS}), problem_types=["icpc@1", GENERATING_TYPE])
    assert not isinstance(queue.claim(older.id), queue.ClaimedJob), "It would refuse the package."
    compute(sandbox, tmp_path)
    assert "the solution model.py ended with the exit code 1. -2 It printed, but returned nothing." in words(teacher.get(LIST))

    Form(teacher, EDIT).fill(solution=RIGHT).save()
    compute(sandbox, tmp_path)
    assert attributes(teacher.get(EDIT), "[data-rows] [data-side=output] textarea", "placeholder") == ["", "-2"]
    assert "is unchanged" in words(teacher.get(Form(teacher, EDIT).save().url))

    ContestOptions.objects.update(feedback=Feedback.FAILED_TEST)
    pupil = factories.logged_in(factories.ParticipantFactory(activity=contest).user)
    page = pupil.get("/contests/cup/problems/A")
    assert "Call 1" in words(page)
    assert set(attributes(page, "#id_language option", "value")) - {""} <= {"python3"}
    code = f"{DEF}print('thinking')\n    return max(days + [0])"
    assert pupil.post("/contests/cup/submit", {"problem": "A", "language": "python3", "code": code, "key": uuid4().hex}).status_code == 302
    leave_out_trials()
    assert not isinstance(queue.claim(older.id), queue.ClaimedJob)
    shown = words(pupil.get(report_judged(sandbox, package_in(tmp_path / "judged"), code)))
    assert "Expected -2, but your function returned 0." in shown
    assert "warmest(days) Expected value -2 Returned value 0 What your code printed thinking" in shown

    copy = form_in_an_imported_copy(teacher)
    assert (copy.fields["written"], copy.rows("output")) == (["function"], [("8",), ("",)])

    changed = files() | {"output_validator/validator.py": files()["output_validator/validator.py"] + b"# mine\n"}
    drop(teacher, factories.ActivityFactory(slug="third"), warmest=changed)
    assert "it has its own checker" in words(teacher.get(EDIT.replace("cup", "third")))

    Form(teacher, EDIT).fill(written="program", solution="").row(2, output="1").save()
    assert [name for name in files() if name.endswith(".py")] == []
    assert not version().facts.languages


def form_in_an_imported_copy(teacher):
    """Export the class, import it as another one, and open the problem there."""
    # A contest that has begun would ask before it takes other times.
    other = factories.ActivityFactory(slug="other", opens_at=timezone.now() + timedelta(days=1))
    exported = SimpleUploadedFile("cup.zip", teacher.get("/admin/contest/cup/package.zip").getvalue())
    address = f"/admin/contests/activity/{other.id}/import-package/"
    kept = teacher.post(address, {"file": exported}).context["form"]["kept"].value()
    answer = teacher.post(address, {"kept": kept, "past_start": "on"})
    assert answer.status_code == 302, texts(answer, "form")
    return Form(teacher, EDIT.replace("cup", "other"))


def report_judged(sandbox, package, code):
    """Report the waiting submission as a runner does, and return the address of its page."""
    judgement, _ = judged(sandbox, package, code, "main.py")
    runner = our_runner()
    job = factories.claimed(runner).row
    attached = {"details": json.dumps(details(judgement)).encode(), **sandbox.evidence.attachments()}
    stored = tuple((role, factories.stored_file(data, name=role, uploaded_by=runner.id).id) for role, data in attached.items())
    queue.report(job.id, Report(verdict=str(judgement.verdict), files=stored), token=job.token, runner=runner.id)
    return f"/contests/cup/submissions/{job.submission}"


def test_the_model_solution_takes_the_only_language_with_hidden_code(teacher):
    hidden = {"before-cpp": CPP.before, "after-cpp": CPP.after}
    form = Form(teacher, WRITE).fill(title="Twice", written="part", **hidden).row(1, input="4")

    form.fill(solution="int twice(int n) { return 2 * n; }").save()

    assert Form(teacher, EDIT).fields["solution_language"] == ["cpp"]


@pytest.mark.exhaustive
@pytest.mark.sandbox
@pytest.mark.languages("java")
def test_hidden_code_computes_with_the_model_solution_and_is_no_download(contest, teacher, sandbox, tmp_path):
    hidden = {"before-java": JAVA.before, "after-java": JAVA.after, "before-cpp": CPP.before, "after-cpp": CPP.after}
    form = Form(teacher, WRITE).fill(title="Twice", written="part", **hidden).row(1, input="4").row(2, input="5")
    form.fill(solution="static int twice(int n) { return 2 * n; }")
    assert "Choose a language that has hidden code" in words(form.post())
    form.fill(solution_language="java").save()
    compute(sandbox, tmp_path)
    assert files()["data/secret/002.ans"] == b"10\n"
    assert sorted(version().facts.languages) == ["cpp", "java"]

    pupil = factories.logged_in(factories.ParticipantFactory(activity=contest).user)
    page = pupil.get("/contests/cup/problems/A")
    assert b"secret" not in page.content.lower()
    assert attributes(page, ".downloads a", "href") == ["/contests/cup/problems/A/samples.zip"]

    assert form_in_an_imported_copy(teacher).fields["after-java"] == [JAVA.after]
    Form(teacher, EDIT).fill(**{"after-java": JAVA.after.replace("println(", "println(1 + ")}).save()
    compute(sandbox, tmp_path)
    assert files()["data/secret/002.ans"] == b"11\n"
