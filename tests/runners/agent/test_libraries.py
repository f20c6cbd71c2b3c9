"""A standard library that is gone or damaged withdraws its language. Only copies are damaged here."""

import shutil
import subprocess
import tempfile
from dataclasses import replace
from pathlib import Path

import pytest

from runners.agent.errors import LanguageBroken
from runners.agent.machine import compilers
from runners.agent.machine.offer import declared
from runners.agent.programs import libraries
from runners.agent.programs.cache import Cache
from runners.agent.programs.executor import Executor
from runners.agent.programs.tools import Tools
from runners.agent.rules.compiler_search import find_installations
from runners.agent.rules.language_table import find_language, languages
from tests.support.harness import needs
from tests.support.runner.judging import never

pytestmark = pytest.mark.sandbox


@pytest.fixture
def folder():
    """One that the sandbox's user can read."""
    with tempfile.TemporaryDirectory(prefix="assize-library-", dir="/var/tmp") as name:
        Path(name).chmod(0o755)
        yield Path(name)


@pytest.fixture
def tools_of(sandbox, tmp_path):
    return lambda language: Tools(sandbox, find_installations([language]), Cache(tmp_path / "cache").open())


def asked(*command):
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout.strip()


def own_python(folder):
    """Return a Python with a copy of the library, and that copy."""
    needs.languages("python3")
    library = Path(asked(needs.PYTHON, "-c", "import sysconfig; print(sysconfig.get_path('stdlib'))"))
    copy = folder / library.parent.name / library.name
    shutil.copytree(library, copy, ignore=shutil.ignore_patterns("test", "tkinter", "config-*", "*-packages"))
    (folder / "site-packages").mkdir()
    python = find_language("python3")
    environ = {**python.environ, "PYTHONHOME": str(folder), "PYTHONPATH": str(folder / "site-packages")}
    return replace(python, environ=environ, sees=(str(folder),)), copy


def own_cpp(folder):
    """Return a C++ with copies of its headers and of a static library."""
    needs.languages("cpp")
    shown = subprocess.run(["g++", "-xc++", "-E", "-v", "-"], input="", capture_output=True, text=True, check=True).stderr
    originals = [line.strip() for line in shown.splitlines() if line.startswith(" /") and "/c++" in line and " -" not in line]
    flags = ["-nostdinc++", f"-L{folder}"]
    for number, original in enumerate(originals):
        flags += ["-isystem", str(shutil.copytree(original, folder / str(number)))]
    shutil.copy(asked("g++", "-print-libgcc-file-name"), folder)
    cpp = find_language("cpp11")
    return replace(cpp, compile=(*cpp.compile, *flags), sees=(str(folder),)), folder


def remove(path):
    path.unlink()


def empty(path):
    path.write_bytes(b"")


def cut(path):
    path.write_bytes(path.read_bytes()[: path.stat().st_size // 2])


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("own", "name", "damage"),
    [
        (own_python, "heapq.py", remove),
        (own_python, "fractions.py", empty),
        (own_python, "statistics.py", cut),
        (own_python, "json/__init__.py", empty),
        (own_python, "concurrent/futures/thread.py", remove),
        (own_cpp, "0/map", remove),
        (own_cpp, "0/cstdio", empty),
        (own_cpp, "libgcc.a", empty),
    ],
)
def test_damage_is_found_before_and_after_the_first_trial_until_it_is_mended(tools_of, folder, own, name, damage):
    language, library = own(folder)
    tools, path = tools_of(language), library / name
    sound = path.read_bytes()

    damage(path)
    with pytest.raises(LanguageBroken):
        Executor(tools, never).prove(language)

    path.write_bytes(sound)
    Executor(tools, never).prove_running(language)

    damage(path)
    with pytest.raises(LanguageBroken):
        Executor(tools, never).prove_running(language)


@pytest.mark.exhaustive
@pytest.mark.parametrize("name", [one.id for one in languages() if one.id in {one.family, "python3", "pypy3"}])
def test_a_sound_library_is_tried_only_once(sandbox, installations, monkeypatch, name):
    needs.languages(name)
    libraries.prove_library(sandbox, installations.of(find_language(name)), find_language(name), never)
    monkeypatch.setattr(libraries, "_run_trial", lambda *_: pytest.fail("it was tried again"))

    libraries.prove_library(sandbox, installations.of(find_language(name)), find_language(name), never)


@pytest.mark.exhaustive
def test_an_idle_runner_notices_a_new_library_and_then_damage(tools_of, folder):
    python, library = own_python(folder)
    tools = tools_of(python)
    known = compilers.Compilers(tools)
    known.read_versions(never)
    assert known.try_next_untried(never)
    assert not known.try_next_untried(never)
    assert "abacus" not in declared(tools.installations)["versions"]["python3 libraries"]

    for name, text in {"abacus/__init__.py": "", "abacus-2.1.dist-info/METADATA": "Name: Abacus\nVersion: 2.1\n"}.items():
        path = folder / "site-packages" / name
        path.parent.mkdir()
        path.write_text(text)
    known.try_next_untried(never)
    assert "abacus 2.1" in declared(tools.installations)["versions"]["python3 libraries"].split(", ")

    empty(library / "bisect.py")
    known.try_next_untried(never)
    assert "bisect" in known.broken["python3"]
