"""The programs that the demo sends in, with the right verdict of each.

The programs lie in `solutions/` with `.txt` behind their names, so that no tool takes one that is wrong on purpose for
one of ours. Each of their verdicts has a program in Python, which is here wherever this runs.
"""

from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

FOLDER = Path(__file__).parent / "solutions"
LANGUAGES = {"cpp17": "C++", "java": "Java", "python3": "Python"}


@dataclass(frozen=True, slots=True)
class Solution:
    """One program: its folder, which ends with the problem's letter, its file, its language's id, and the verdict it deserves."""

    problem: str
    file: str
    language: str
    verdict: str

    @property
    def source(self) -> bytes:
        return (FOLDER / self.problem / f"{self.file}.txt").read_bytes()


PATIENT = Solution("lakes/A", "patient.py", "python3", "Accepted")
"""Takes seconds: the runner that judges it is killed."""

SOLUTIONS = (
    PATIENT,
    Solution("lakes/A", "right.cpp", "cpp17", "Accepted"),
    Solution("lakes/A", "Right.java", "java", "Accepted"),
    Solution("lakes/A", "wrong.py", "python3", "Wrong answer"),
    Solution("lakes/A", "forever.py", "python3", "Time limit exceeded"),
    # These fail in any problem.
    Solution("A", "hoard.py", "python3", "Memory limit exceeded"),
    Solution("A", "flood.py", "python3", "Output limit exceeded"),
    Solution("A", "crash.py", "python3", "Runtime error"),
    Solution("A", "typo.py", "python3", "Compilation error"),
)


def in_languages(known: Iterable[str]) -> list[Solution]:
    """Those a machine with these languages can judge."""
    there = set(known)
    return [solution for solution in SOLUTIONS if solution.language in there]
