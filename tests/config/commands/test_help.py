"""`assize --help` and the manual list Assize's own commands by task."""

import re

import pytest
from django.core.management import get_commands

from config.launcher.command_line import CommandLine
from config.launcher.command_list import GROUPS
from config.launcher.launch import PROJECT
from runners.agent import VERSION

pytestmark = pytest.mark.quick

COMMANDS = "management/commands/[!_]*.py"
LISTED = [name for commands in GROUPS.values() for name in commands]


@pytest.fixture
def printed(capsys, monkeypatch):
    # The test's process has set Django up, and doing it again would replace the handlers of the logs.
    monkeypatch.setattr("django.setup", lambda: None)

    def run(*arguments):
        CommandLine(["assize", *arguments]).execute()
        return capsys.readouterr().out

    return run


def test_each_of_our_commands_is_in_one_group():
    ours = {path.stem for path in (*PROJECT.glob(f"*/{COMMANDS}"), *PROJECT.glob(f"contests/**/{COMMANDS}"))}

    assert sorted(LISTED) == sorted(ours | {"test"})


@pytest.mark.parametrize("arguments", [(), ("help",), ("--help",), ("-h",)])
def test_help_has_one_line_for_each_of_our_commands_and_none_for_djangos(printed, arguments):
    text = printed(*arguments)

    assert re.findall(r"(?m)^  (\w+)  +[A-Z]", text) == LISTED
    assert "squashmigrations" not in text
    assert max(map(len, text.splitlines())) <= 90


def test_all_commands_are_listed_on_request(printed):
    assert set(get_commands()) <= set(printed("help", "--all").split())
    assert printed("help", "--commands").split() == sorted(get_commands())


def test_the_manual_has_the_same_groups():
    page = (PROJECT / "docs/reference/commands.md").read_text()
    sections = dict(re.findall(r"(?m)^## (.+)\n((?:(?!## ).*\n)*)", page))

    in_manual = {task: sorted(re.findall(r"(?m)^\| `(\w+)", text)) for task, text in sections.items() if "| `" in text}

    assert in_manual == {task: sorted(commands) for task, commands in GROUPS.items()}


@pytest.mark.parametrize("argument", ["version", "--version"])
def test_the_version_is_assizes_and_not_djangos(capsys, argument):
    CommandLine(["assize", argument]).execute()

    assert capsys.readouterr().out == f"{VERSION}\n"
