"""Other systems get one sentence, and every build of Python on Linux works."""

import os
import subprocess
import sys

import pytest

from config.launcher.launch import PROJECT

pytestmark = pytest.mark.exhaustive

MANAGE, AGENT = ("manage.py", "check"), ("-m", "runners.agent", "doctor", "--unsafe")
AS_CONDA_FORGE_BUILDS_IT = """
import fcntl, os, signal, socket
for module in (fcntl, os, signal, socket):
    for name in dir(module):
        if any(part in name for part in ("SEAL", "MFD_", "memfd", "pidfd", "NOTSENT")):
            delattr(module, name)
            if name in getattr(module, "__all__", ()):
                module.__all__.remove(name)
"""
ECHO = """
import pathlib, sys
from runners.agent.sandbox import BoxSettings, Command, Limits, open_box
from runners.agent.sandbox.memfd import Blob
box = open_box(BoxSettings(pathlib.Path(sys.argv[1]), sys.argv[2], unsafe=sys.argv[3] == "unsafe"))
print(box.run(Command(("/bin/cat",), Limits(5000, 1 << 30, 100), stdin=Blob.of(b"echo")), lambda: False).stdout.read())
"""


@pytest.fixture
def run(tmp_path):
    """`run(change, *arguments)`: Python, after some code has changed it."""

    def changed(change, *arguments):
        (tmp_path / "sitecustomize.py").write_text(change)
        env = os.environ | {"PYTHONPATH": f"{tmp_path}:{PROJECT}"}
        return subprocess.run([sys.executable, *arguments], cwd=PROJECT, env=env, capture_output=True, text=True, check=False)

    return changed


@pytest.mark.each_user
@pytest.mark.parametrize("command", [MANAGE, AGENT], ids=["server", "runner"])
@pytest.mark.parametrize("system", ["win32", "darwin", "freebsd14"])
def test_another_system_gets_one_sentence(run, system, command):
    done = run(f"import runpy, signal, sys; sys.platform = {system!r}; sys.modules['fcntl'] = None; del signal.SIGHUP", *command)

    (sentence,) = done.stderr.splitlines()
    assert done.returncode != 0
    assert "Linux" in sentence
    assert "WSL" in sentence


@pytest.mark.quick
@pytest.mark.parametrize(("command", "oldest"), [(MANAGE, 15), (AGENT, 11)], ids=["server", "runner"])
def test_an_old_python_gets_one_sentence(run, command, oldest):
    (sentence,) = run(f"import sys; sys.version_info = (3, {oldest - 1}, 0)", *command).stderr.splitlines()

    assert f"Python 3.{oldest} or newer" in sentence


@pytest.mark.each_user
@pytest.mark.parametrize("command", [MANAGE, ("config/gunicorn.py",)], ids=["check", "gunicorn"])
def test_the_server_needs_no_name_that_a_build_of_python_may_lack(run, command):
    done = run(AS_CONDA_FORGE_BUILDS_IT, "-P", *command)

    assert (done.returncode, done.stderr) == (0, "")


@pytest.mark.gate
@pytest.mark.each_user
@pytest.mark.parametrize("mode", ["unsafe", pytest.param("isolated", marks=pytest.mark.sandbox)])
def test_the_runner_needs_no_name_that_a_build_of_python_may_lack(run, tmp_path, mode):
    done = run(AS_CONDA_FORGE_BUILDS_IT, "-c", ECHO, tmp_path / "scratch", f"c{os.getpid()}", mode)

    assert (done.stdout, done.stderr) == ("b'echo'\n", "")


@pytest.mark.quick
def test_time_zones_are_known_without_the_systems_files(run):
    done = run("import zoneinfo; zoneinfo.reset_tzpath([])", "-c", "import zoneinfo; print(zoneinfo.ZoneInfo('Europe/Madrid'))")

    assert done.stdout == "Europe/Madrid\n"


@pytest.mark.each_user
def test_a_kernel_without_process_descriptors_gets_a_reason_and_a_remedy(run):
    done = run("from runners.agent.sandbox import start_boxes; start_boxes.SYS_PIDFD_OPEN = 9999", *AGENT)

    assert (done.returncode, done.stderr) == (2, "")
    assert "no pidfd_open" in done.stdout
    assert "remedy: use Linux 5.8" in done.stdout


@pytest.mark.each_user
def test_a_script_closes_its_pool_of_connections_before_python_ends(run):
    script = """
import atexit, os, django
atexit.register(lambda: print("closed:", pool.closed))
os.environ["DJANGO_SETTINGS_MODULE"] = "config.settings"
django.setup()
from django.db import connection
connection.settings_dict["OPTIONS"]["pool"] = {"min_size": 1}
connection.cursor().execute("SELECT 1")
pool = connection.pool
"""
    done = run("", "-c", script)

    assert (done.stdout, done.stderr) == ("closed: True\n", "")
