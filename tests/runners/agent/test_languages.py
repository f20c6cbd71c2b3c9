"""Every language as a contest expects it: what this machine has the tools for is judged in the real box."""

import pytest

from runners.agent.engines.standard_io import StandardEngine
from runners.agent.errors import InfrastructureFailure, Unavailable
from runners.agent.packages.standard_io.package import read_package
from runners.agent.programs.cache import Cache
from runners.agent.programs.executor import Executor
from runners.agent.programs.tools import Tools
from runners.agent.rules import language_table
from runners.agent.rules.compiler_search import find_installations, tool_path
from runners.agent.rules.file_names import demanded_name, pasted_name
from runners.agent.rules.judgement import Submission
from runners.agent.rules.language_table import find_language, language_of, languages
from runners.agent.sandbox.memfd import Blob, holding
from tests.support.runner.judging import PLAIN, SUM, never

LONG = {"go", "kotlin", "typescript"}
"""Their compilers take seconds."""

TABLE = {language.id: language for language in languages()}
ECHO = {"1a": ("é\n", "é\n")}
ADD = "print(sum(map(int, input().split())))"


def roomy(mebibytes):
    return PLAIN.replace("67108864", str(mebibytes << 20)).replace("1000", "3000")


@pytest.mark.exhaustive
@pytest.mark.each_user
@pytest.mark.sandbox
@pytest.mark.parametrize("name", [pytest.param(one.id, marks=[pytest.mark.exhaustive] * (one.id in LONG)) for one in languages()])
def test_every_language_reads_and_prints_letters_beyond_ascii(package, judge, name):
    language = TABLE[name]

    assert judge(package(roomy(128), ECHO), name, f"main{language.extensions[0]}", language.trial).verdict == "Accepted"


# Each makes 2 GiB in pieces, and keeps as many MiB of them as it reads.
GARBAGE = {
    "java": """public class A {
    public static void main(String[] a) {
        byte[][] kept = new byte[new java.util.Scanner(System.in).nextInt()][];
        for (int i = 0; i < 2048; i++) {
            byte[] made = new byte[1 << 20];
            java.util.Arrays.fill(made, (byte) 1);
            kept[i % kept.length] = made;
        }
        System.out.println("done");
    }
}""",
    "javascript": """const kept = new Array(+require("fs").readFileSync(0));
for (let i = 0; i < 2048; i++) kept[i % kept.length] = new Array(131072).fill(i + 0.5);
console.log("done");""",
    "pypy3": """kept = [None] * int(input())
for i in range(2048): kept[i % len(kept)] = [k + .5 for k in range(131072)]
print("done")""",
    "csharp": """class A {
    static void Main() {
        var kept = new byte[int.Parse(System.Console.ReadLine())][];
        for (int i = 0; i < 2048; i++) {
            var made = new byte[1 << 20];
            for (int k = 0; k < made.Length; k += 512) made[k] = 1;
            kept[i % kept.Length] = made;
        }
        System.Console.WriteLine("done");
    }
}""",
}


@pytest.mark.exhaustive
@pytest.mark.sandbox
@pytest.mark.parametrize("name", GARBAGE)
def test_what_a_program_keeps_counts_as_its_memory_and_not_what_it_has_dropped(package, judge, name):
    root = package(roomy(256).replace("3000", "20000"), {"1a": ("150", "done"), "1b": ("400", "done")})
    judgement = judge(root, name, f"A{TABLE[name].extensions[0]}", GARBAGE[name])

    assert [one.status for one in judgement.tests] == ["Accepted", "Memory limit exceeded"]


@pytest.mark.exhaustive
@pytest.mark.sandbox
@pytest.mark.languages("csharp")
def test_a_csharp_program_can_keep_most_of_its_memory_while_it_makes_garbage(package, judge):
    root = package(roomy(256).replace("3000", "20000"), {"1a": ("205", "done")})

    assert judge(root, "csharp", "A.cs", GARBAGE["csharp"]).verdict == "Accepted"


# Each prints a size that its runtime would take from the machine's cache, memory or cores.
SIZES = {
    "pypy3": ("import gc\nprint(gc.get_stats().nursery_size)", "1.0MB"),
    "java": ("class A { public static void main(String[] a) { System.out.println(Runtime.getRuntime().availableProcessors()); } }", "3"),
    "go": ('package main\nimport ("fmt"; "runtime")\nfunc main() { fmt.Println(runtime.GOMAXPROCS(0)) }', "2"),
    # The limit, and three spaces of 16 MiB for young objects.
    "javascript": ('console.log(require("v8").getHeapStatistics().heap_size_limit / 2 ** 20)', "304"),
}


@pytest.mark.exhaustive
@pytest.mark.sandbox
@pytest.mark.parametrize("name", SIZES)
def test_a_runtime_has_the_same_sizes_on_every_machine(package, judge, name):
    program, size = SIZES[name]
    root = package(roomy(256), {"1a": ("", size)})

    assert judge(root, name, f"A{TABLE[name].extensions[0]}", program).verdict == "Accepted"


@pytest.mark.parametrize(
    ("name", "language"),
    [("python", "python3"), ("Python3", "python3"), ("C++", "cpp"), ("c++17", "cpp17"), ("cpp17-gcc", "cpp17"), ("js", "javascript")],
)
def test_languages_are_known_by_the_names_that_clients_use(name, language):
    assert find_language(name) == TABLE[language]


@pytest.mark.exhaustive
@pytest.mark.each_user
@pytest.mark.sandbox
def test_a_submission_and_a_configuration_may_use_any_of_the_names(package, judge):
    config = {"languages": ["cpython"], "overrideLimits": {"py": {"timeMs": 5000}}}
    judgement = judge(package(), "Python", "a.py", ADD, config)

    assert (judgement.verdict, judgement.limits.time_ms) == ("Accepted", 5000)
    assert judge(package(), "python", "a.py", ADD, {"languages": ["c++17"]}).verdict == "PolicyViolation"


@pytest.mark.exhaustive
@pytest.mark.sandbox
@pytest.mark.parametrize("language", ["python3", "pypy3"])
@pytest.mark.parametrize("module", ["types", "heapq", "tokenize", "py_compile"])
def test_a_python_program_can_be_called_like_a_module_that_the_compiler_needs(package, judge, language, module):

    assert judge(package(), language, f"{module}.py", ADD).verdict == "Accepted"
    assert judge(package(), language, f"{module}.py", "print(").verdict == "Compilation error"


def test_a_file_without_a_language_is_taken_for_the_first_with_its_extension():
    assert [language_of(name) for name in ("a.cpp", "a.PY", "a.c")] == [TABLE["cpp"], TABLE["python3"], TABLE["c"]]
    assert language_of("a.txt") is None


MAIN = "public static void main(String[] a) { var in = new java.util.Scanner(System.in); System.out.println(in.nextInt() + in.nextInt()); }"


@pytest.mark.exhaustive
@pytest.mark.each_user
@pytest.mark.sandbox
@pytest.mark.parametrize(
    ("name", "source"),
    [
        ("main.java", f"public class Main {{ {MAIN} }}"),
        ("Solution.java", f"public final class FerryMan {{ {MAIN} }}"),
        ("a.java", f"/* public class Old {{ */ class Node {{ public class Inner {{}} }}\npublic\nclass Größe {{ {MAIN} }}"),
        ("x.java", f"class Ferry {{ {MAIN} }}"),
    ],
)
def test_a_java_class_may_have_any_name_whatever_its_file_is_called(package, judge, name, source):

    assert judge(package(roomy(128)), "java", name, source).verdict == "Accepted"


@pytest.mark.parametrize(
    "source",
    [
        "public class ../../etc/passwd {}",
        "public class /tmp/x {}",
        "public class .. {}",
        f"public class {'A' * 300} {{}}",
        'String s = "public class Quoted {}"; // public class Comment',
        "/*" * 100_000 + "public class Hidden",
        '"\\"' * 100_000 + "public class Hidden",
    ],
)
def test_no_source_chooses_a_path_or_a_name_that_no_file_can_have(source):
    assert demanded_name(source.encode(), TABLE["java"]) is None
    assert pasted_name(source.encode(), TABLE["java"]) == "Main.java"


@pytest.mark.parametrize("text", [r'\""" {', r'"" { "' + "\n", "{ \\\\", r"{ \""])
def test_a_text_block_does_not_hide_the_public_class_after_it(text):
    source = f'class Helper {{ String text = """\n{text}"""; }}\npublic class Twice {{}}'

    assert demanded_name(source.encode(), TABLE["java"]) == "Twice.java"


OWN = """
shell:
  extensions: [.sh]
  version: sh -c "echo one"
  compile: sh -n {source}
  run: sh {program}
  try: cat
  languages: {posix: {names: [sh]}}
python: {languages: {python3: {run: "python3 -B {program}"}}}
"""


@pytest.fixture
def own(tmp_path, monkeypatch):
    """`own(text)`: the languages with an operator's file over them."""

    def read(text):
        (tmp_path / "own.yaml").write_text(text)
        monkeypatch.setenv("ASSIZE_LANGUAGES", str(tmp_path / "own.yaml"))
        language_table.languages.cache_clear()
        return {language.id: language for language in languages()}

    yield read
    monkeypatch.undo()
    language_table.languages.cache_clear()


@pytest.fixture
def judged(own, sandbox, package, tmp_path):
    """`judged(table, language, name, source)`: the verdict of a runner that has this file of its operator's."""

    def verdict(text, language, name, source):
        installations = find_installations(own(text).values())
        engine = StandardEngine(Executor(Tools(sandbox, installations, Cache(tmp_path / "cache").open()), never))
        blob = Blob.of(source.encode())
        with holding(blob):
            return engine.judge(read_package(package(PLAIN, SUM)), {}, Submission(blob, name, language)).verdict

    return verdict


def test_an_operators_file_adds_and_changes_languages(own):
    found = own(OWN)

    assert (found["posix"].family, found["posix"].run) == ("shell", ("sh", "{program}"))
    assert found["python3"].run == ("python3", "-B", "{program}")
    assert found["python3"].extensions == (".py", ".py3")
    assert {**found, "python3": None, "posix": None} == {**TABLE, "python3": None, "posix": None}


@pytest.mark.exhaustive
@pytest.mark.each_user
@pytest.mark.sandbox
def test_submissions_in_an_operators_own_language_are_judged(judged):
    assert judged(OWN, "sh", "a.sh", "read a b; echo $((a + b))") == "Accepted"
    assert judged(OWN, "sh", "a.sh", "if") == "Compilation error"


@pytest.mark.exhaustive
@pytest.mark.each_user
@pytest.mark.sandbox
def test_a_compiler_that_refuses_everything_is_the_machines_fault(judged):
    with pytest.raises(InfrastructureFailure, match="cannot compile posix"):
        judged(OWN.replace("sh -n {source}", "sh -c 'exit 1' {source}"), "sh", "a.sh", "read a b; echo $((a + b))")


@pytest.mark.parametrize(
    ("text", "said"),
    [
        ("shell: {languages: {sh: {}}}", "'compile' is missing"),
        (OWN.replace("sh -n", "sh -n '"), "no command: No closing quotation"),
        (OWN.replace("{program}", "{programm}"), "no command: 'programm'"),
        (OWN.replace("extensions", "extension"), "unknown key 'extension'"),
        ("java: {named_by: '('}", "no regular expression"),
        ("java: {named_by: class}", "must have one group"),
        (OWN.replace("names: [sh]", "names: [c++]"), "names more than one language"),
        ("- x", "must be an object"),
        ("a: [", "not readable YAML"),
    ],
)
def test_a_wrong_file_is_refused_with_its_fault(own, text, said):
    with pytest.raises(Unavailable, match=said) as refused:
        own(text)
    assert "languages.yaml" in refused.value.remedy


def test_an_operators_file_that_is_not_there_is_refused(monkeypatch):
    monkeypatch.setenv("ASSIZE_LANGUAGES", "/nowhere")
    language_table.languages.cache_clear()
    with pytest.raises(Unavailable, match="No such file"):
        languages()
    monkeypatch.undo()
    language_table.languages.cache_clear()


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_csharp_has_its_big_integers(judge, package):
    source = """class A { static void Main() {
        var words = System.Console.ReadLine().Split();
        System.Console.WriteLine(System.Numerics.BigInteger.Parse(words[0]) + int.Parse(words[1]));
    } }"""

    assert judge(package(), "csharp", "a.cs", source).verdict == "Accepted"


def test_the_environment_of_a_language_adds_to_that_of_its_family(own):
    found = own("go: {languages: {go: {environ: {GOGC: '50', GOPROXY: direct}}}}")

    assert found["go"].environ == {**TABLE["go"].environ, "GOGC": "50", "GOPROXY": "direct"}


@pytest.mark.exhaustive
@pytest.mark.sandbox
@pytest.mark.languages("java")
@pytest.mark.parametrize("start", ["greedy.run()", "new Thread(greedy).start()"])
def test_debugging_output_does_not_hide_a_lack_of_memory(package, judge, start):
    source = """public class A { public static void main(String[] a) {
        System.err.println(new String(new char[700000]));
        Runnable greedy = () -> System.out.println(new long[100000000].length);
        START; } }""".replace("START", start)

    assert judge(package(roomy(128), SUM), "java", "A.java", source).verdict == "Memory limit exceeded"


@pytest.mark.quick
@pytest.mark.parametrize(("sees", "is_found"), [("gcc*", True), ("gcc-16", True), ("clang*", False)])
def test_a_link_is_followed_into_a_folder_that_the_box_shows(tmp_path, sees, is_found):
    compiler = tmp_path / "gcc-16/bin/gcc"
    compiler.parent.mkdir(parents=True)
    compiler.touch(0o755)
    link = tmp_path / "cc"
    link.symlink_to(compiler)

    assert tool_path("cc", str(tmp_path), (f"{tmp_path}/{sees}",)) == (str(link) if is_found else None)
