"""A sandbox that starts nothing. A test says how each run ends, and the real engines judge that."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path

from runners.agent.engines.evidence import Evidence
from runners.agent.engines.icpc.engine import IcpcEngine
from runners.agent.engines.standard_io import StandardEngine
from runners.agent.errors import InfrastructureFailure
from runners.agent.packages.icpc import package as icpc
from runners.agent.packages.standard_io import package as standard_io
from runners.agent.programs.cache import Cache
from runners.agent.programs.executor import Executor
from runners.agent.programs.tools import Tools
from runners.agent.rules.installations import Installations
from runners.agent.rules.judgement import Submission
from runners.agent.sandbox import Command, Ended, Outcome
from runners.agent.sandbox.memfd import Blob, holding
from tests.runners.agent.icpc import written
from tests.support.runner.judging import never

KILLED = 137
"""The status of a run that the sandbox has stopped."""


@dataclass(frozen=True)
class End:
    """How one run ends."""

    status: int = 0
    how: Ended = Ended.EXITED
    output: bytes = b""
    errors: bytes = b""
    files: Mapping[str, bytes] = field(default_factory=dict)
    cpu_ms: int = 1
    memory_bytes: int = 1
    read_bytes: int = 0
    was_left: bool = False
    lacked_processes: bool = False

    def outcome(self, *, at=0):
        return Outcome(
            self.how,
            self.status,
            cpu_ms=self.cpu_ms,
            wall_ms=self.cpu_ms + 5,
            memory_bytes=self.memory_bytes,
            stdout=Blob.of(self.output),
            stderr=self.errors,
            kept={name: Blob.of(content) for name, content in self.files.items()},
            ended_at=at,
            read_bytes=self.read_bytes,
            was_left=self.was_left,
            lacked_processes=self.lacked_processes,
        )


class Role:
    """The runs of one program. Its last end holds for all further runs."""

    def __init__(self, ends):
        self.ends = ends if isinstance(ends, list) else [ends]
        self.commands: list[Command] = []

    def play(self, command, *, at=0):
        self.commands.append(command)
        turn = min(len(self.commands), len(self.ends))
        return self.ends[turn - 1].outcome(at=at)


class ScriptedBox:
    isolated = True

    def __init__(self, compiler, program, jury, first):
        self.compiler, self.program, self.jury = Role(compiler), Role(program), Role(jury)
        self.first = first

    def run(self, command, _cancelled):
        if "py_compile" in command.argv:
            return self.compiler.play(command)
        role = self.program if command.limits.are_promised else self.jury
        return role.play(command)

    def converse(self, one, other, _cancelled):
        jury_at = 1 if self.first == "jury" else 3
        return self.program.play(one, at=2), self.jury.play(other, at=jury_at)

    def run_once(self, _commands, _cancelled):
        raise InfrastructureFailure("no dialogue is recorded here")

    def discard_prepared(self):
        pass


@dataclass
class Scripted:
    """Judges a Python program. Afterwards `box` has the commands of its runs."""

    installations: Installations
    folder: Path
    compiler: End | list[End] = field(default_factory=End)
    evidence: Evidence = field(default_factory=Evidence)

    def judge(self, files, program, jury=None, *, first="program", config=None):
        """`program` and `jury` are an end, or a list of them. `first` ends a dialogue first."""
        self.box = ScriptedBox(self.compiler, program, jury, first)
        tools = Tools(self.box, self.installations, Cache(self.folder / "cache").open())
        self.executor = Executor(tools, never)
        root = written(self.folder / "package", files)
        with holding(source := Blob.of(b"pass")):
            submission = Submission(source, "a.py", "python3")
            if "config.yml" in files:
                engine = StandardEngine(self.executor, evidence=self.evidence)
                return engine.judge(standard_io.read_package(root), config or {}, submission)
            icpc_engine = IcpcEngine(self.executor, evidence=self.evidence)
            return icpc_engine.judge(icpc.read_package(root), config or {}, submission)

    def verdict(self, *script, **how):
        """Return the verdict, or None if the jury's program is at fault."""
        try:
            return self.judge(*script, **how).verdict
        except InfrastructureFailure:
            return None
