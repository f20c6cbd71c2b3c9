"""DMOJ's judge on the same work, through its own command line. It brings its own sandbox, compiler flags and comparison."""

import contextlib
import os
import re
import shutil
import subprocess
import sys
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

import yaml

from runners.agent.packages.icpc.data import Case
from runners.agent.rules.installations import Installations
from runners.agent.rules.languages import SEARCHED
from tests.benchmarks.bare import MEMORY
from tests.benchmarks.workloads import TIME_LIMIT_S, Workload

VARIABLE = "ASSIZE_DMOJ_CLI"
EXECUTORS = {
    "c": ("C11", {"gcc11": "gcc"}),
    "cpp": ("CPP20", {"g++20": "g++"}),
    "python3": ("PY3", {"python3": "python3"}),
    "pypy3": ("PYPY3", {"pypy3": "pypy3"}),
    "java": ("JAVA", {"javac": "javac", "java": "java"}),
    "kotlin": ("KOTLIN", {"kotlinc": "kotlinc", "kotlin_vm": "java"}),
    "go": ("GO", {"go": "go"}),
    "rust": ("RUST", {"cargo": "rustc"}),
}
"""By our language: the judge's executor, and our tool for each of its settings. Version 4.1.0 has none for Node.js."""
PROBLEM = "benchmark"
VERDICT = re.compile(r"Test case +\d+ (\S+)")


def find_dmoj() -> str | None:
    """Return the program `dmoj-cli` that the variable or the PATH names. Raises RuntimeError if the variable is wrong."""
    named = os.environ.get(VARIABLE)
    found = shutil.which(named or "dmoj-cli")
    if named and not found:
        raise RuntimeError(f"{VARIABLE} names {named}, which is not a program")
    return found


@dataclass(frozen=True, slots=True)
class Dmoj:
    """A judge that is running, and knows one problem."""

    process: subprocess.Popen[str]
    command: str
    source: Path
    tests: int

    def judge(self, source: str) -> None:
        """Judge a submission. Raises RuntimeError unless every test is accepted."""
        self.source.write_text(source)
        self.process.stdin.write(f"{self.command}\n")
        self.process.stdin.flush()
        said = _read_to_the_prompt(self.process)
        if VERDICT.findall(said) != ["AC"] * self.tests:
            raise RuntimeError(f"DMOJ's judge did not accept the submission: {said[-1000:]}")


@contextlib.contextmanager
def started(program: str, installations: Installations, work: Workload, cases: Sequence[Case], folder: Path) -> Iterator[Dmoj | None]:
    """Start the judge with the same tests, compiler and interpreter as ours. Its start is not part of any measurement.

    Give None if it cannot run the language.
    """
    if work.language not in EXECUTORS:
        yield None
        return
    _write_problem(folder / PROBLEM, work, cases)
    source = folder / "source"
    configuration = folder / "judge.yml"
    executor, tools = EXECUTORS[work.language]
    installation = installations.of(installations.languages[work.language])
    # Its sandbox lets a program read the folders around the tool, so it needs the tool's true place.
    runtime = {name: os.path.realpath(installation.outside(installation.paths[tool])) for name, tool in tools.items()}
    if "cargo" in runtime:
        runtime["cargo"] = str(Path(runtime["cargo"]).with_name("cargo"))
    settings = {"problem_storage_globs": [str(folder / "*")], "runtime": runtime, "compiler_time_limit": 60}
    configuration.write_text(yaml.safe_dump(settings))
    argv = [program, "--config", configuration, "--only-executors", executor, "--history", folder / "history", "--no-ansi"]
    command = f"submit {PROBLEM} {executor} {source} --time-limit {TIME_LIMIT_S} --memory-limit {MEMORY >> 10}"
    # Cargo and kotlinc look for further tools there.
    environ = os.environ | {"PATH": SEARCHED}
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    # It ends when its input is closed.
    with subprocess.Popen(argv, env=environ, text=True, **pipes) as process:
        said = _read_to_the_prompt(process)
        if "Success" in said:
            yield Dmoj(process, command, source, len(cases))
        else:
            sys.stderr.write(f"DMOJ's judge fails its own test of {executor}: {said[:300]}\n")
            yield None


def _write_problem(folder: Path, work: Workload, cases: Sequence[Case]) -> None:
    folder.mkdir(parents=True)
    tests = []
    for case in cases:
        shutil.copy(case.input, folder)
        shutil.copy(case.answer, folder)
        tests.append({"in": case.input.name, "out": case.answer.name, "points": 1})
    (folder / "init.yml").write_text(yaml.safe_dump({"test_cases": tests, "checker": work.dmoj_checker}))


def _read_to_the_prompt(process: subprocess.Popen[str]) -> str:
    said = ""
    while not said.endswith("dmoj> "):
        piece = os.read(process.stdout.fileno(), 1 << 16)
        if not piece:
            raise RuntimeError(f"DMOJ's judge ended: {said[-1000:]}")
        said += piece.decode(errors="replace")
    return said
