"""Kept programs and precompiled files save time, change no result, and carry nothing from one submission to another."""

import contextlib
import os
import threading
from dataclasses import replace

import pytest

from runners.agent.programs import compiler as compiler_module
from runners.agent.programs.cache import Cache
from runners.agent.programs.compilation import COMPILE, Program, Source
from runners.agent.programs.compiler import Compiler
from runners.agent.programs.manifest import write_manifest
from runners.agent.programs.places import Places
from runners.agent.programs.precompiled import NAME, PRECOMPILERS, AllHeadersFirst, precompilers_for
from runners.agent.programs.program_cache import FOLDERS, ProgramCache
from runners.agent.programs.sealed_files import SealedFiles
from runners.agent.rules.installations import Installation, Installations
from runners.agent.rules.judgement import RunLimits
from runners.agent.rules.language_table import find_language
from runners.agent.sandbox import Command
from runners.agent.sandbox.memfd import Blob, holding
from runners.agent.worker.precompile import URGENT, Precompile
from tests.support.harness import needs
from tests.support.runner.judging import never

HEADER = "#include <bits/stdc++.h>\n"
(GO_CACHE,) = PRECOMPILERS["go"]
SCRIPTED = replace(find_language("go"), compile=("go", "{source}"))
"""Its compiler is a shell: a source does whatever a compiler can."""
SHELL = Installation("go", {"go": "/bin/sh"}, languages=(SCRIPTED,))


class CountingBox:
    def __init__(self, sandbox):
        self.box, self.isolated, self.commands = sandbox, sandbox.isolated, []

    def run(self, command, cancelled):
        self.commands.append(command)
        return self.box.run(command, cancelled)


@pytest.fixture
def real(sandbox, installations, tmp_path):
    return Compiler(CountingBox(sandbox), installations, Cache(tmp_path / "cache").open())


@pytest.fixture
def scripted(real, monkeypatch):
    monkeypatch.setattr(GO_CACHE, "sample", "mkdir -p .cache/go-build; echo ours > .cache/go-build/library")
    return replace(real, installations=Installations((SHELL,)))


def compiled(compiler, text="echo one > main; echo careful", *, language=SCRIPTED, name="a", beside=None, asked=None, how="build_once"):
    """Return the program's bytes or None, the log, and how often a compiler ran."""
    name += language.extensions[0]
    files = {path: Blob.of(content.encode()) for path, content in {name: text, **(beside or {})}.items()}
    compiler.box.commands.clear()
    with holding(*files.values()):
        built = getattr(compiler, how)(language, Source(name, files, asked=asked), never)
    blobs = built.program.files.values() if built.program else ()
    with holding(*blobs):
        return b"".join(blob.read() for blob in blobs) or None, built.log, len(compiler.box.commands)


def has_file(compiler):
    return any(compiler.cache.root.glob("entries/precompiled-*"))


@pytest.mark.exhaustive
@pytest.mark.each_user
@pytest.mark.sandbox
def test_a_rejudge_does_not_compile_again(judge, package, sandbox, monkeypatch):
    folder, source = package(), '#warning careful\nint main() { int a, b; scanf("%d %d", &a, &b); printf("%d", a + b); }'
    first = judge(folder, "c", "a.c", "#include <stdio.h>\n" + source)
    monkeypatch.delattr(Compiler, "build")
    again = judge(folder, "c", "a.c", "#include <stdio.h>\n" + source)

    assert first.verdict == again.verdict == "Accepted"
    assert "careful" in first.compiler_log == again.compiler_log


@pytest.mark.each_user
@pytest.mark.sandbox
def test_any_change_of_what_a_program_follows_from_compiles_again(scripted, tmp_path, monkeypatch):
    monkeypatch.setattr(compiler_module, "INSTALLED", [tmp_path / "libraries"])
    changes = [
        {},
        {"text": "echo two > main"},
        {"name": "b"},
        {"beside": {"a.h": "1"}},
        {"beside": {"a.h": "2"}},
        {"beside": {"b.h": "2"}},
        {"asked": RunLimits(5000, 0)},
        {"language": replace(SCRIPTED, compile=("go", "-e", "{source}"))},
        {"language": replace(SCRIPTED, environ={})},
    ]
    assert [compiled(scripted, **change)[2] for change in changes * 2] == [1] * len(changes) + [0] * len(changes)
    (tmp_path / "libraries").touch()
    assert compiled(scripted)[2] == 1
    scripted.installations.offered = (replace(SHELL, paths={"go": "/bin/bash"}),)
    assert compiled(scripted)[2] == 1


@pytest.mark.each_user
@pytest.mark.sandbox
def test_a_restarted_runner_compiles_again_only_if_a_library_was_edited(scripted, tmp_path, monkeypatch):
    def runs_after_a_restart():
        compiler_module._stamp_below.cache_clear()
        return compiled(scripted)[2]

    header = tmp_path / "include" / "library" / "limits.h"
    header.parent.mkdir(parents=True)
    header.write_text("1")
    monkeypatch.setattr(compiler_module, "EDITED_BY_HAND", [f"{tmp_path}/incl*"])

    assert [runs_after_a_restart(), runs_after_a_restart()] == [1, 0]
    header.write_text("22")
    assert runs_after_a_restart() == 1


@pytest.mark.each_user
@pytest.mark.sandbox
@pytest.mark.parametrize("text", ["exit 1", "echo __TIME__ > main"])
def test_failures_and_programs_that_hold_the_time_are_not_kept(scripted, text):
    assert [compiled(scripted, text)[2] for _ in range(2)] == [1, 1]


@pytest.mark.exhaustive
@pytest.mark.each_user
@pytest.mark.sandbox
def test_damaged_files_only_cost_a_compilation(scripted):
    scripted.precompile(SCRIPTED, GO_CACHE, never)
    compiled(scripted)
    (program,), (library,) = scripted.cache.root.glob("submissions/*/*"), scripted.cache.root.glob(f"entries/*/{NAME}")
    program.write_bytes(program.read_bytes().replace(b"one\n", b"two\n"))
    library.write_bytes(b"damaged" * 100)

    assert compiled(scripted) == (b"one\n", "careful\n", 1)


def test_kept_programs_stay_within_their_capacity_and_the_least_used_go(tmp_path):
    programs, keys = ProgramCache(tmp_path, 25_000 * FOLDERS), [f"{FOLDERS * number:x}" for number in range(4)]
    for key, size in zip(keys, (10_000, 10_000, 10_000, 30_000), strict=True):
        with contextlib.closing(Program(SCRIPTED, {"main": Blob.of(bytes(size))}, "main")) as program:
            programs.put(key, program, "")
        for path in tmp_path.glob("*/*"):
            os.utime(path, (1, 1))
        programs.get(keys[0], SCRIPTED).program.close()

    assert {path.name for path in tmp_path.glob("*/*")} == {keys[0], keys[2]}


@pytest.mark.each_user
@pytest.mark.sandbox
def test_what_one_compilation_writes_reaches_no_other(scripted):
    scripted.precompile(SCRIPTED, GO_CACHE, never)
    writer = f"""exec > main
        chmod 666 {NAME}; echo theirs >> {NAME} || echo sealed
        test -e {scripted.cache.root} || echo hidden
        echo theirs > .cache/go-build/library"""

    assert compiled(scripted, writer)[0] == b"sealed\nhidden\n"
    assert compiled(scripted, "cp .cache/go-build/library main") == (b"ours\n", "", 1)


@pytest.mark.exhaustive
@pytest.mark.each_user
@pytest.mark.sandbox
def test_a_precompiled_file_is_read_from_the_disk_once(scripted, monkeypatch):
    scripted.precompile(SCRIPTED, GO_CACHE, never)
    compiled(scripted)
    monkeypatch.delattr(Blob, "of_file")

    assert compiled(scripted, "cp .cache/go-build/library main") == (b"ours\n", "", 1)


@pytest.mark.exhaustive
@pytest.mark.each_user
@pytest.mark.sandbox
def test_a_packages_own_time_holds_for_the_compiler_whatever_is_precompiled(scripted):
    scripted.precompile(SCRIPTED, GO_CACHE, never)

    assert compiled(scripted, "while :; do :; done", asked=RunLimits(100, 0)) == (None, "the compiler took too long\n", 1)
    assert [(command.limits.cpu_ms, command.data) for command in scripted.box.commands] == [(100, {})]
    assert [Source("a", {}, asked=RunLimits(ms, 0)).limits.cpu_ms for ms in (0, 90_000)] == [60_000, 90_000]


@pytest.mark.exhaustive
@pytest.mark.each_user
@pytest.mark.sandbox
def test_no_file_is_made_for_the_jurys_programs(scripted):
    compiled(scripted, how="build")

    assert not scripted.missed


@pytest.mark.exhaustive
@pytest.mark.each_user
@pytest.mark.sandbox
def test_a_file_is_made_after_a_submission_lacked_it_and_in_a_pause(scripted):
    places = Places()
    background = Precompile(scripted, places, threading.Event())
    background.look()
    with places.job():
        compiled(scripted)
        background.look()
    assert not has_file(scripted)
    background.look()
    assert has_file(scripted)


@pytest.mark.exhaustive
@pytest.mark.each_user
@pytest.mark.sandbox
@pytest.mark.parametrize("cores", [1, 2])
def test_a_runner_without_a_pause_makes_it_on_a_spare_core(scripted, monkeypatch, cores):
    monkeypatch.setattr(os, "sched_getaffinity", lambda _: range(cores))
    places, scripted.missed[SHELL, "go", GO_CACHE] = Places(), URGENT
    with places.job():
        Precompile(scripted, places, threading.Event()).look()

    assert has_file(scripted) == (cores == 2)


@pytest.mark.exhaustive
@pytest.mark.each_user
@pytest.mark.sandbox
def test_nobody_waits_for_a_file_that_is_being_made(scripted):
    meanwhile = []
    scripted.precompile(SCRIPTED, GO_CACHE, lambda: not meanwhile and meanwhile.append(compiled(scripted)))

    assert meanwhile == [(b"one\n", "careful\n", 1)]


@pytest.mark.exhaustive
@pytest.mark.each_user
@pytest.mark.sandbox
def test_a_file_that_cannot_be_made_is_tried_once(scripted, monkeypatch):
    monkeypatch.setattr(GO_CACHE, "sample", "exit 1")
    background, scripted.missed[SHELL, "go", GO_CACHE] = Precompile(scripted, Places(), threading.Event()), 1
    background.look()
    background.look()

    assert len(scripted.box.commands) == 1


def test_sealed_copies_stay_within_their_capacity_and_the_least_used_go(tmp_path):
    files = SealedFiles(capacity=10)

    def inode_of_copy(name):
        return os.fstat(stack.enter_context(contextlib.closing(files.open(tmp_path / name))).fd).st_ino

    for name in "abc":
        (tmp_path / name).write_text(name * 5)
    write_manifest(tmp_path)
    with contextlib.ExitStack() as stack:
        first = {name: inode_of_copy(name) for name in "abac"}
        assert [inode_of_copy(name) == first[name] for name in "acb"] == [True, True, False]
        (tmp_path / "b").write_text("longer than the capacity")
        write_manifest(tmp_path)
        assert stack.enter_context(contextlib.closing(files.open(tmp_path / "b"))).read() == b"longer than the capacity"


def including(names):
    return "".join(f"#include <{name}>\n" for name in names.split())


def usable_files(text, beside=None):
    """Return the precompilers for a C++ source, the best first."""
    files = {path: Blob.of(content.encode()) for path, content in {"a.cpp": text, **(beside or {})}.items()}
    others = tuple(name for name in beside or () if name.endswith(".cpp"))
    with holding(*files.values()):
        return precompilers_for(find_language("cpp"), Source("a.cpp", files, others))


def best_sample(text, beside=None):
    usable = usable_files(text, beside)
    return usable[0].sample if usable else ""


@pytest.mark.parametrize(
    ("text", "precompiled"),
    [
        (HEADER, "bits/stdc++.h"),
        ('/* a\n * b */ // c\r\n\n  # include"bits/stdc++.h"\n#define int long long\n', "bits/stdc++.h"),
        (including("iostream math.h bits/stdc++.h ext/rope"), "bits/stdc++.h"),
        (including("algorithm cstdio map vector iostream"), "iostream vector algorithm"),
        (including("iostream queue"), "iostream"),
        ("#include <vector> // a\r\n#include <algorithm> /* b\n */\n#include <iostream>", "iostream vector algorithm"),
        ("#include <vector>\n#define private public\n#include <iostream>\n", "vector"),
        ("#include <vector>\n#if 0\n#include <iostream>\n#endif\n", "vector"),
        ("#include <vector> #include <iostream>\n", "vector"),
        ("#include <vector> /*\n*/ #include <iostream>\n", "vector"),
        ("#include <vector> // \\\n#include <iostream>\n", "vector"),
        ("#include <vector>\n/*\n#include <iostream>\n", "vector"),
        ('#include "own.h"\n' + HEADER, ""),
        (including("complex.h iostream"), ""),
        ("#define _GLIBCXX_DEBUG\n" + HEADER, ""),
        ('#pragma GCC optimize("O3")\n' + HEADER, ""),
        ("/* a */\n#pragma pack(1)\n/* b */\n" + HEADER, ""),
        ("/* a *\\\n/\n#pragma pack(1)\n/* b */\n" + HEADER, ""),
        ("// a\r#pragma pack(1)\n" + HEADER, ""),
        ("// a \\\n" + HEADER, ""),
        ("// " + HEADER, ""),
        ("#include <cstdio>\n", ""),
    ],
)
def test_only_headers_that_a_source_begins_with_are_precompiled(text, precompiled):
    assert best_sample(text) == including(precompiled)


def test_headers_must_suit_every_source_and_no_file_may_be_called_like_one():
    assert best_sample(including("iostream vector"), {"b.cpp": including("vector"), "b.h": ""}) == including("vector")
    assert best_sample('#include "bits/stdc++.h"\n', {"bits/stdc++.h": ""}) == ""
    assert best_sample('#include "math.h"\n#include <vector>\n', {"math.h": "#define private public"}) == ""


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_headers_give_the_same_program_and_the_same_errors(real):
    needs.languages("cpp11")
    language = find_language("cpp11")
    opening = including("cassert vector iostream")
    right = opening + "int main(int n, char **) { assert(n); std::cout << std::vector<int>(n).size(); }"
    lacks_a_header = including("vector") + "int main() { std::cout << 1; }"
    before = [compiled(real, text, language=language, how="build") for text in (right, lacks_a_header)]
    for precompiler in usable_files(opening):
        real.precompile(language, precompiler, never)

    assert compiled(real, right, language=language) == before[0]
    assert compiled(real, lacks_a_header, language=language) == (None, before[1][1], 2)
    # GCC marks a precompiled header that it took. This source's best one is not ready, so it gets the next.
    real.box.run = lambda command, cancelled: real.box.box.run(replace(command, argv=(*command.argv, "-H")), cancelled)
    assert compiled(real, including("cmath iostream") + "int main() {}", language=language)[1].startswith("! ")
    assert [precompiler.sample for *_, precompiler in real.missed] == [including("iostream cmath")]


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_one_file_of_all_headers_serves_as_the_first_header_and_as_a_later_one(real):
    needs.languages("cpp11")
    language = find_language("cpp11")
    # In GCC 16, bits/stdc++.h does not include it.
    body = "#include <cassert>\nint main(int n, char **) { assert(n); std::cout << std::vector<int>(n).size(); }"
    before = compiled(real, HEADER + body, language=language, how="build")
    real.precompile(language, usable_files(HEADER)[0], never)

    assert compiled(real, HEADER + body, language=language) == before
    assert compiled(real, HEADER + HEADER + "int main() {}", language=language)[0]
    real.box.run = lambda command, cancelled: real.box.box.run(replace(command, argv=(*command.argv, "-H")), cancelled)
    for opening in (HEADER, including("cstdio") + HEADER):
        assert compiled(real, opening + "int main() {}", language=language)[1].startswith("! ")
    assert not real.missed


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_javac_gives_the_same_program_with_its_archive(real):
    needs.languages("java")
    java = find_language("java")
    before = compiled(real, java.trial, language=java, name="main", how="build")
    real.precompile(java, *PRECOMPILERS["javac"], never)

    assert compiled(real, java.trial, language=java, name="main") == before
    assert NAME in real.box.commands[0].data


@pytest.mark.parametrize("asking", ['#if __has_include(".precompiled.gch")', "#if __has_\\\r\ninclude_next(<a>)", '#if __has_embed("a")'])
def test_a_source_that_looks_for_files_is_compiled_without_a_precompiled_one(asking):
    assert usable_files(f"{HEADER}{asking}\n#endif\n") == []
    assert usable_files(HEADER, {"a.h": asking}) == []


def test_a_source_that_could_hide_its_question_gets_a_file_whose_name_it_cannot_know():
    command = Command(argv=("g++",), limits=COMPILE)

    best, *_ = usable_files(f"{HEADER}#define ASKS(file) __has_##include(file)\n")
    first, second = (best.using(command, None).data.keys() for _ in range(2))

    assert not isinstance(best, AllHeadersFirst)
    assert first.isdisjoint(second)
