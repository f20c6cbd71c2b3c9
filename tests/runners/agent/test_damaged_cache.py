"""Whatever happens to a runner's cache, a program gets its true verdict."""

import contextlib
import os
import random
import shutil

import pytest

from runners.agent.programs.cache import Cache
from runners.agent.programs.compilation import Program, Source
from runners.agent.programs.manifest import Damaged
from runners.agent.programs.precompiled import precompilers_for
from runners.agent.programs.program_cache import ProgramCache
from runners.agent.sandbox.memfd import Blob
from tests.runners.agent.jobs import number_problem
from tests.support.harness import needs
from tests.support.runner.judging import never

pytestmark = pytest.mark.quick

RIGHT, WRONG = "print(input())", "print(1)"
IN_CPP = "#include <iostream>\nint main() { int n; std::cin >> n; std::cout << %s << std::endl; }\n"
CHECKER = """#include <stdio.h>
int main(int count, char **names) {
    int got = 0, wanted = 1;
    fscanf(fopen(names[2], "r"), "%d", &got);
    fscanf(fopen(names[3], "r"), "%d", &wanted);
    return got != wanted;
}
"""
CHECKED = {
    "config.yml": (
        "limits: {timeMs: 2000, memoryBytes: 268435456}\n"
        "groups:\n- {group: 1, points: 100}\n"
        "checker: {source: checker/check.c, language: c}\n"
    ),
    "checker/check.c": CHECKER,
    "tests/1a.in": "1\n",
    "tests/1a.out": "1\n",
    "tests/1b.in": "7\n",
    "tests/1b.out": "7\n",
}


def delete(path, _chance):
    path.unlink()


def empty(path, _chance):
    path.write_bytes(b"")


def flip_a_bit(path, chance):
    """Keep the size and the time."""
    before, content = path.stat(), bytearray(path.read_bytes())
    if content:
        content[chance.randrange(len(content))] ^= 1 << chance.randrange(8)
    path.write_bytes(content)
    os.utime(path, ns=(before.st_atime_ns, before.st_mtime_ns))


def cached(jobs, pattern):
    (path,) = jobs.tools.cache.root.glob(f"entries/package-*/content/{pattern}")
    return path


def sweep(jobs, package, verdicts, language):
    """Damage each file of the warm cache in each way, before each program."""
    chance, root = random.Random(78), jobs.tools.cache.root
    for source in verdicts:
        jobs.verdict(package, source, language)
    warm = shutil.copytree(root, root.with_name("warm"))
    names = [path.relative_to(warm) for path in sorted(warm.rglob("*")) if path.is_file()]

    for name in names:
        for damage in (delete, empty, flip_a_bit):
            for source, verdict in verdicts.items():
                damage(root / name, chance)
                assert jobs.verdict(package, source, language) == verdict, (name, damage)
                shutil.rmtree(root)
                shutil.copytree(warm, root)
    return {name.parts[0] for name in names}, len(names)


@pytest.mark.exhaustive
@pytest.mark.parametrize("package", [number_problem(), CHECKED], ids=["compared", "checked"])
def test_no_damage_to_any_file_changes_a_verdict(jobs, package):
    needs.languages("c")
    in_c = '#include <stdio.h>\nint main() { int n; scanf("%%d", &n); printf("%%d", %s); }'
    verdicts = {in_c % "n": "Accepted", in_c % "1": "Wrong answer"}

    folders, files = sweep(jobs, package, verdicts, "c")

    assert folders == {"entries", "locks", "submissions"}
    assert files > 10


def test_an_answer_that_differs_in_one_bit_is_fetched_again(unsafe_jobs):
    assert unsafe_jobs.verdict(number_problem(), RIGHT) == "Accepted"
    flip_a_bit(cached(unsafe_jobs, "data/secret/2.ans"), random.Random(1))

    assert unsafe_jobs.verdict(number_problem(), RIGHT) == "Accepted"
    assert set(unsafe_jobs.told) == {"Accepted"}
    assert unsafe_jobs.fetched.count("package") == 2


def test_tests_that_a_cleaner_deleted_accept_no_wrong_program(unsafe_jobs):
    unsafe_jobs.verdict(number_problem(), RIGHT)
    for name in ("1.in", "1.ans", "2.in", "2.ans"):
        cached(unsafe_jobs, f"data/secret/{name}").unlink()

    assert unsafe_jobs.verdict(number_problem(), WRONG) == "Wrong answer"


def test_a_test_that_was_added_to_the_cache_is_not_run(unsafe_jobs):
    unsafe_jobs.verdict(number_problem(), RIGHT)
    folder = cached(unsafe_jobs, "data/secret")
    (folder / "3.in").write_text("3\n")
    (folder / "3.ans").write_text("4\n")

    assert unsafe_jobs.verdict(number_problem(), RIGHT) == "Accepted"


def test_damage_in_the_middle_of_a_job_is_noticed_also_if_another_job_mends_it(unsafe_jobs):
    steps = [lambda: None] * 2 + [lambda: empty(cached(unsafe_jobs, "data/secret/2.ans"), None)]
    urgent = []

    def pause():
        """Give way to a job of the same problem, which finds the damage first."""
        if steps:
            steps.pop(0)()
            if not steps:
                urgent.append(unsafe_jobs.verdict(number_problem(), RIGHT))

    assert unsafe_jobs.verdict(number_problem(), RIGHT, pause=pause) == "Accepted"
    assert urgent == ["Accepted"]


def test_an_entry_of_an_older_runner_is_made_again_within_the_job(unsafe_jobs):
    unsafe_jobs.verdict(number_problem(), RIGHT)
    cached(unsafe_jobs, "../manifest.json").unlink()

    assert unsafe_jobs.verdict(number_problem(), RIGHT) == "Accepted"


def test_a_sound_cache_is_not_fetched_again(unsafe_jobs):
    for source in (RIGHT, WRONG, "1 / 0", "def"):
        unsafe_jobs.verdict(number_problem(), source)

    assert unsafe_jobs.fetched.count("package") == 1


def test_an_entry_is_on_the_disk_before_it_appears(tmp_path, monkeypatch):
    synced = []

    def note(fd):
        assert not (tmp_path / "entries" / "a").exists()
        synced.append(os.fstat(fd).st_ino)

    def make(folder):
        (folder / "inner").mkdir()
        (folder / "inner" / "file").write_text("content")

    monkeypatch.setattr(os, "fsync", note)
    with Cache(tmp_path).open().entry("a", make) as folder:
        assert set(synced) == {path.stat().st_ino for path in (folder, *folder.rglob("*"))}


def test_what_was_read_from_an_entry_that_has_been_mended_since_does_not_count(tmp_path):
    cache = Cache(tmp_path).open()

    def make(folder):
        (folder / "file").write_text("content")

    def read_while_it_is_mended():
        with cache.large_entry("a", make) as manifest:
            empty(manifest.folder / "file", None)
            with cache.entry("a", make):
                pass
            manifest.check()

    with pytest.raises(Damaged, match="was replaced"):
        read_while_it_is_mended()


def test_no_bit_of_a_kept_submission_gives_another_program(tmp_path, installations):
    needs.languages("python3")
    language, programs = installations.languages["python3"], ProgramCache(tmp_path, 1 << 20)
    with contextlib.closing(Program(language, {"main": Blob.of(b"code")}, "main")) as program:
        programs.put("0", program, "log")
    path = tmp_path / "0" / "0"
    sound = path.read_bytes()

    for bit in range(8 * len(sound)):
        damaged = bytearray(sound)
        damaged[bit // 8] ^= 1 << bit % 8
        path.write_bytes(damaged)
        if built := programs.get("0", language):
            assert (built.program.files["main"].read(), built.log) == (b"code", "log")
            built.program.close()


@pytest.mark.exhaustive
@pytest.mark.parametrize("damage", [delete, empty, flip_a_bit])
def test_a_damaged_precompiled_header_is_not_used_and_is_made_again(jobs, damage):
    needs.languages("cpp")
    compiler, language = jobs.tools.compiler, jobs.tools.installations.languages["cpp"]
    with contextlib.closing(Blob.of((IN_CPP % "n").encode())) as text:
        best = precompilers_for(language, Source("main.cpp", {"main.cpp": text}))[0]
    compiler.precompile(language, best, never)
    (path,) = jobs.tools.cache.root.glob("entries/precompiled-*/.precompiled")

    damage(path, random.Random(1))
    assert jobs.verdict(number_problem(), IN_CPP % "n", "cpp") == "Accepted"
    assert jobs.tools.missed.pop((jobs.tools.installations.of(language), "cpp", best)) == 1

    compiler.precompile(language, best, never)
    assert jobs.verdict(number_problem(), IN_CPP % "1", "cpp") == "Wrong answer"
    assert not jobs.tools.missed
