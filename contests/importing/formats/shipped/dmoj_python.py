"""Run a Python checker or an InteractiveGrader of DMOJ as a testlib program, with stand-ins for the modules that it imports.

dmoj_python.py input output answer
"""

from __future__ import annotations

import importlib
import json
import math
import os
import sys
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from types import ModuleType, SimpleNamespace
from typing import Any

POINTS = 7
TEAM_SOURCE = Path("assize-team-source")


@dataclass
class CheckerResult:
    passed: bool
    points: float
    feedback: str | None = None
    extended_feedback: str | None = None


class WrongAnswer(BaseException):
    """Ends a dialogue, also past a grader's `except Exception`."""


class Interactor:
    """The submission's output and input."""

    rest = b""

    def read(self) -> bytes:
        return _received(sys.stdin.buffer.read())

    def readln(self, strip_newline: bool = True) -> bytes:  # noqa: FBT001, FBT002 - DMOJ's signature
        line = _received(sys.stdin.buffer.readline())
        return line.rstrip() if strip_newline else line

    def readtoken(self, delim: bytes | None = None) -> bytes:
        token, self.rest, *_ = *(self.rest or self.readln()).split(delim, 1), b"", b""
        return token

    def readint(self, lo: float = -math.inf, hi: float = math.inf, delim: bytes | None = None) -> float:
        return _number(int, self.readtoken(delim), lo, hi)

    def readfloat(self, lo: float = -math.inf, hi: float = math.inf, delim: bytes | None = None) -> float:
        return _number(float, self.readtoken(delim), lo, hi)

    def write(self, val: object) -> None:
        print(val, end="", file=sys.__stdout__, flush=True)

    def writeln(self, val: object) -> None:
        self.write(f"{val}\n")


def _received(data: bytes) -> bytes:
    if not data:
        raise BrokenPipeError("the output ended")
    return data


def _number(kind: Callable[[bytes], float], token: bytes, low: float, high: float) -> float:
    try:
        value = kind(token)
    except ValueError:
        value = math.nan
    if not low <= value <= high:
        raise WrongAnswer(f"{token[:20]!r} is no number from {low} to {high}")
    return value


OFFERED: dict[str, dict[str, Any]] = {
    "dmoj.result": {"CheckerResult": CheckerResult},
    "dmoj.graders.interactive": {"InteractiveGrader": object, "WrongAnswer": WrongAnswer},
    "dmoj.utils.unicode": {
        "utf8text": lambda text, errors="strict": text.decode(errors=errors) if isinstance(text, bytes) else text,
        "utf8bytes": lambda text: text.encode() if isinstance(text, str) else text,
    },
}


def judge(given: Path, output: Path, answer: Path, points: float) -> object:
    for name, members in OFFERED.items():
        sys.modules[name] = ModuleType(name)
        vars(sys.modules[name]).update(members)
    jury = importlib.import_module("dmoj_jury")
    source = TEAM_SOURCE.read_bytes() if TEAM_SOURCE.exists() else None
    if hasattr(jury, "Grader"):
        grader = jury.Grader()
        grader.source = source
        return grader.interact(SimpleNamespace(input_data=given.read_bytes, output_data=answer.read_bytes, points=points), Interactor())
    args = json.loads(Path("dmoj_args.json").read_bytes()) | ({} if source is None else {"submission_source": source})
    return jury.check(output.read_bytes(), answer.read_bytes(), judge_input=given.read_bytes(), point_value=points, **args)


def main() -> None:
    sys.stdout = sys.stderr  # What the jury's code prints must not reach the submission.
    given, output, answer = map(Path, sys.argv[1:])
    points = float(os.environ["TEST_POINTS"]) or 1
    try:
        result = judge(given, output, answer, points)
    except (WrongAnswer, BrokenPipeError, UnicodeDecodeError) as error:
        sys.exit(f"wrong answer {error}")
    if not isinstance(result, CheckerResult):
        sys.exit(0 if result else "wrong answer")
    has_points = float(os.environ["TEST_POINTS"]) > 0
    if result.passed and not has_points:
        sys.exit(0)
    # DMOJ gives the points of a result that did not pass, too.
    if not result.passed and not (has_points and result.points):
        sys.exit(f"wrong answer {result.feedback!r}")
    sys.stderr.write(f"points {100 * result.points / points} {result.feedback!r}\n")
    sys.exit(POINTS)


if __name__ == "__main__":
    main()
