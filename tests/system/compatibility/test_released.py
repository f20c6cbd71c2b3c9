"""What the last release offered to programs is still there.

A line can leave `released.txt` once the changelog has its upgrade step.
"""

import os
import re
import subprocess
import sys

import pytest

from config.launcher.launch import PROJECT
from tests.system.compatibility import surface

pytestmark = pytest.mark.quick

PROGRESS = "request POST /api/v1/runner/jobs/*/progress"
WITHOUT_DJANGO = (
    "contests.importing.formats",
    "contests.standings",
    "judging.ledger.replay",
    "queue_contract",
    "runners.agent",
    "runners.judge",
)


def python(*arguments, **variables):
    return subprocess.check_output([sys.executable, *arguments], cwd=PROJECT, env=os.environ | variables, text=True)


def broken(released):
    """Yield what a program that was written against a release would miss."""
    today = surface.offered(surface.stored_imports())
    for name, members in released.items():
        if name not in today:
            yield name
            continue
        by_keyword = {re.sub(r"\d+:(\w+)", r"\1=", member) for member in today[name]}
        lost = members - today[name] - by_keyword
        if name.startswith("request "):
            # A request may demand less than it did, but not more.
            lost = {member for member in lost if not member.endswith("!")}
            lost |= newly_required(today[name], members)
        yield from (f"{name} {member}" for member in sorted(lost))


def newly_required(today, released):
    """Leave out the members of an object that no older program sends."""
    known = {"", *released}
    return {member for member in today - released if member.endswith("!") and member.rpartition(".")[0] in known}


@pytest.mark.gate
def test_no_route_field_type_command_flag_variable_or_import_has_disappeared(monkeypatch):
    monkeypatch.chdir(PROJECT)
    released = surface.stored() | {"import judging.queue:never_there": set()}
    released["command manage.py audit"].add("--never-there")
    released[PROGRESS] ^= {"leaseToken!", "tests:string"}

    assert set(broken(released)) == {
        "command manage.py audit --never-there",
        "import judging.queue:never_there",
        f"{PROGRESS} leaseToken!",
        f"{PROGRESS} tests:string",
    }


@pytest.mark.gate
def test_the_modules_that_need_no_django_do_not_import_it():
    names = [name for name in surface.stored_imports() if name.startswith(WITHOUT_DJANGO)]
    code = f"""import pkgutil, sys
list(map(pkgutil.resolve_name, {names}))
print("django" in sys.modules)"""

    assert python("-c", code, DJANGO_SETTINGS_MODULE="", PYTHONPATH="tests/contract").split() == ["False"]


def test_every_name_that_the_manual_makes_public_exists(monkeypatch):
    monkeypatch.chdir(PROJECT)
    names = surface.public_names()

    assert [name.removeprefix("import ") for name, _ in surface.imports(names)] == names
    assert {"judging.queue", "judging.queue:retag", "runners.models:Pool"} <= set(names)
