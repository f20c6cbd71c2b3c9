"""Real runners, each with a folder of its own."""

import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from django.db.models import Count

from config.launcher import launch
from judging import queue
from judging.models import Job, LeaseToken, Result
from runners.agent.sandbox.hierarchy import find_hierarchy
from runners.models import Runner
from tests.support.harness import needs
from tests.support.harness.patience import until


class Machine:
    """A runner's machine. Its folder is open to the sandbox's user."""

    def __init__(self, stack, site, name):
        self.name, self._stack, self._site = name, stack, site
        self.folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="assize-machine-", dir="/var/tmp")))
        self.folder.chmod(0o755)
        self.cache = self.folder / "cache"
        self.environment = {}
        self.options = ["--unsafe"]
        self.launcher = []
        self.program = ["-m", "runners.agent"]
        self.process = None

    def start(self, *options):
        command = [*self.launcher, sys.executable, *self.program, "run", "--server", self._site.http(""), "--name", self.name]
        command += ["--state", str(self.folder / "state"), "--cache", str(self.cache), *self.options, *options]
        self.process = subprocess.Popen(command, cwd=launch.PROJECT, env=os.environ | self.environment)
        self._stack.callback(self.stop)
        until(Runner.objects.filter(name=self.name).exists)
        queue.approve(self.row.id)
        return self

    def stop(self):
        self.process.terminate()
        self.process.wait(60)

    @property
    def row(self):
        return Runner.objects.get(name=self.name)

    def own_python(self):
        """Give it a Python of two parts: the tool that the table names, and what that starts."""
        tool, part = self.folder / "python3", self.folder / "part"
        tool.write_text(f'#!/bin/sh\nexec {part} "$@"\n')
        tool.chmod(0o755)
        part.symlink_to(shutil.which("python3", path="/usr/local/bin:/usr/bin"))
        table = self.folder / "languages.yaml"
        commands = f"compile: '{tool} -m py_compile {{source}}', run: '{tool} {{program}}', sees: [{self.folder}]"
        table.write_text(f"python: {{languages: {{python3: {{{commands}}}}}}}\n")
        self.environment["ASSIZE_LANGUAGES"] = str(table)
        return tool, part


def verdicts(*receipts):
    until(lambda: not Job.objects.filter(id__in=[each.job for each in receipts], state__in=["queued", "running"]).exists(), 120)
    return [Result.objects.filter(job=each.job).values_list("verdict", flat=True).first() for each in receipts]


def most_failures_of_a_job():
    failures = LeaseToken.objects.exclude(failure="").values("job").annotate(times=Count("*"))
    return max((each["times"] for each in failures), default=0)


def sandboxed(machine, name):
    needs.sandbox()
    made = machine(name)
    made.options = []
    return made


class Group:
    FILES = {"pids": ("pids.max",), "memory": ("memory.max", "memory.limit_in_bytes")}

    def __init__(self, name):
        self.name = name
        hierarchy = find_hierarchy(name)
        hierarchy.prepare()
        self.folders = hierarchy.folders

    def limit(self, resource, most):
        paths = [Path(folder, name) for folder in self.folders for name in self.FILES[resource]]
        (path,) = filter(Path.exists, paths)
        unlimited = -1 if path.name.endswith("_bytes") else "max"
        path.write_text(str(most or unlimited))

    def launcher(self):
        """Return the words that start a command in the group."""
        entering = ""
        for folder in self.folders:
            (folder / "agent").mkdir(exist_ok=True)
            entering += f"echo $$ >{folder}/agent/cgroup.procs && "
        return ["sh", "-c", f'{entering}exec "$@"', "sh"]

    def contain(self, machine, *options):
        """Start the runner itself in the group, as a container does."""
        machine.launcher = self.launcher()
        return machine.start("--cgroup", self.name, *options)
