"""The packages of the demo's problems."""

from pathlib import Path

from contests.problems.packages import packed

PROBLEMS = Path(__file__).parent / "problems"


def package(letter: str) -> bytes:
    """Return the package of a problem, from its folder."""
    return packed(PROBLEMS / letter)
