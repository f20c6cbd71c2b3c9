"""Programs as teams write them, which newer compilers tend to refuse. docs/develop/testing.md says how to try others."""

import os
from dataclasses import replace
from pathlib import Path

import pytest

from runners.agent.programs import trial_program
from runners.agent.programs.cache import Cache
from runners.agent.programs.executor import Executor
from runners.agent.programs.identify import as_in_a_new_contest
from runners.agent.programs.tools import Tools
from runners.agent.rules.compiler_search import find_installations
from runners.agent.rules.judgement import RunLimits, Submission
from runners.agent.rules.language_table import find_language, languages
from runners.agent.rules.languages import SEARCHED
from runners.agent.sandbox.memfd import Blob, holding
from tests.support.runner.judging import never

pytestmark = pytest.mark.sandbox

LIMITS = RunLimits(20_000, 256 << 20)
CACHED_RECURSION = """import sys, functools
sys.setrecursionlimit(10**6)
@functools.lru_cache(None)
def down(n): return max(down(n - 1), 0) if n else 7
print(down(50000))"""
LONG_INTEGERS = f"import math\nprint(len(str(math.factorial(2000))) - 5729 + int('1' * 5000) - {'1' * 5000})"
C_23 = '#include <stdio.h>\nint main() { constexpr int n = 6; bool ok = true; printf("%d", n + ok); }'
CPP_23 = '#include <print>\nint main() { std::println("{}", 7); }'
NEW_SET = "console.log(new Set([1, 2, 3, 4]).union(new Set([5, 6, 7])).size)"

# Each prints 7.
HONEST = {
    "c: a comparison of ints": """#include <stdio.h>
        #include <stdlib.h>
        int cmp(int *a, int *b) { return *a - *b; }
        int main() { int a[] = {9, 7}; qsort(a, 2, sizeof(int), cmp); printf("%d", a[0]); }""",
    "c: a function without its header": '#include <stdio.h>\nint main() { printf("%d", abs(-7)); }',
    "c: no types and no returned value": '#include <stdio.h>\nshow(n) { printf("%d", n); return; }\nmain() { show(7); }',
    "c: its own bool": '#include <stdio.h>\ntypedef enum { false, true } bool;\nint main() { printf("%d", 6 + true); }',
    "cpp: a target above the headers": """#pragma GCC optimize("O3")
        #ifdef __x86_64__
        #pragma GCC target("avx2")
        #endif
        #include <bits/stdc++.h>
        int main() { std::vector<int> v(7); std::cout << v.size(); }""",
    "cpp: uint64_t without its header": "#include <iostream>\nint main() { uint64_t n = 7; std::cout << n; }",
    "cpp17: uint64_t without its header": "#include <iostream>\nint main() { std::uint64_t n = 7; std::cout << n; }",
    "cpp: assert from all headers": "#define _GLIBCXX_DEBUG\n#include <bits/stdc++.h>\nint main() { assert(1); std::cout << 7; }",
    "cpp: its own uint64_t": '#include <cstdio>\nstruct uint64_t { int n; };\nint main() { printf("%d", uint64_t{7}.n); }',
    "cpp: checked containers": "#define _GLIBCXX_DEBUG\n#include <vector>\n#include <cstdio>\n"
    'int main() { std::__debug::vector<int> v = std::vector<int>(7); printf("%zu", v.size()); }',
    "javascript: a module": 'import fs from "fs"\nconsole.log(await 7)',
    "javascript: a script that no module could be": "with (Math) console.log(abs(-07)); return",
    "rust: the edition of 2021": 'fn main() { let gen = 7; print!("{}", gen); }',
    "python3: long integers": LONG_INTEGERS,
    "pypy3: long integers": LONG_INTEGERS,
    "python3: a deep recursion with a dict": """import sys
sys.setrecursionlimit(10**6)
known = {0: 7}
def down(n):
    if n not in known: known[n] = max(down(n - 1), 0)
    return known[n]
print(down(50000))""",
    "java: a class that only calls main": """class Again { void go() { Zed.main(null); } }
        class Zed { static long big = 1L << 40; public static void main(String[] a) { System.out.println(7); } }""",
    "java: a helper with a method called main": """class Helper { void main(String[] a) { System.out.println(1); } }
        class Zed { public static void main(String... a) { Runnable r = () -> System.out.println((int) 7.5); r.run(); } }""",
    "java: secure random numbers": """public class A {
        public static void main(String[] a) { System.out.println(7 + new java.security.SecureRandom().nextInt(1)); } }""",
    "javascript: a typed array that is used again": """const kept = new Float64Array(20e6).fill(1), again = new Float64Array(4e6);
        for (let i = 0; i < 30; i++) again.fill(6);
        console.log(kept[0] + again[0]);""",
    "typescript: no strict types": "const a = [3, 4];\nfunction show(n) { console.log(n); }\nshow(a.pop() + a.pop());",
    "typescript: a browser's names": """const name = 3, top = 4;
        class Node { constructor(public v: number) {} }
        console.log(new Node(name + top).v);""",
    "typescript: names of Node.js": "class Event { at = 3 }\nconst performance = 4;\nconsole.log(new Event().at + performance);",
    "typescript: a default import": 'import fs from "fs";\nfs.writeSync(1, new TextEncoder().encode("7"));',
    "typescript: a whole import": 'import * as fs from "fs";\nfs.writeSync(1, "7");',
    "typescript: newer methods": "const name = [7, 9];\nconsole.log(name.findLast(n => n < 8));",
    "kotlin: a helper with a main": """object Gen { @JvmStatic fun main(args: Array<String>) { println(1) } }
        fun main() { println(listOf(3, 4).sum()) }""",
    "kotlin: two objects in a package": """package a.b
        object Gen { @JvmStatic fun main(args: Array<String>) { println(1) } }
        object Main { @JvmStatic fun main(args: Array<String>) { println(7) } }""",
}


@pytest.fixture
def trial_of(sandbox, tmp_path):
    """`trial_of("cpp")`: a trial and the language, with the other compilers if some are named."""

    def made(name):
        language, searched = find_language(name), SEARCHED
        if other := os.environ.get("ASSIZE_OTHER_COMPILERS"):
            language = replace(language, sees=(*language.sees, other), environ={**language.environ, "PATH": f"{other}/bin:{SEARCHED}"})
            searched = str(Path(other, "bin"))
        siblings = [replace(each, sees=language.sees, environ=language.environ) for each in languages() if each.tools == language.tools]
        installations = as_in_a_new_contest(sandbox, find_installations(siblings, searched), never)
        if language.id not in installations.languages:
            pytest.skip(f"needs {' and '.join(language.tools)} in {searched}")
        return Executor(Tools(sandbox, installations, Cache(tmp_path / "cache").open()), never), language

    return made


def compiled(executor, language, source):
    with holding(text := Blob.of(source.encode())):
        return executor.compile(language, Submission(text, f"x{language.extensions[0]}", language.id))


def printed(executor, language, source):
    built = compiled(executor, language, source)
    assert built.program, built.log
    outcome = executor.tools.sandbox.run(executor.command(built.program, LIMITS), never)
    with holding(outcome.stdout, *built.program.files.values()):
        return outcome.stdout.read().strip() or outcome.stderr


@pytest.mark.exhaustive
@pytest.mark.parametrize("name", HONEST)
def test_an_honest_program_passes(trial_of, name):
    assert printed(*trial_of(name.partition(":")[0]), HONEST[name]) == b"7"


@pytest.mark.exhaustive
@pytest.mark.parametrize("name", ["c", "cpp", "python3", "pypy3", "java", "typescript"])
def test_a_sound_library_passes_and_a_wrong_program_does_not(trial_of, name):
    built = compiled(*trial_of(name), "this is ( no program")

    assert built.program is None
    assert built.log


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("name", "source"),
    [
        ("kotlin", "fun solve() { println(7) }"),
        ("go", "package solution\nfunc main() {}"),
        ("rust", '#![crate_type = "lib"]\npub fn solve() {}'),
        ("haskell", "module Solution where\nsolve = print 7"),
    ],
)
def test_what_cannot_start_does_not_compile(trial_of, monkeypatch, name, source):
    # After a failure the runner would compile Go's whole library, which takes minutes on a busy machine.
    monkeypatch.setattr(Executor, "prove", lambda *_: None)
    built = compiled(*trial_of(name), source)

    assert built.program is None
    assert "main" in built.log.lower()


@pytest.mark.parametrize("beginning", ['import fs from "fs"', "export const n = 1", "await 1", 'const fs = require("fs")'])
def test_a_syntax_error_in_javascript_is_a_compilation_error(trial_of, beginning):
    built = compiled(*trial_of("javascript"), f"{beginning}\nconsole.log((7)")

    assert built.program is None
    assert "x.js:" in built.log
    assert "SyntaxError" in built.log


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("name", "needed", "source"),
    [
        *((name, "c23", C_23) for name in ("c", "c23")),
        *((name, "cpp26", CPP_23) for name in ("cpp", "cpp26")),
        ("typescript", "typescript", 'const fs = require("fs"); async function f() { await 1 }\n' + NEW_SET),
        ("typescript", "typescript", f'import * as fs from "fs"; await fs.promises.stat(".")\n{NEW_SET}'),
    ],
)
def test_a_program_in_the_newest_standard_passes_without_choosing_it(trial_of, name, needed, source):
    trial_of(needed)
    executor, language = trial_of(name)
    if name == "typescript" and printed(*trial_of("javascript"), NEW_SET) != b"7":
        pytest.skip("needs Node.js 22 or newer")

    assert printed(executor, language, source) == b"7"


@pytest.mark.exhaustive
@pytest.mark.parametrize("name", ["rust", "rust2024"])
def test_rust_of_2024_passes_whichever_edition_is_chosen(trial_of, name):
    trial_of("rust2024")
    source = 'fn main() { if let Some(x) = [7].first() && *x > 0 { print!("{x}"); } }'

    assert printed(*trial_of(name), source) == b"7"


@pytest.mark.exhaustive
@pytest.mark.parametrize("name", ["c", "cpp"])
def test_a_char_is_signed_also_with_the_default_of_arm(trial_of, name):
    executor, language = trial_of(name)
    compiler, *flags = language.compile
    on_arm = replace(language, compile=(compiler, "-funsigned-char", *flags))
    source = '#include <stdio.h>\nint main() { char c = getchar(); printf("%d", c == EOF); }'

    assert printed(executor, on_arm, source) == b"1"


@pytest.mark.exhaustive
def test_a_cached_recursion_passes_unless_teams_are_warned(trial_of):
    executor, python = trial_of("python3")
    version = trial_program.version_line(executor.tools.sandbox, executor.tools.installations.of(python), python, never)

    assert (printed(executor, python, CACHED_RECURSION) == b"7") is not bool(python.note_with([version]))


@pytest.mark.exhaustive
@pytest.mark.parametrize(("opening", "is_explained"), [("", True), ("#define ONLINE_JUDGE\n", False)])
@pytest.mark.parametrize("local", ["int unused;", '#include "debug.h"'])
def test_the_log_explains_that_online_judge_is_not_defined(trial_of, opening, local, is_explained):
    built = compiled(*trial_of("c"), f"{opening}#ifndef ONLINE_JUDGE\n{local}\n#endif\nint main() {{}}")
    if built.program:
        built.program.close()

    assert ("x.c asks for ONLINE_JUDGE, which is not defined here." in built.log) is is_explained
