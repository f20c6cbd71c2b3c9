"""Several compilers of one language: finding them, showing only their own folders, and choosing one for each job."""

import json
from dataclasses import replace

import pytest

from runners.agent.machine.compilers import Compilers
from runners.agent.machine.offer import MACHINE_BYTES, declared, fitted, summary
from runners.agent.programs.cache import Cache
from runners.agent.programs.executor import Executor
from runners.agent.programs.tools import Tools
from runners.agent.rules.compiler_search import VARIABLE, find_installations, search
from runners.agent.rules.language_table import find_language
from runners.agent.rules.languages import Recipe
from tests.runners.agent.jobs import Jobs, number_problem
from tests.support.harness import needs
from tests.support.runner.judging import never

PYTHON, RUST = find_language("python3"), find_language("rust")
KEY = "a1b2c3d4"


def tool(path, script):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f"#!/bin/sh\n{script}\n")
    path.chmod(0o755)
    return path


def python_in(folder, version, before=""):
    """The machine's Python under another version's name. Its programs find that name in their environment."""
    (folder / "lib/python3.0").mkdir(parents=True)
    (folder / "lib/python3.0/os.py").touch()
    lines = f'[ "$1" != --version ] || exec echo Python {version}\n{before}\nCALLED={version} exec {needs.PYTHON} "$@"'
    return tool(folder / "bin/python3", lines)


def rust_in(folder, version):
    (folder / "lib/rustlib").mkdir(parents=True)
    return tool(folder / "bin/rustc", f"echo rustc {version}")


@pytest.fixture
def home(tmp_path, monkeypatch):
    """A home that only its owner can enter. The runner looks into its folder `versions`."""
    (tmp_path / "home").mkdir(mode=0o700)
    monkeypatch.setenv("HOME", str(tmp_path / "home"))
    monkeypatch.setenv(VARIABLE, "~/versions/*")
    return tmp_path / "home"


def runner(box, folder, *table, searched=None):
    found = find_installations(table, searched) if searched else find_installations(table)
    tools = Tools(box, found, Cache(folder / "cache").open())
    compilers = Compilers(tools)
    compilers.read_versions(never)
    return tools, compilers


def printed(tools, folder, code, versions):
    """Return what a program of the jury's prints in a job with these versions."""
    (folder / "a.py").write_text(code)
    executor = Executor(replace(tools, installations=tools.installations.for_job(versions)), never)
    program = executor.jury_program(Recipe("a.py", PYTHON, ("a.py",), {"a.py": folder / "a.py"}))
    ran = executor.ask(executor.jury_command(program, {}))
    text = ran.outcome.stdout.read().decode() + ran.outcome.stderr.decode()
    ran.close()
    program.close()
    return text.strip()


@pytest.mark.quick
@pytest.mark.parametrize(("place", "why"), [(".", "a user's own files"), (".local", "a user's own files"), ("tools", "no lib/rustlib")])
def test_a_link_into_a_folder_that_is_not_the_compilers_own_is_refused_with_the_reason(home, tmp_path, place, why):
    real = tool(home / place / "bin/rustc", "")
    if place != "tools":
        (home / place / "lib/rustlib").mkdir(parents=True)
    (tmp_path / "rustc").symlink_to(real)

    found = search([RUST], str(tmp_path))

    assert not found.installations
    assert why in found.refused[str(tmp_path / "rustc")][1]


@pytest.mark.sandbox
def test_a_job_gets_its_version_and_sees_nothing_around_it(sandbox, home, tmp_path):
    python_in(home / "versions/new", "3.98.1")
    python_in(home / "versions/other", "3.97.0")
    (home / "versions/new/credentials").write_text("secret")
    tools, _ = runner(sandbox, tmp_path, PYTHON)
    code = """import os
top = os.path.dirname(os.environ["PATH"].split(":")[0])
print(os.environ.get("CALLED"), *sorted(os.listdir(top)), *os.listdir(top + "/.."), os.access(top + "/lib", os.W_OK))"""

    assert printed(tools, tmp_path, code, {"python3": "3.98"}) == "3.98.1 bin lib new False"
    assert printed(tools, tmp_path, "import os; print(os.environ.get('CALLED'))", {"python3": "3.50"}) == "None"
    assert [one["compiler"] for one in declared(tools.installations)["compilers"][:2]] == ["python3 3.98.1", "python3 3.97.0"]


@pytest.mark.sandbox
def test_a_report_names_the_compiler_that_the_claim_chose(sandbox, home, tmp_path):
    python_in(home / "versions/new", "3.98.1")
    tools, _ = runner(sandbox, tmp_path, PYTHON)
    source = "import os; print(os.environ['CALLED'])"

    report = Jobs(tools).report(number_problem(answer="3.98.1\n"), source, versions={"python3": "3.98"})

    assert (report["verdict"], report["compiler"]) == ("Accepted", "python3 3.98.1")


@pytest.mark.sandbox
def test_each_version_is_offered_once_and_with_the_editions_that_it_has(sandbox, home, tmp_path):
    for version in ("1.63.0", "1.63.1", "1.101.0-nightly"):
        rust_in(home / "versions" / version, version)
    table = RUST, find_language("rust2024")
    tools, compilers = runner(sandbox, tmp_path, *table, searched=str(tmp_path))

    assert declared(tools.installations) == {"languages": ["rust"], "versions": {"rust": "rustc 1.63.1"}, "compilers": []}
    assert "not a finished release" in summary(tools.installations, compilers.unusable())

    tool(home / "versions/1.63.0/bin/rustc", "echo rustc 1.100.1")
    compilers.read_versions(never)

    assert declared(tools.installations) == {
        "languages": ["rust", "rust2024"],
        "versions": {"rust": "rustc 1.100.1", "rust2024": "rustc 1.100.1"},
        "compilers": [{"language": "rust", "compiler": "rustc 1.63.1", "languages": ["rust"]}],
    }


@pytest.mark.sandbox
def test_a_toolchain_is_offered_after_its_trial_and_cannot_break_a_checker(sandbox, home, tmp_path):
    python_in(home / "toolchain", "3.99.0", before='case "$*" in *py_compile*) ! grep -q refused_here *.py || exit 1; esac')
    tools, compilers = runner(sandbox, tmp_path, PYTHON)
    versions, called = {"python3": f"3.99+{KEY}"}, "import os; print(os.environ.get('CALLED'), os.environ.get('OWN'))"

    (home / "toolchain/wave.py").write_text("raise ImportError")
    environ = {"OWN": "yes", "PYTHONPATH": f"/opt/toolchains/{KEY}"}
    faults = compilers.add_toolchain(KEY, home / "toolchain", ["python3", "rust"], environ=environ, flags={}, cancelled=never)

    assert faults == {"rust": "it has no bin/rustc"}
    assert declared(tools.installations)["compilers"][0]["compiler"] == f"python3 3.99.0+{KEY}"
    assert printed(tools, tmp_path, called, versions) == "3.99.0 yes"
    assert printed(tools, tmp_path, f"{called}  # refused_here", versions) == "None None"
    assert printed(tools, tmp_path, f"import wave\n{called}", versions) == "None None"

    compilers.remove_toolchain(KEY)
    assert printed(tools, tmp_path, called, versions) == "None None"


@pytest.mark.sandbox
def test_a_further_compiler_that_fails_is_withdrawn_without_an_alarm(sandbox, home, tmp_path):
    python_in(home / "versions/new", "3.98.1", before="echo damaged >&2; exit 1")
    tools, compilers = runner(sandbox, tmp_path, PYTHON)

    assert compilers.is_broken(tools.installations.for_job({"python3": "3.98"}).of(PYTHON), PYTHON, never)
    assert "3.98" not in json.dumps(declared(tools.installations))
    assert not compilers.broken
    assert "damaged" in summary(tools.installations, compilers.unusable())


@pytest.mark.quick
def test_many_libraries_are_shortened_to_what_the_server_takes_but_numpy_stays():
    libraries = ", ".join([*(f"library{number} 1.0" for number in range(120)), "numpy 2.5.4"])
    machine = {"compilers": [{"compiler": f"python3 3.{number}.0", "libraries": libraries} for number in range(20)]}

    compilers = fitted(machine)

    assert len(json.dumps({"compilers": compilers})) <= MACHINE_BYTES
    assert ["numpy 2.5.4" in one["libraries"] for one in compilers] == [True] * 20
