"""The classes that `runners.judge` offers. They need only the standard library."""

import json
import math
from collections.abc import Callable, Mapping, Sequence
from dataclasses import KW_ONLY, dataclass, field, replace
from decimal import Decimal
from numbers import Real
from pathlib import Path
from typing import Any

from runners.agent.rules.named_tests import PROPS_BYTES, with_named_tests
from runners.agent.rules.verdicts import known_verdict
from runners.agent.text import printable

Content = Path | bytes | str
"""A file's path, or the content itself."""
LONGEST_VERDICT = 64
EXTRA_BYTES = 2048
SHORTENED_CHARACTERS = (16 << 10, 1 << 10, 64)


@dataclass(frozen=True, slots=True)
class Run:
    """How a command ended in the sandbox."""

    failure: str | None
    """A verdict such as "Time limit exceeded". None if it exited with 0 within its limits."""

    exit_code: int
    stdout: str
    stderr: str
    seconds: float = 0
    memory_bytes: int | None = None
    kept: Mapping[str, bytes] = field(default_factory=dict)
    dead_thread: str | None = None
    """The verdict for a wrong output, if a thread died of an exception."""


@dataclass(frozen=True, slots=True)
class RunRequest:
    """The arguments of `Job.run`, on their way to the runner."""

    command: tuple[str, ...]
    files: Mapping[str, Path | bytes]
    stdin: Path | bytes
    cpu_ms: int
    memory_bytes: int
    output_bytes: int
    keep: str | None
    program: int | None = None
    """The number of a compiled program, which replaces the command's first word."""


@dataclass(frozen=True, slots=True)
class CompileRequest:
    """The arguments of `Job.compile`. The answer is a program's number or None, and the log."""

    language: str | None
    files: Mapping[str, Path | bytes]


Sandbox = Callable[[RunRequest | CompileRequest], Any]


@dataclass(frozen=True, slots=True)
class Program:
    """The end of a compilation. `failure` is None or "Compilation error"."""

    failure: str | None
    log: str
    _job: "Job" = field(repr=False)

    def run(self, *arguments: str, **options: Any) -> Run:
        """Run it as the built-in types do. The options are those of `Job.run`."""
        if self.failure:
            return Run(self.failure, exit_code=1, stdout="", stderr=self.log)
        return self._job.run(["program", *arguments], **options)


@dataclass(frozen=True, slots=True)
class Job:
    """One submission. `files` are by role, and a team's file has the role "source"."""

    files: Mapping[str, Path]
    package: Path
    """The problem's file, as it was uploaded. It is empty if the problem has none."""

    props: Mapping[str, Any]
    config: Mapping[str, Any]
    _sandbox: Sandbox = field(repr=False)
    _program: int | None = field(default=None, repr=False)

    def compile(self, language: str | None = None, *, files: Mapping[str, Content] | None = None) -> Program:
        """Compile the submission as the built-in types do, or else `files`, the main one first."""
        if not all(isinstance(name, str) for name in files or ()):
            raise TypeError('give files by name, as in {"main.c": path}')
        sources = {name: _sendable(content) for name, content in (files or {}).items()}
        number, log = self._sandbox(CompileRequest(language, sources))
        failure = "Compilation error" if number is None else None
        return Program(failure, log, replace(self, _program=number))

    def run(
        self,
        command: Sequence[str],
        *,
        files: Mapping[str, Content] | None = None,
        stdin: Content = b"",
        seconds: float = 2,
        memory_mib: int = 256,
        output_mib: int = 8,
        keep: str | None = None,
    ) -> Run:
        """Run a command in a new sandbox, whose working folder has only `files`."""
        if isinstance(command, str) or not command or not all(isinstance(word, str) for word in command):
            raise TypeError('the command must be a list of strings, such as ["python3", "main.py"]')
        if not all(isinstance(name, str) for name in (*(files or ()), keep or "")):
            raise TypeError('give files by name, as in {"main.c": path}, and one name to keep')
        if min(seconds, memory_mib, output_mib) <= 0:
            raise ValueError("the limits of a run must be above 0")
        request = RunRequest(
            command=tuple(command),
            files={name: _sendable(content) for name, content in (files or {}).items()},
            stdin=_sendable(stdin),
            cpu_ms=math.ceil(seconds * 1000),
            memory_bytes=int(memory_mib * 2**20),
            output_bytes=int(output_mib * 2**20),
            keep=keep,
            program=self._program,
        )
        return self._sandbox(request)


def _sendable(content: Content) -> Path | bytes:
    if isinstance(content, Path):
        # The runner has another working folder.
        return content.resolve(strict=True)
    if isinstance(content, str):
        return content.encode()
    # Plain `bytes` would take a number for a length.
    return bytes(memoryview(content))


@dataclass(frozen=True, slots=True)
class Result:
    """A verdict. Only the word "Accepted" solves a problem."""

    verdict: str
    _: KW_ONLY
    score: float | None = None
    max_score: float | None = None
    extra: Mapping[str, Any] = field(default_factory=dict)
    props: Mapping[str, Any] = field(default_factory=dict)
    metrics: Mapping[str, float] = field(default_factory=dict)
    tests: Sequence[Mapping[str, Any]] = ()
    message: str = ""

    def __post_init__(self) -> None:
        """Refuse a mistake here, where the traceback shows the author's line."""
        is_text = isinstance(self.verdict, str) and self.verdict.strip()
        if not is_text or len(self.verdict) > LONGEST_VERDICT:
            raise ValueError(f"a verdict must be a text of 1 to {LONGEST_VERDICT} characters")
        scores: list[object] = [score for score in (self.score, self.max_score) if score is not None]
        for number in (*scores, *self.metrics.values()):
            if isinstance(number, bool) or not isinstance(number, Real | Decimal):
                raise TypeError(f"a score or a metric must be a number, not {number!r}")
        if len(_json(report_of(self).get("extra"))) > EXTRA_BYTES:
            raise ValueError(f"extra can have at most {EXTRA_BYTES} bytes of JSON, but props has more room")


def report_of(result: Result) -> dict[str, Any]:
    """Return a report's members as plain JSON values. Raises TypeError, ValueError."""
    props = json.loads(_json(dict(result.props)))
    for characters in SHORTENED_CHARACTERS:
        if len(_json(props)) > PROPS_BYTES:
            props = _shortened(props, characters)
    members = {
        "verdict": known_verdict(result.verdict),
        "score": result.score,
        "maxScore": result.max_score,
        "extra": dict(result.extra) or None,
        "props": with_named_tests(props, result.tests, result.message) or None,
        "metrics": dict(result.metrics) or None,
    }
    given = {name: value for name, value in members.items() if value is not None}
    return json.loads(_json(given))


def _json(value: object) -> bytes:
    text = json.dumps(value, allow_nan=False, ensure_ascii=False, separators=(",", ":"), default=_plain)
    # Encoding refuses half of a character, which could not be sent.
    return text.encode()


def _plain(value: object) -> object:
    """Convert NumPy's numbers and arrays, fractions and decimals."""
    if hasattr(value, "tolist"):
        return value.tolist()
    if isinstance(value, Real | Decimal):
        return float(value)
    raise TypeError(f"JSON cannot hold a {type(value).__name__}")


def _shortened(value: Any, characters: int) -> Any:
    """Cut long texts, and mark that. A team decides how much its compiler says."""
    if isinstance(value, dict):
        return {name: _shortened(member, characters) for name, member in value.items()}
    if isinstance(value, list):
        return [_shortened(item, characters) for item in value]
    return printable(value, characters) if isinstance(value, str) else value
