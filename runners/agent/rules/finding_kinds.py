"""Decide, for each kind of warning about a problem, whether it can change a verdict or points."""

from enum import Enum, auto
from fnmatch import fnmatchcase


class Effect(Enum):
    """What a warning does until the jury has answered it."""

    HOLDS = auto()
    """It can change a verdict or points, so teams' submissions wait."""
    HOLDS_UNTIL_ACCEPTED = auto()
    """It holds too, but an accepted solution disproves it."""
    HOLDS_FOR_POINTS = auto()
    """It can change points but no verdict, so it holds only in a contest that counts points."""
    HIDES_STATEMENT = auto()
    """Teams do not see the statement. Verdicts are not affected."""
    ASKS = auto()
    """The jury is asked, and nothing waits."""
    NOTE = auto()
    """It changes no verdict, and needs no answer."""


# Kinds are stored, so one stays here after the code that found it is gone. A * stands for any text.
KINDS = {
    Effect.HOLDS: (
        # Tests that are lost, or may be the wrong ones.
        "empty answers",
        "generating",
        "misnamed tests",
        "missing tests",
        "not joined",
        "old tests",
        "only samples",
        "other sample",
        "rounding error",
        "test",
        "tests with *",
        "ungenerated tests",
        "unpaired tests",
        # How output is compared, and what is compiled with a program.
        "any answer",
        "broken grader",
        "clash",
        "exact digits",
        "jury_program",
        "only diff",
        "other Python",
        "signature grader",
        "stray checker",
        "unbuffered programs",
        "unused checker",
        "unused * of *",
        # Settings and limits that are not used.
        "* memory limit",
        "* time limit",
        "computed setting",
        "foreign settings",
        "memory limit",
        "no settings",
        "stray settings",
        "time limit",
        "unknown key",
        "unread limit",
        "unused settings",
        # Rules of another system that Assize lacks.
        "answers together",
        "rejected with points",
        "wrong conversion",
        # Unit tests and function exercises.
        "dependent tests",
        "given unasked",
        "hooks",
        "libraries of programs",
        "load_tests",
        "old driver",
        "partial credit",
        "pytest's settings",
        "removed names",
        "tests not found",
        "tests outside TestCase",
        "tests without input",
        "unit tests in an exam",
        "weight",
        # What a trial has shown.
        "answers rejected",
        "checker's trial",
        "failed solution",
        "given up",
        "none accepted",
        "partial solution",
    ),
    Effect.HOLDS_UNTIL_ACCEPTED: (
        "absolute path",
        "buffered output",
        "checker",
        "checker's call",
        "contradicting tests",
        "grader",
        "guessed checker",
        "guessed interactor",
        "hidden code",
        "large answers",
        "name of the source",
        "outer files",
        "program",
        "rival_answer",
        "tiny limit",
        "tiny limits",
        "uncompiled",
        "unused grader",
    ),
    Effect.HOLDS_FOR_POINTS: (
        "all or nothing",
        "checker's percent",
        "last submission",
        "later need",
        "lost points",
        "lost subtasks",
        "partial pass",
        "points by time",
        "points of DOMjudge",
        "points of a workflow",
        "rounded points",
        "subtask folders",
        "too many points",
        "unread points",
    ),
    Effect.HIDES_STATEMENT: ("namesake", "shared statement", "statement"),
    # A guessed statement that teams could read before an upgrade.
    Effect.ASKS: ("shown statement",),
    Effect.NOTE: (
        # Weak tests. The verdict follows the jury's tests, and only the jury can write better ones.
        "caught assertion",
        "no assertion",
        "weakness",
        "wrong program",
        # The statement.
        "missing statement",
        "missing values",
        "not unicode",
        "unread statement",
        "unused parts",
        "unwritten statement",
        # Things that take no part in judging.
        "guessed solution",
        "harmless key",
        "renamed tests",
        "tests without subtask",
        "unknown",
        "unused validator",
    ),
}


def effect_of(kind: str) -> Effect | None:
    """Return None for a kind that nobody has decided."""
    for effect, patterns in KINDS.items():
        if any(fnmatchcase(kind, pattern) for pattern in patterns):
            return effect
    return None
