"""Each package declares what it imports, in the versions of its lock."""

import ast
import re
import sys
import tomllib
from importlib import metadata

import pytest
from packaging.requirements import Requirement
from packaging.specifiers import SpecifierSet
from packaging.utils import canonicalize_name

from config.launcher import bootstrap
from config.launcher.launch import PROJECT
from config.launcher.pins import generated_files

pytestmark = pytest.mark.quick

ONLY_FOR_MYPY = ("_typeshed", "django_stubs_ext")
SERVER = ("config", "contests", "judging", "runners")


def declared(folder):
    return [Requirement(line) for line in tomllib.loads((PROJECT / folder / "pyproject.toml").read_text())["project"]["dependencies"]]


def pins(requirements):
    return {canonicalize_name(one.name): str(one.specifier) for one in requirements}


def locked(file):
    run_block = (PROJECT / file).read_text().partition("# == manual ==")[0]
    return pins(Requirement(line) for line in re.findall(r"^[^#\s]+", run_block, re.MULTILINE))


def with_needs(requirements, python="3.15"):
    """Yield the names of these packages and of all that they need on that Python."""
    for one in requirements:
        yield canonicalize_name(one.name)
        places = [{"extra": extra, "python_version": python, "python_full_version": f"{python}.0"} for extra in ("", *one.extras)]
        needs = map(Requirement, metadata.requires(one.name) or [])
        yield from with_needs((need for need in needs if not need.marker or any(map(need.marker.evaluate, places))), python)


def imported(path):
    for node in ast.walk(ast.parse(path.read_text())):
        if isinstance(node, ast.Import):
            yield from (name.name.partition(".")[0] for name in node.names)
        elif isinstance(node, ast.ImportFrom) and not node.level:
            yield node.module.partition(".")[0]


@pytest.mark.parametrize(
    ("folder", "lock", "python"), [(".", "requirements.txt", "3.15"), ("runners/agent", "requirements-agent.txt", "3.11")]
)
def test_a_package_installs_what_its_lock_has(folder, lock, python):
    assert pins(declared(folder)).items() - locked(lock).items() == set()
    assert set(with_needs(declared(folder), python)) == set(locked(lock))


def test_the_generated_files_agree_with_their_source():
    stale = [file for file, text in generated_files(PROJECT).items() if file.read_text() != text]

    assert stale == [], "run: python3 -m config.launcher.pins"


def test_an_extra_has_the_versions_that_are_tested():
    project = tomllib.loads((PROJECT / "pyproject.toml").read_text())["project"]
    of_extras = {pin for extra in project["optional-dependencies"].values() for pin in extra}

    assert of_extras <= set(bootstrap.Workshop(PROJECT, testing=True, long_tests=True).pins)


def test_a_checkout_pins_all_that_the_manuals_generator_needs():
    pinned = pins(map(Requirement, bootstrap.Workshop(PROJECT, testing=False).pins))
    generator = map(Requirement, ("furo", "myst-parser", "sphinx"))

    assert set(with_needs(generator)) - set(pinned) == set()


@pytest.mark.gate
@pytest.mark.parametrize(("folder", "sources"), [(".", SERVER), ("runners/agent", ["runners/agent"])])
def test_a_package_declares_what_it_imports(folder, sources):
    modules = {name for source in sources for path in (PROJECT / source).rglob("*.py") for name in imported(path)}
    extras = tomllib.loads((PROJECT / folder / "pyproject.toml").read_text())["project"].get("optional-dependencies", {})
    direct = pins([*declared(folder), *(Requirement(line) for lines in extras.values() for line in lines)])
    offered = {name for name, owners in metadata.packages_distributions().items() if direct.keys() & map(canonicalize_name, owners)}

    assert modules - offered - sys.stdlib_module_names - {*SERVER, *ONLY_FOR_MYPY} == set()


@pytest.mark.gate
def test_what_debians_python_must_install_runs_on_the_first_python_3_11():
    # install-python.sh needs py-rattler.
    names = [*locked("requirements-agent.txt"), "py-rattler"]

    assert [name for name in names if "3.11.0" not in SpecifierSet(metadata.metadata(name).get("Requires-Python", ""))] == []
