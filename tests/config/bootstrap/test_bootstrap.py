"""How a fresh clone makes its own environment, on a project of one small package and no network."""

import ast
import base64
import hashlib
import importlib.util
import os
import runpy
import shutil
import signal
import subprocess
import sys
import venv
import zipfile
from pathlib import Path

import pytest

from config.dev_postgres.lifetime import PROJECT
from config.dev_postgres.os_user import Account
from config.launcher import bootstrap

pytestmark = pytest.mark.quick

UV = """#!/bin/sh
echo "$UV_INDEX_URL $*" > asked-of-uv
cd .venv/lib/python*/site-packages && echo 'VERSION = "from uv"' > tinything.py
mkdir tinything-1.0.dist-info
"""
START = """
import sys
from pathlib import Path
from config.launcher import bootstrap
bootstrap.enter(Path(__file__).parent, testing=sys.argv[1:] == ["test"])
import tinything
print("inside", tinything.VERSION, sys.argv[1:])
"""


def pin(project: Path, *dependencies: str, **groups: list[str]) -> None:
    """Write a project's pins."""
    usual = {"run": [], "manual": [], "test": [], "all": [], "uv": ["uv==1.0"], "pip": ["pip==1.0"]}
    lines = ["[project]", f"dependencies = {list(dependencies)}", "[dependency-groups]"]
    lines += [f"{name} = {pins}" for name, pins in (usual | groups).items()]
    (project / "pyproject.toml").write_text("\n".join(lines))


def build_wheel(folder: Path, version: str) -> None:
    """Write a wheel of the package `tinything` that knows its version."""
    write_wheel(folder, "tinything", version, {"tinything.py": f"VERSION = '{version}'\n"})


def offer_uv(clone: Path, script: str) -> None:
    write_wheel(clone / "wheels", "uv", "1.0", {"uv-1.0.data/scripts/uv": script})


def write_wheel(folder: Path, package: str, version: str, content: dict[str, str]) -> None:
    info = f"{package}-{version}.dist-info"
    files = {
        **content,
        f"{info}/METADATA": f"Metadata-Version: 2.1\nName: {package}\nVersion: {version}\n",
        f"{info}/WHEEL": "Wheel-Version: 1.0\nGenerator: by hand\nRoot-Is-Purelib: true\nTag: py3-none-any\n",
    }
    digests = {name: base64.urlsafe_b64encode(hashlib.sha256(text.encode()).digest()).rstrip(b"=").decode() for name, text in files.items()}
    record = [f"{name},sha256={digests[name]},{len(text)}" for name, text in files.items()]
    files[f"{info}/RECORD"] = "\n".join([*record, f"{info}/RECORD,,"]) + "\n"
    with zipfile.ZipFile(folder / f"{package}-{version}-py3-none-any.whl", "w") as wheel:
        for name, text in files.items():
            entry = zipfile.ZipInfo(name)
            entry.external_attr = 0o100755 << 16
            wheel.writestr(entry, text)


@pytest.fixture
def clone(deep: Path) -> Path:
    """A project as fresh from git, in a deep path, that needs one package."""
    (deep / "config/launcher").mkdir(parents=True)
    (deep / "wheels").mkdir()
    for module in ("bootstrap.py", "pins.py", "pip_settings.py"):
        shutil.copy(PROJECT / "config/launcher" / module, deep / "config/launcher")
    (deep / "config" / "__init__.py").touch()
    (deep / "start.py").write_text(START)
    (deep / "pip.conf").write_text("[install]\nno-index = true\n")
    pin(deep, "tinything==1.0")
    build_wheel(deep / "wheels", "1.0")
    return deep


def begin(clone: Path, *words: str, python: Path | None = None, account: Account | None = None) -> subprocess.Popen[str]:
    """Start the project's program with the plain interpreter, offline."""
    plain = python or Path(getattr(sys, "_base_executable", sys.executable))
    return subprocess.Popen(
        [plain, "start.py", *words],
        cwd=clone,
        env={
            "PATH": os.environ["PATH"],
            "PIP_CONFIG_FILE": str(clone / "pip.conf"),
            "PIP_FIND_LINKS": (clone / "wheels").as_uri(),
            "PYTHONDONTWRITEBYTECODE": "1",
        },
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        start_new_session=True,
        **(account.switch if account else {}),
    )


def run(clone: Path, *words: str) -> str:
    """Start it and wait for its end; what it said."""
    process = begin(clone, *words)
    said, _ = process.communicate(timeout=90)
    assert process.returncode == 0, said
    return said


@pytest.mark.exhaustive
# One test for four behaviours: an environment takes seconds to make.
def test_the_first_start_installs_the_next_only_runs_changed_pins_are_added_and_only_tests_want_theirs(clone):
    first = run(clone, "a b", "-x")
    second = run(clone)
    build_wheel(clone / "wheels", "2.0")
    pin(clone, "tinything==2.0")
    third = run(clone)
    pin(clone, "tinything==2.0", test=["not-there==1.0"])
    fourth = run(clone)
    tests, _ = begin(clone, "test").communicate(timeout=90)

    assert "Making" in first
    assert "uv would ignore pip's setting" in first
    assert "[1/1]" not in first
    assert first.endswith("inside 1.0 ['a b', '-x']\n")
    assert second == "inside 1.0 []\n"
    assert "Making" not in third
    assert third.endswith("inside 2.0 []\n")
    assert fourth == "inside 2.0 []\n"
    assert "No matching distribution found for not-there==1.0" in tests


@pytest.mark.exhaustive
def test_a_start_killed_halfway_is_made_good(clone):
    killed = begin(clone)
    assert killed.stdout is not None
    assert any("Installing" in line for line in killed.stdout)
    os.killpg(killed.pid, signal.SIGKILL)
    killed.communicate()

    again = run(clone)

    assert "Making" in again
    assert again.endswith("inside 1.0 []\n")


@pytest.mark.exhaustive
def test_an_environment_whose_interpreter_is_gone_is_made_anew(clone):
    (clone / ".venv" / "bin").mkdir(parents=True)
    (clone / ".venv" / "bin" / "python").symlink_to("/gone/python3")

    assert run(clone).endswith("inside 1.0 []\n")


@pytest.mark.exhaustive
def test_of_two_starts_at_once_one_installs_and_both_run(clone):
    both = [begin(clone), begin(clone)]

    said = [process.communicate(timeout=90)[0] for process in both]

    assert all(text.endswith("inside 1.0 []\n") for text in said)
    assert sum("Making" in text for text in said) == 1


@pytest.mark.exhaustive
def test_an_ordinary_user_can_start_it(clone, nobody, python):
    os.chown(clone, nobody.uid, nobody.gid)

    said, _ = begin(clone, python=python, account=nobody).communicate(timeout=90)

    assert said.endswith("inside 1.0 []\n")


@pytest.mark.exhaustive
def test_what_one_user_installed_another_may_run_without_writing_anything(clone, nobody, python):
    begin(clone, python=python).communicate(timeout=90)

    said, _ = begin(clone, python=python, account=nobody).communicate(timeout=90)

    assert said == "inside 1.0 []\n"


def test_a_folder_one_may_not_write_in_is_named(clone, nobody, python):
    said, _ = begin(clone, python=python, account=nobody).communicate(timeout=90)

    assert "Could not make" in said
    assert "Permission denied" in said


@pytest.mark.exhaustive
def test_pip_that_fails_is_quoted(clone):
    pin(clone, "tinything==9.9")
    process = begin(clone)

    said, _ = process.communicate(timeout=90)

    assert process.returncode != 0
    assert "No matching distribution found for tinything==9.9" in said
    assert "Traceback" not in said


@pytest.fixture
def own_index(clone: Path) -> str:
    """An empty index that the user's pip.conf names."""
    (clone / "index").mkdir()
    address = (clone / "index").as_uri()
    (clone / "pip.conf").write_text(f"[global]\nquiet = 1\n[install]\nindex-url = {address}\n")
    return address


@pytest.mark.exhaustive
@pytest.mark.parametrize("command", ["migrate", "test"])
def test_uv_installs_from_the_users_index_and_bytecode_is_kept(clone, own_index, command):
    offer_uv(clone, UV)

    said = run(clone, command)

    assert "inside from uv" in said
    asked = (clone / "asked-of-uv").read_text()
    assert asked.startswith(f"{own_index} pip install")
    assert ("--compile-bytecode" in asked) == (command == "migrate")
    assert "pip==1.0" in asked or (clone / ".venv" / "bin" / "pip").exists()
    assert list(clone.glob(".venv/lib/*/site-packages/__pycache__/tinything.*"))


@pytest.mark.exhaustive
@pytest.mark.parametrize(("uv", "reason"), [("", "is not available"), ("#!/bin/sh\nexit 2", "could not install")])
def test_pip_installs_where_uv_is_missing_or_fails(clone, own_index, uv, reason):
    if uv:
        offer_uv(clone, uv)

    said = run(clone)

    assert f"uv {reason}" in said
    assert said.endswith("inside 1.0 []\n")
    assert (clone / ".venv" / "bin" / "pip").exists()


def fill_venv(clone: Path) -> Path:
    """Make a .venv as a user's own uv does, without pip or a stamp. Return its folder of packages."""
    venv.create(clone / ".venv", symlinks=True)
    (folder,) = clone.glob(".venv/lib/*/site-packages")
    shutil.unpack_archive(clone / "wheels/tinything-1.0-py3-none-any.whl", folder, "zip")
    return folder


def test_a_filled_environment_needs_no_ensurepip(clone, monkeypatch):
    fill_venv(clone)
    monkeypatch.setitem(sys.modules, "ensurepip", None)
    shop = bootstrap.Workshop(clone, testing=False)

    bootstrap.prepare(shop)

    assert shop.ready


@pytest.mark.exhaustive
@pytest.mark.parametrize("stamp", ["tinything==1.0", "tinything==0.9"])
def test_an_environment_of_another_minor_version_is_made_anew(clone, stamp):
    fill_venv(clone).parent.rename(clone / ".venv/lib/python3.9")
    (clone / ".venv/bin/pip3").touch()
    (clone / ".venv" / bootstrap.STAMP).write_text(stamp)

    assert run(clone).endswith("inside 1.0 []\n")
    assert run(clone) == "inside 1.0 []\n"


@pytest.mark.exhaustive
def test_an_environment_whose_older_python_still_works_is_made_anew(clone):
    packages = clone / ".venv/lib/python3.11/site-packages"
    packages.mkdir(parents=True)
    older = clone / ".venv/bin/python"
    older.parent.mkdir()
    older.write_text(f"#!/bin/sh\necho '{packages}'\n")
    older.chmod(0o755)

    assert run(clone).endswith("inside 1.0 []\n")
    assert not packages.exists()


@pytest.mark.gate
def test_an_installation_that_brings_no_package_is_not_repeated_for_ever(clone):
    fill_venv(clone)
    pin(clone, "absent==1.0")
    idle = "bootstrap._install = bootstrap._require_venv = lambda *_: None\nbootstrap.enter"
    (clone / "start.py").write_text(START.replace("bootstrap.enter", idle))

    said, _ = begin(clone).communicate(timeout=90)

    assert "does not see the packages" in said


def test_an_environment_that_pip_made_for_an_earlier_release_stays_valid(tmp_path):
    pin(tmp_path, "Django==5.2", run=["typing_extensions==4.0"])
    shop = bootstrap.Workshop(tmp_path, testing=False)
    shop.python.parent.mkdir(parents=True)
    shop.python.symlink_to(sys.executable)
    (shop.venv / "assize-requirements").write_text("typing_extensions==4.0\nDjango==5.2")

    assert shop.ready


def test_an_audit_without_an_environment_does_not_exit_as_diverged(monkeypatch, capsys):
    monkeypatch.setattr(bootstrap, "enter", lambda *_, **__: sys.exit("pip could not install the packages."))
    monkeypatch.setattr(sys, "argv", ["manage.py", "audit"])

    with pytest.raises(SystemExit, match="2"):
        runpy.run_path(str(PROJECT / "manage.py"), run_name="__main__")

    assert "could not run: pip" in capsys.readouterr().err


def test_an_environment_that_has_everything_is_used(tmp_path):
    pin(tmp_path, f"pytest=={pytest.__version__}")

    bootstrap.enter(tmp_path, testing=True)

    assert not (tmp_path / ".venv").exists()


def test_a_program_started_from_here_may_make_its_own_environment(tmp_path, monkeypatch):
    monkeypatch.setenv(bootstrap.AGAIN, "1")
    pin(tmp_path)

    bootstrap.enter(tmp_path, testing=False)

    assert bootstrap.AGAIN not in os.environ


def test_each_kind_of_start_asks_only_for_its_groups(tmp_path):
    pin(tmp_path, "a==1.0", test=["b==2.0"], all=["c==3.0"])

    assert bootstrap.Workshop(tmp_path, testing=False).pins == ["a==1.0"]
    assert bootstrap.Workshop(tmp_path, testing=True).pins == ["a==1.0", "b==2.0"]
    assert bootstrap.Workshop(tmp_path, testing=True, long_tests=True).pins == ["a==1.0", "b==2.0", "c==3.0"]


@pytest.mark.parametrize(
    ("wanted", "found", "stays"),
    [
        ("Django==5.2.9", "5.2.10", True),
        ("Django==5.2.9", "5.2.8", False),
        ("Django==5.2.9", "6.1", False),
        ("tiny==1.9", "2.0+local", True),
        ("tiny==1.9", "1.9rc1", False),
        ("tiny==1.9b2", "1.9", True),
        ("tiny==1.9.post1", "1.9", False),
    ],
)
def test_a_virtual_environment_is_used_if_it_has_at_least_the_pins(tmp_path, monkeypatch, capsys, *, wanted, found, stays):
    name = wanted.partition("==")[0]
    (tmp_path / f"{name}.dist-info").mkdir()
    (tmp_path / f"{name}.dist-info" / "METADATA").write_text(f"Name: {name}\nVersion: {found}\n")
    monkeypatch.syspath_prepend(tmp_path)
    monkeypatch.setattr(sys, "prefix", "/mine")
    pin(tmp_path, wanted)
    shop = bootstrap.Workshop(tmp_path, testing=False)

    assert bootstrap._can_stay(shop) == stays
    line = f"Using {shop.venv}, because /mine has {name} {found}. Assize pins {wanted}.\n"
    assert capsys.readouterr().err == ("" if stays else line)

    monkeypatch.setattr(sys, "prefix", sys.base_prefix)
    assert not bootstrap._can_stay(shop)
    assert capsys.readouterr().err == ""


@pytest.mark.parametrize("left", ["METADATA", "RECORD"])
def test_a_half_removed_package_counts_as_missing(tmp_path, monkeypatch, capsys, left):
    (tmp_path / "tiny.dist-info").mkdir()
    (tmp_path / "tiny.dist-info" / left).write_text("Name: tiny\n")
    monkeypatch.syspath_prepend(tmp_path)
    monkeypatch.setattr(sys, "prefix", "/mine")
    pin(tmp_path, "tiny==1.0")

    assert not bootstrap._can_stay(bootstrap.Workshop(tmp_path, testing=False))
    assert "has no tiny" in capsys.readouterr().err


@pytest.mark.parametrize(("is_terminal", "shown"), [(True, "  [1/1] tiny==1.0\n"), (False, "")])
def test_only_a_terminal_gets_a_line_for_each_package(monkeypatch, capsys, is_terminal, shown):
    monkeypatch.setattr(sys.stdout, "isatty", lambda: is_terminal)

    assert bootstrap._show(["Collecting tiny==1.0\n"], 1) == ["Collecting tiny==1.0"]
    assert capsys.readouterr().out == shown


def test_a_python_without_venv_is_told_what_to_install(tmp_path, monkeypatch):
    found = importlib.util.find_spec
    monkeypatch.setattr(importlib.util, "find_spec", lambda name: None if name == "ensurepip" else found(name))
    pin(tmp_path, "not-installed==1.0")

    with pytest.raises(SystemExit, match="apt-get install python3-venv"):
        bootstrap.enter(tmp_path, testing=False)


def test_an_old_python_can_read_as_far_as_its_refusal():
    ast.parse((PROJECT / "manage.py").read_text(), feature_version=(3, 7))


def test_every_pin_of_the_agent_is_one_of_ours():
    agent = (PROJECT / "requirements-agent.txt").read_text().splitlines()
    ours = {pin.lower() for pin in bootstrap.Workshop(PROJECT, testing=False).pins}

    assert {line for line in agent if line and not line.startswith("#")} <= ours


def test_every_requirement_is_an_exact_pin():
    assert [pin for pin in bootstrap.Workshop(PROJECT, testing=True, long_tests=True).pins if pin.count("==") != 1] == []
