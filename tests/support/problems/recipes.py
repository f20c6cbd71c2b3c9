"""Small problems of CMS, TPS and Rime that have a recipe in place of their tests."""

import json

from tests.support.problems.foreign_problems import ADD, SMALL_ONLY, cms, tps

ECHO = "import sys\nfrom lib.words import line\nprint(line(sys.argv[1:]))\n"
WORDS = "line = ' '.join\n"
WITHOUT_TESTS = {name: None for name in cms() | tps() if name.startswith(("input/", "output/", "tests/"))}
CMS = (
    cms()
    | WITHOUT_TESTS
    | {"gen/GEN": "#ST: 30\n#COPY: testo/a.txt\n20 30 # seed\n#ST: 70\n400 500\n", "testo/a.txt": "1 2\n"}
    | {"gen/generator.py": ECHO, "gen/lib/words.py": WORDS, "sol/solution.py": ADD}
)
CASES = ": GEN other gen/generator.py\n: SUBTASK 30 small\n: COPY testo/a.txt\n: RUN other 20 30\n: SUBTASK 70\n: STDEP small\n400 500\n"
SCRIPT = (
    "@subtask samples\nmanual a.in\n@testset few\ngen 20 30\n@subtask small\n@include few\n@subtask full\n@include small\ngen 400 500\n"
)
TPS = (
    tps()
    | WITHOUT_TESTS
    | {"gen/data": SCRIPT, "gen/manual/a.in": "1 2\n", "gen/gen.py": ECHO, "gen/lib/words.py": WORDS}
    | {"solutions.json": json.dumps({"a.py": {"verdict": "model_solution"}}), "solution/a.py": ADD}
)
LISTED_TPS = TPS | {"gen/data": None, "gen/data.py": f"print({SCRIPT!r})"}
SUBTASKS = "subtask_testset('small', 30, ['*sample*', 'small*'])\nsubtask_testset('all', 70)\n"
RIME = {
    "PROBLEM": "problem(time_limit=1, reference_solution='right')",
    "tests/TESTSET": f"script_generator(src='gen.py3')\n{SUBTASKS}",
    "tests/00_sample.in": "1 2\n",
    "tests/gen.py3": "open('small_1.in', 'w').write('20 30\\n')\nopen('large_1.in', 'w').write('400 500\\n')",
    "a_partial/SOLUTION": "script_solution(src='main.py')",
    "a_partial/main.py": SMALL_ONLY,
    "right/SOLUTION": "script_solution(src='main.py')",
    "right/main.py": ADD,
}
RECIPES_OF = {
    "CMS": CMS,
    "task-maker": CMS | {"gen/GEN": None, "gen/cases.gen": CASES, "task.yaml": None, "task.yaml.orig": CMS["task.yaml"]},
    "CMS with task.yml": CMS | {"task.yaml": None, "task.yml": CMS["task.yaml"]},
    "CMS with files": CMS | {"task.yaml": cms("")["task.yaml"], "sol/solution.py": f"import sys\nsys.stdin = open('input.txt')\n{ADD}"},
    "CMS with only its sample": CMS | {"input/input0.txt": "1 2\n", "output/output0.txt": "3\n"},
    "TPS": TPS,
    "TPS with a program that lists": LISTED_TPS,
    "Rime": RIME,
}
