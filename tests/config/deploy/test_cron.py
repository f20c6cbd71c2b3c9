"""The lines of assize.cron, run as cron runs them on a machine without a mail program."""

import re
import shutil
import socket
import subprocess
import tempfile
from pathlib import Path

import pytest

from tests.support.harness import needs
from tests.support.servers.deployment import DEPLOY

CRON = (DEPLOY / "assize.cron").read_text()
LINES = re.findall(r"(?m)^(?:# )?(?:[\d*/]+ +){5}assize +(.+)", CRON)


def script(file, text):
    file.write_text(f"#!/bin/sh\n{text}\n")
    file.chmod(0o755)


def journal_after(line, *, code):
    """Return what the real logger sends to a socket of our own, and what cron would mail."""
    needs.programs("logger", install="bsdutils")
    with tempfile.TemporaryDirectory(dir="/tmp") as name, socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as journal:
        folder = Path(name)
        journal.bind(f"{folder}/journal")
        journal.setblocking(False)
        script(folder / "logger", f'exec {shutil.which("logger")} --socket {folder}/journal "$@"')
        script(folder / "assize", f"echo the result; echo the cause >&2; exit {code}")
        variables = {name: value.strip('"') for name, value in re.findall(r"(?m)^(\w+)=(.*)", CRON)} | {"PATH": name}
        done = subprocess.run(["/bin/sh", "-c", line], env=variables, capture_output=True, text=True, check=False)
        entries = []
        while True:
            try:
                entries.append(journal.recv(2048).decode())
            except BlockingIOError:
                return "\n".join(entries), done.stdout + done.stderr


@pytest.mark.parametrize("line", LINES, ids=range(len(LINES)))
def test_only_a_failure_goes_to_the_journal_and_to_the_mail(line):
    assert "%" not in line  # cron would take it for the end of the command
    assert journal_after(line, code=0) == ("", "")
    for text in journal_after(line, code=2):
        assert re.search(r"assize: \w+ ended with 2: the result\n.*assize: the cause", text)


def test_the_installer_stops_both_servers_and_cron_and_waits_for_a_running_command(tmp_path):
    for name in ("jobs", "assize.service", "assize-for-runners.service", "audit"):
        (tmp_path / name).touch()
    functions = re.search(r"(?ms)^stop_site\(\).*?^resume_jobs\(\).*?^}", (DEPLOY / "install-server.sh").read_text())[0]
    steps = f"""
        JOBS=jobs
        systemctl() {{ echo "$*"; }}
        pgrep() {{ ls audit 2>/dev/null; }}
        sleep() {{ ls jobs*; rm audit; }}
        {functions.replace("/etc/systemd/system/", "")}
        stop_site; resume_jobs; ls jobs*
    """

    said = subprocess.check_output(["sh", "-ec", steps], cwd=tmp_path, text=True)

    assert said.splitlines() == ["stop assize", "stop assize-for-runners", "Waiting for the end of: audit", "jobs.paused", "jobs"]


@pytest.mark.parametrize(("there", "is_replaced"), [("", True), ("released", True), ("changed", False)])
def test_the_installer_replaces_the_released_file_but_not_a_changed_one(tmp_path, there, is_replaced):
    released = (Path(__file__).parent / "assize-0.3.0.cron").read_text()
    file = tmp_path / "assize"
    if there:
        file.write_text(released.replace("# 0 3", "0 3") if there == "changed" else released)
    function = re.search(r"(?ms)^install_jobs\(\).*?^}", (DEPLOY / "install-server.sh").read_text())[0]

    said = subprocess.check_output(["sh", "-ec", f"deploy={DEPLOY}\n{function}\ninstall_jobs {file}"], stderr=subprocess.STDOUT, text=True)

    assert (file.read_text() == CRON, "was kept" not in said) == (is_replaced, is_replaced)
