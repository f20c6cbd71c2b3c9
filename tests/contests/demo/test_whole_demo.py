"""The demo as people start it: again and again on one folder, whatever the sandbox and the proxies."""

import re
import socket

import pytest

from contests.demo import seed
from contests.demo.api_client import Caller
from tests.support.harness import needs
from tests.support.harness.patience import until
from tests.system.tutorials.terminal import PATIENCE_SECONDS, new_terminal

pytestmark = [pytest.mark.timeout(3 * PATIENCE_SECONDS), pytest.mark.exhaustive]
FORBIDDEN_BUBBLEWRAP = """#!/bin/sh
[ "$1" = --version ] && exec echo bubblewrap 0.8.0
echo "bwrap: setting up uid map: Permission denied" >&2
exit 1
"""


@pytest.fixture
def terminal():
    with new_terminal() as opened:
        (opened.home / "forbidden").write_text(FORBIDDEN_BUBBLEWRAP)
        (opened.home / "forbidden").chmod(0o755)
        yield opened


@pytest.fixture
def closed_port():
    with socket.socket() as unheard:
        unheard.bind(("127.0.0.1", 0))
        yield unheard.getsockname()[1]


def fingerprint_in(output):
    return re.search(r"Its fingerprint: (.*)", output)[1].replace(" ", "")


@pytest.mark.parametrize(
    ("bubblewraps", "proxy"),
    [
        (["forbidden", "forbidden"], "no_proxy= all_proxy=socks5://127.0.0.1:{port}"),
        (["missing", "missing"], "no_proxy= http_proxy=http://127.0.0.1:{port}"),
        pytest.param(["sound", "sound", "forbidden", "sound"], "no_proxy=localhost,127.0.0.1,fd00::/8", marks=pytest.mark.sandbox),
    ],
    ids=["forbidden", "missing", "broken and mended"],
)
def test_every_start_passes_and_says_whether_it_has_the_sandbox(terminal, closed_port, bubblewraps, proxy):
    waiting_keys = set()
    for bubblewrap in bubblewraps:
        variables = proxy.format(port=closed_port)
        if bubblewrap == "sound":
            needs.sandbox()
        else:
            variables += f" ASSIZE_BWRAP=~/{bubblewrap}"

        demo = terminal.serve(f"{variables} assize demo --exit --data ~/demo")

        assert demo.process.wait(PATIENCE_SECONDS) == 0, demo.output
        assert ("WITHOUT ISOLATION" in demo.output) == (bubblewrap != "sound")
        assert ("\nRemedy: " in demo.output) == (bubblewrap != "sound")
        assert "Refused: 403 runner.lease.stale" in demo.output
        lines = demo.output.splitlines()
        first, last = (number for number, line in enumerate(lines) if seed.OPERATOR[1] in line)
        # A fresh clone first prints up to five lines about what it installs.
        assert first < 10 < last < len(lines) <= 45
        waiting_keys.add(fingerprint_in(demo.output))

    assert len(waiting_keys) == 1


def test_the_waiting_runner_judges_once_approved_and_revoked_ones_are_replaced(terminal):
    demo = terminal.serve("assize demo --data ~/demo")
    demo.wait_for("Serving until Ctrl-C")
    fingerprint = fingerprint_in(demo.output)

    with Caller(terminal.url, name=seed.OPERATOR[0], password=seed.OPERATOR[1]) as operator:
        history = operator._http.get(re.search(r"The job's history: +(\S+)", demo.output)[1])
        assert "The lease expired" in history.text
        assert "Refused its report" in history.text

        others = operator.runners()
        newcomer = others.pop(fingerprint)
        assert (newcomer["state"], newcomer["jobsDone"]) == ("pendingApproval", 0)
        operator.approve(newcomer["id"])
        for other in others.values():
            operator._ask("POST", f"runners/{other['id']}/revoke", json={"reason": "To try it."})
        until(lambda: operator.runners()[fingerprint]["jobsDone"], PATIENCE_SECONDS, pause=0.5)

    assert demo.stop() == 0
    again = terminal.serve("assize demo --exit --transport channel --data ~/demo")
    assert again.process.wait(PATIENCE_SECONDS) == 0, again.output
    assert "You approved demo-3 in an earlier demo" in again.output
    assert "Refused: 403 runner.lease.stale" in again.output
