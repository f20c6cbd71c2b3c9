"""The jury's graders, stubs, managers and interactors run as in their own system."""

import json

import pytest

from runners.agent.programs.compilation import main_class
from tests.support.problems.converted_problems import result
from tests.support.problems.foreign_problems import ADD, cms, converted, dmoj, tps

pytestmark = pytest.mark.sandbox

FULL, NOTHING = "Accepted, 100 of 100", "Wrong answer, 0 of 100"
JAVA_GRADER = """// This class reads the input.
class grader { public static void main(String[] a) throws Exception {
    java.util.Scanner in = new java.util.Scanner(System.in);
    System.out.println(total.add(in.nextInt(), in.nextInt()));
} }"""
JAVA_CHEAT = """public class total {
    static int add(int a, int b) { return 0; }
    public static void main(String[] a) {
        java.util.Scanner in = new java.util.Scanner(System.in);
        System.out.println(in.nextInt() + in.nextInt());
    }
}"""
JAVA_WITH_TEST = """class total { static int add(int a, int b) { return a + b; } }
class Main { public static void main(String[] a) { System.out.println(total.add(1, 1)); } }"""

MANAGER = """from sys import argv
heard, said = open(argv[1]), open(argv[2], 'w', 1)
a, b = map(int, input().split())
print(a, b, file=said)
{then}
print(int(heard.readline().strip() == str(a + b)))"""
STUBS = {
    "py": "import sys, total\nprint(total.add(*map(int, open(sys.argv[1]).readline().split())), file=open(sys.argv[2], 'w'))",
    "c": """#include <stdio.h>
        int add(int, int);
        int main(int n, char **argv) {
            int a, b; FILE *in = fopen(argv[1], "r"), *out = fopen(argv[2], "w");
            fscanf(in, "%d %d", &a, &b); fprintf(out, "%d\\n", add(a, b)); return 0;
        }""",
    "java": """import java.io.*;
        public class stub { public static void main(String[] args) throws IOException {
            java.util.Scanner in = new java.util.Scanner(new FileInputStream(args[0]));
            PrintStream out = new PrintStream(new FileOutputStream(args[1]));
            out.println(total.add(in.nextInt(), in.nextInt()));
        } }""",
}
TALKATIVE = {
    "py": "import sys\ndef add(a, b):\n    print('debug', sys.stdin.read(), flush=True)\n    return a + b",
    "c": '#include <stdio.h>\nint add(int a, int b) { puts("debug"); fflush(stdout); getchar(); return a + b; }',
    "java": 'public class total { static int add(int a, int b) { System.out.println("debug"); return a + b; } }',
}
ONE_TEST = {"gen/GEN": "#ST: 100\n1\n", "task.yaml": "name: total\ntime_limit: 2\nmemory_limit: 256\ninfile: ''\noutfile: ''"}
TPS_MANAGER = """#include <stdio.h>
int main(int n, char **argv) {
    int a, b, sent = -1; FILE *in = fopen(argv[1], "r"), *out = fopen(argv[2], "w");
    scanf("%d %d", &a, &b); fprintf(out, "%d %d\\n", a, b); fflush(out);
    fscanf(in, "%d", &sent); printf("%d\\n", sent);
}"""
TPS_CHECKER = """#include <stdio.h>
int value(char *name) { int n; fscanf(fopen(name, "r"), "%d", &n); return n; }
int main(int n, char **argv) { puts(value(argv[2]) == value(argv[3]) ? "1" : "0"); }"""


def judged(runner, folder, files, *sources, name="a.py"):
    package, _ = converted(folder, files)
    return [result(runner.judge(package, source, name)) for source in sources]


@pytest.mark.exhaustive
@pytest.mark.languages("java")
@pytest.mark.parametrize(
    ("source", "name", "expected"), [(JAVA_CHEAT, "total.java", NOTHING), (JAVA_WITH_TEST, "Main.java", FULL)], ids=["wrong", "right"]
)
def test_the_java_grader_starts_and_not_the_teams_main(runner, tmp_path, source, name, expected):
    assert judged(runner, tmp_path, cms() | ONE_TEST | {"sol/grader.java": JAVA_GRADER}, source, name=name) == [expected]


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    "ending", ["py", pytest.param("c", marks=pytest.mark.languages("c")), pytest.param("java", marks=pytest.mark.languages("java"))]
)
def test_the_standard_streams_are_not_part_of_a_dialogue_over_pipes(runner, tmp_path, ending):
    files = cms() | ONE_TEST | {"check/manager.py": MANAGER.format(then=""), f"sol/stub.{ending}": STUBS[ending]}

    assert judged(runner, tmp_path, files, TALKATIVE[ending], name=f"total.{ending}") == [FULL]


@pytest.mark.exhaustive
@pytest.mark.parametrize("user_io", ["", "user_io: std_io"])
def test_a_stub_can_talk_over_the_standard_streams(runner, tmp_path, user_io):
    files = cms(user_io) | {
        "check/manager.py": MANAGER.format(then=""),
        "sol/stub.py": "import total\nprint(total.add(*map(int, input().split())))",
    }

    assert judged(runner, tmp_path, files, "def add(a, b): return a + b") == [FULL]


@pytest.mark.exhaustive
def test_a_stub_reads_until_the_manager_closes_its_pipe(runner, tmp_path):
    late = "import time\ntime.sleep(0.3)\n"  # The end must not come before the manager has opened the pipe.
    files = {"check/manager.py": late + MANAGER.format(then="said.close()"), "sol/stub.py": STUBS["py"].replace("readline", "read")}

    assert judged(runner, tmp_path, cms() | ONE_TEST | files, "def add(a, b): return a + b") == [FULL]


@pytest.mark.exhaustive
def test_a_program_gets_all_that_the_manager_wrote_before_it_ended(runner, tmp_path):
    manager = "from sys import argv\nopen(argv[2], 'w').write('x' * 100_000)\nprint(1)"

    assert judged(runner, tmp_path, cms() | ONE_TEST | {"check/manager.py": manager}, "assert len(input()) == 100_000") == [FULL]


@pytest.mark.exhaustive
def test_a_manager_that_opens_no_pipe_still_decides(runner, tmp_path):
    assert judged(runner, tmp_path, cms() | ONE_TEST | {"check/manager.py": "print(0)"}, "input()") == [NOTHING]


@pytest.mark.exhaustive
@pytest.mark.languages("cpp")
@pytest.mark.parametrize("is_export", [False, True])
def test_the_checker_of_tps_judges_what_the_manager_printed(runner, tmp_path, is_export):
    files = tps(type="Communication", has_checker=True) | {"checker/checker.cpp": TPS_CHECKER}
    if is_export:
        task = {"code": "total", "task_type": "Communication", "time_limit": 2, "task_type_params": [1, "stub", "fifo_io"]}
        files |= {"problem.json": json.dumps(task), "graders/manager.cpp": TPS_MANAGER, "graders/grader.py": STUBS["py"]}
    else:
        files |= {"grader/manager.cpp": TPS_MANAGER, "grader/py/grader.py": STUBS["py"]}

    assert judged(runner, tmp_path, files, TALKATIVE["py"], "def add(a, b): return 1") == [FULL, NOTHING]


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("name", "interactor"),
    [
        pytest.param(
            "i.cpp",
            """#include <stdio.h>
            int main(int, char **argv) {
                int a, b, sum; fscanf(fopen(argv[1], "r"), "%d %d", &a, &b);
                printf("%d %d\\n", a, b); scanf("%d", &sum); return sum != a + b;
            }""",
            marks=pytest.mark.languages("cpp"),
        ),
        ("i.py", "import sys\nsys.stdout.write(open(sys.argv[1]).read())\nsys.exit(sys.stdin.readline() != open(sys.argv[2]).read())"),
    ],
    ids=["cpp", "python"],
)
def test_an_interactor_of_dmoj_does_not_have_to_flush(runner, tmp_path, name, interactor):
    assert judged(runner, tmp_path, dmoj(f"interactive: {{files: {name}}}") | {name: interactor}, ADD) == [FULL]


@pytest.mark.exhaustive
def test_a_program_reads_until_an_interactor_closes_its_output(runner, tmp_path):
    interactor = """import os, sys
os.write(1, open(sys.argv[1], 'rb').read())
os.close(1)
sys.exit(int(input()) != int(open(sys.argv[2]).read()))"""

    assert judged(
        runner, tmp_path, dmoj("interactive: {files: i.py}") | {"i.py": interactor}, ADD.replace("input()", "open(0).read()")
    ) == [FULL]


@pytest.mark.exhaustive
def test_a_namesake_in_a_package_does_not_replace_the_java_starter():
    with_main = b"\x00\x04main\x00\x16([Ljava/lang/String;)V"

    assert main_class({"A/AssizeStart.class": with_main, "AssizeStart.class": with_main}, "AssizeStart") == "AssizeStart"
