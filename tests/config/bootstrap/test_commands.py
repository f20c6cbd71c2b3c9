"""`manage.py test`: the arguments that pytest gets, and the summary."""

import importlib.util
import os
import subprocess
import sys

import pytest

from config.dev_postgres.lifetime import PROJECT

pytestmark = pytest.mark.quick

PROCESSORS = ["-n", "logical", "--maxprocesses", "8", "--dist", "loadfile", "--no-loadscope-reorder"]


@pytest.mark.parametrize(
    ("given", "passed_on"),
    [
        ([], PROCESSORS),
        (["--all"], [*PROCESSORS, "--all"]),
        (["tests/judging/queue"], ["tests/judging/queue"]),
        (["tests/judging/queue/test_order.py::test_one", "-x"], ["tests/judging/queue/test_order.py::test_one", "-x"]),
    ],
)
def test_the_whole_suite_runs_on_all_processors_also_with_the_long_tests(monkeypatch, given, passed_on):
    got: list[str] = []

    def main(arguments: list[str]) -> int:
        got.extend(arguments)
        return 0

    spec = importlib.util.spec_from_file_location("manage", PROJECT / "manage.py")
    assert spec is not None
    assert spec.loader is not None
    manage = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(manage)
    monkeypatch.setattr(pytest, "main", main)
    monkeypatch.chdir(PROJECT)
    monkeypatch.setenv("PYTHONDONTWRITEBYTECODE", "")

    assert manage.run_tests(given) == 0
    assert got == passed_on


def test_each_line_of_the_summary_says_what_became_of_its_test(tmp_path):
    (tmp_path / "conftest.py").write_text(
        "from tests.support.harness.progress import Progress\n"
        "def pytest_sessionstart(session):\n"
        "    plugins = session.config.pluginmanager\n"
        "    plugins.register(Progress(plugins.getplugin('terminalreporter')), 'progress')\n"
    )
    (tmp_path / "test_three.py").write_text("import pytest\ndef test_a(): 1 / 0\ndef test_b(missing): pass\ndef test_c(): pytest.skip()\n")
    env = os.environ | {"PYTHONPATH": str(PROJECT), "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    command = [sys.executable, "-m", "pytest", "-ra", "--color=no", "-p", "xdist.plugin"]
    done = subprocess.run(command, cwd=tmp_path, env=env, capture_output=True, text=True, check=False)

    summary = done.stdout.partition("short test summary info")[2].splitlines()[1:-1]
    assert sorted(line.split()[0] for line in summary) == ["ERROR", "FAILED", "SKIPPED"]
    before_the_end = done.stdout.partition("= ERRORS =")[0]
    assert "ZeroDivisionError" in before_the_end
