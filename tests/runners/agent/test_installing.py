"""Installing a judging machine: the packages, the unit, the commands of the manual."""

import importlib.metadata
import json
import re
import shlex
import subprocess
import sys
from pathlib import Path

import pytest

from runners.agent.cli import parser

pytestmark = pytest.mark.quick

ROOT = Path(__file__).resolve().parents[3]
UNIT = (ROOT / "runners" / "agent" / "assize-runner.service").read_text()
PAGES = ("operate/runners.md", "operate/runner-machine.md", "contest/problems/testing.md")
MANUAL = "".join((ROOT / "docs" / page).read_text() for page in PAGES)
ALONE = """
import importlib, json, pkgutil, sys
allowed = set(json.loads(sys.argv[1])) | set(sys.stdlib_module_names) | {"runners"}
class Only:
    def find_spec(self, name, path=None, target=None):
        if name.partition(".")[0] not in allowed or name in {"runners.models", "runners.apps"}:
            raise ModuleNotFoundError(f"{name} is not on a judging machine", name=name)
sys.meta_path.insert(0, Only())
import runners.agent
for module in pkgutil.walk_packages(runners.agent.__path__, "runners.agent."):
    if not module.name.endswith("__main__"):
        importlib.import_module(module.name)
        print(module.name)
"""


def tops():
    """The top-level names that the packages of requirements-agent.txt install."""
    lines = (ROOT / "requirements-agent.txt").read_text().splitlines()
    wanted = {line.partition("==")[0].lower().replace("_", "-") for line in lines if "==" in line}
    return sorted(
        top
        for top, packages in importlib.metadata.packages_distributions().items()
        if wanted & {package.lower().replace("_", "-") for package in packages}
    )


@pytest.mark.gate
def test_the_agent_needs_no_package_but_those_of_its_own_list():
    done = subprocess.run([sys.executable, "-c", ALONE, json.dumps(tops())], cwd=ROOT, capture_output=True, text=True, check=False)

    assert done.returncode == 0, done.stderr
    assert {"runners.agent.cli", "runners.agent.engines.icpc.engine", "runners.agent.engines.output_only"} <= set(done.stdout.split())


@pytest.mark.gate
@pytest.mark.each_user
def test_a_package_that_is_not_on_the_list_would_be_noticed():
    short = [top for top in tops() if top != "yaml"]
    done = subprocess.run([sys.executable, "-c", ALONE, json.dumps(short)], cwd=ROOT, capture_output=True, text=True, check=False)

    assert "yaml is not on a judging machine" in done.stderr


def test_a_missing_library_is_named_with_a_remedy():
    line = [sys.executable, "-S", "-m", "runners.agent", "doctor"]
    done = subprocess.run(line, cwd=ROOT, capture_output=True, text=True, check=False)

    assert done.returncode == 2
    assert re.search(r"lacks the library \w+\.\nRemedy: .*requirements-agent\.txt", done.stderr), done.stderr
    assert "Traceback" not in done.stderr


def settings():
    """The unit's lines, comments and sections left out."""
    lines = [line for line in UNIT.splitlines() if "=" in line and not line.startswith(("#", "["))]
    return [tuple(line.split("=", 1)) for line in lines]


ENVIRONMENT = {"${ASSIZE_SERVER}": "https://x", "${STATE_DIRECTORY}": "/s", "${ASSIZE_TAGS}": "a,b", "${ASSIZE_WORKERS}": "1", "%H": "host"}
ENVIRONMENT["${ASSIZE_PARALLEL_TESTS}"] = "3"
ENVIRONMENT["$ASSIZE_OPTIONS"] = "--transport channel --self-update"


def asked(line):
    """Parse one of our command lines. Raises SystemExit for one that the agent would refuse."""
    for name, value in ENVIRONMENT.items():
        line = line.replace(name, value)
    return parser().parse_args(shlex.split(line.partition("runners.agent ")[2]))


def test_the_unit_starts_the_agent_with_options_it_has():
    assert asked(dict(settings())["ExecStart"]).tags == ["a,b"]


def test_the_unit_takes_further_options():
    assert asked(dict(settings())["ExecStart"]).self_update


def test_the_unit_takes_parallel_tests_and_has_a_default_for_older_settings():
    assert asked(dict(settings())["ExecStart"]).parallel_tests == 3
    assert ("Environment", "ASSIZE_PARALLEL_TESTS=1") in settings()


@pytest.mark.parametrize(
    ("name", "value"),
    [("Delegate", "cpu memory pids"), ("OOMPolicy", "continue"), ("RestartPreventExitStatus", "2 3"), ("KillMode", "mixed")],
)
def test_the_unit_says_what_judging_depends_on(name, value):
    assert (name, value) in settings()


@pytest.mark.parametrize("name", ["ProtectKernelTunables", "ProtectProc", "ProtectControlGroups", "RestrictNamespaces", "SystemCallFilter"])
def test_the_unit_does_not_take_from_bubblewrap_what_it_needs(name):
    assert name not in dict(settings())


def test_the_manual_tests_the_machine_as_the_service_will_use_it():
    (line,) = re.findall(r"(?m)^systemd-run .* doctor$", MANUAL.replace("\\\n", " "))
    unit = {name: value.replace("/opt/assize", "/opt/assize-runner") for name, value in settings()}  # as the installer does

    assert f"--uid={unit['User']} --working-directory={unit['WorkingDirectory']} " in line
    assert f" {unit['ExecStart'].partition(' run ')[0]} doctor" in line
    assert {"Delegate=yes", "NoNewPrivileges=yes", f"EnvironmentFile={unit['EnvironmentFile']}"} == set(re.findall(r"-p (\S+)", line))


def commands():
    joined = MANUAL.replace("\\\n", " ")
    return re.findall(r"(?:python -m runners\.agent|assize-runner) ((?:run|doctor|verify)\b[^\n`|]*)", joined)


@pytest.mark.parametrize("line", commands())
def test_every_command_of_the_manual_is_one_the_agent_understands(line):
    assert asked(f"runners.agent {line}").command


def test_the_manual_shows_all_three_commands():
    assert {line.split()[0] for line in commands()} == {"run", "doctor", "verify"}
