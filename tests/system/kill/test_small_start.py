"""A whole `start` fits 1 GiB, with its database and its sandboxes."""

from pathlib import Path

import pytest

from runners.agent.sandbox import cgroup
from tests.support.scenes.runs import ADD, SUM
from tests.support.servers.standalone import standalone
from tests.support.servers.started_course import Course

pytestmark = [pytest.mark.languages("python3", "cpp"), pytest.mark.exhaustive]
GIB = 1 << 30
PROBLEM = SUM | {"problem.yaml": "name: Sum\nlimits: {time_limit: 10, memory: 256}\n"}
CPP = """#include <bits/stdc++.h>
int main() { std::vector<char> kept(%d << 20, 1); int a, b; std::cin >> a >> b; std::cout << a + b * kept.back(); }"""
PYTHON = f"kept = b'x' * (%d << 20)\n{ADD}"


def test_start_imports_a_problem_and_judges_50_submissions_in_one_gib(group):
    group.limit("memory", GIB)
    [memory] = [folder for folder in group.folders if (folder / "memory.stat").exists()]
    for name, value in (("memory.swap.max", 0), ("memory.memsw.limit_in_bytes", GIB)):
        if (memory / name).exists():
            cgroup.write(memory, name, value)

    with standalone() as site:
        # The runner shares the site's server, and does not call it by this name.
        site.env["ASSIZE_HOSTS"] = "judge.example"
        site.start("--cgroup", group.name, launcher=group.launcher())
        course = Course(site, PROBLEM)
        sent = []
        for mib in (*range(1, 240, 10), 300):
            team = course.add_team()
            sent.append(course.submit(team, "cpp", "sum.cpp", CPP % mib))
            sent.append(course.submit(team, "python3", "sum.py", PYTHON % mib))

        # Only a runner with room for the whole limit gives the last verdict.
        assert list(map(course.verdict, sent)) == ["Accepted"] * 48 + ["Memory limit exceeded"] * 2
        assert "1.0 GiB: judging 1 submission and 1 test at a time, with one server" in site.output
        assert "started again" not in site.output
        [pid_file] = Path(site.data, "postgres").glob("*/postmaster.pid")
        assert int(pid_file.read_text().split()[0]) in cgroup.read_pids(memory / "agent")
        events = "memory.events" if (memory / "memory.events").exists() else "memory.oom_control"
        assert cgroup.read_table(memory / "agent", events)["oom_kill"] == 0
