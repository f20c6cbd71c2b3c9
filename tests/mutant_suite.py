"""Run the suite that must notice the violations, in processes that have loaded all libraries."""

from __future__ import annotations

import importlib
import multiprocessing
import os
import re
import signal
import sys
from collections import Counter
from collections.abc import Iterable
from functools import cached_property
from pathlib import Path

import pytest

from tests.mutant_texts import PROJECT, Mutant

SUITE = [
    "tests/contract/test_postgres.py",
    "tests/judging/queue",
    "tests/judging/ledger/test_append_only.py",
    "tests/judging/ledger/test_short_deadline.py",
    "tests/judging/machine",
    "tests/system/kill",
]
"""The quick and telling ones first: most are noticed by the contract, and the kill tests take longest."""
LONG = ["tests/judging/queue", "tests/judging/machine", "tests/system/kill/test_killed_sessions.py"]
"""These run at all levels for a mutant that the gate does not notice."""
USUAL = ["--level=quick", "--level=gate"]
SECONDS = 1800
"""For one run of the suite, which takes several minutes on an idle machine."""
LIBRARIES = [
    "django.test",
    "django.core.management",
    "django.contrib.admin",
    "psycopg_pool",
    "hypothesis.stateful",
    "pytest_django.plugin",
    "django.db.backends.postgresql.base",
    "structlog",
    "jwt",
    "msgspec",
    "unfold",
    "drf_spectacular.utils",
    "cryptography.hazmat.primitives.asymmetric.ed25519",
    "uvicorn",
    "time_machine",
    "websockets.sync.client",
]
"""Loaded once, for all runs."""
FORKED = multiprocessing.get_context("fork")
FEWER = 4
"""Pytest's exit code for a test that no longer exists."""
FOREIGN = 70
"""The exit code of a run that loaded a module of the project from outside the copy."""
PACKAGES = {path.parent.name for path in PROJECT.glob("*/__init__.py")} | {"tests"}
LIKELY = 8
"""This many tests with fitting names run before the whole suite."""


def _words(sentence: str) -> set[str]:
    """Its words as far as they are compared: of four letters at most, which drops most endings."""
    return {word[:4] for word in re.findall(r"[a-z]+", sentence.lower()) if len(word) > 2 and word not in {"test", "the", "and"}}


class Suite:
    """The suite in the copied tree, with a database that is kept while no mutant has been made part of it."""

    def __init__(self, tree: Path) -> None:
        for name in LIBRARIES:
            importlib.import_module(name)
        self._tree = tree
        self._database: str | None = None

    @cached_property
    def _quick(self) -> list[str]:
        return self._collected(USUAL)

    @cached_property
    def _slow(self) -> list[str]:
        return self._collected(["--level=exhaustive"])

    def _collected(self, levels: list[str]) -> list[str]:
        _, printed = self._pytest([*SUITE, "--collect-only", *levels])
        return [line for line in printed.splitlines() if "::" in line]

    def likely(self, rule: str) -> list[str]:
        """The tests whose sentences have most words of this rule, rare words before common ones."""
        listed = dict.fromkeys(test.split("[")[0] for test in self._quick)
        tests = [test for test in listed if "test_killed_sessions" not in test]  # one sentence, and it takes minutes
        common = Counter(word for test in tests for word in _words(test.split("::")[-1]))
        weights = {test: sum(1 / common[word] for word in _words(test.split("::")[-1]) & _words(rule)) for test in tests}
        return sorted((test for test in tests if weights[test]), key=lambda test: -weights[test])[:LIKELY]

    def there(self, *tests: str) -> list[str]:
        """Return those that still exist."""
        return [test for test in tests if test in self._quick or test in self._slow]

    def slow_among(self, tests: Iterable[str]) -> list[str]:
        """Return those that a run of the whole suite leaves out."""
        return sorted(set(tests) & set(self._slow))

    def run(self, tests: list[str], planted: Mutant | None = None) -> tuple[int | None, str]:
        """Its exit code, None when it hung, and what it printed. Stops at the first failure.

        The whole suite is its USUAL tests. Tests that are asked for by name run whatever their marks.
        The database serves again unless a mutant is part of it; one that was made for this mutant serves it again too.
        """
        within = planted.digest if planted is not None and planted.in_database else ""
        database = ["--reuse-db"] if self._database == within else ["--reuse-db", "--create-db"]
        levels = USUAL if tests is SUITE else ["--all"]
        code, printed = self._pytest([*tests, *database, *levels])
        self._database = within if code in {0, 1, FEWER} else None
        return code, printed

    def _pytest(self, arguments: list[str]) -> tuple[int | None, str]:
        """In a process that has all libraries already: to load them takes longer than most tests."""
        page = self._tree / "printed"
        process = FORKED.Process(target=_pytest_in, args=(self._tree, page, arguments), daemon=True)
        process.start()
        process.join(SECONDS)
        code = process.exitcode
        process.kill()
        process.join()
        if code == FOREIGN:
            sys.exit(page.read_text(errors="replace").splitlines()[-1])
        return code, page.read_text(errors="replace") if code is not None else ""


def _pytest_in(tree: Path, page: Path, arguments: list[str]) -> None:
    """Run pytest in the copy, as if this process had begun there; what it prints goes to a file."""
    with page.open("wb") as printed:
        for stream in (1, 2):
            os.dup2(printed.fileno(), stream)
    signal.signal(signal.SIGTERM, signal.SIG_DFL)
    os.chdir(tree)
    os.environ["COLUMNS"] = "400"
    sys.dont_write_bytecode = False  # the copy is thrown away, and to compile is half of a short run
    sys.path[:] = [str(tree), *(place for place in sys.path if not Path(place).is_relative_to(PROJECT) or ".venv" in place)]
    for name in _project_modules():
        del sys.modules[name]
    code = pytest.main([*arguments, "-x", "-q", "-rfE", "-p", "no:cacheprovider"])
    if foreign := modules_outside(tree):
        print(f"\nNothing that is planted in these can run, as they come from outside the copy: {', '.join(foreign)}")  # noqa: T201
        sys.exit(FOREIGN)
    sys.exit(int(code))


def _project_modules() -> list[str]:
    return [name for name in sys.modules if name.partition(".")[0] in PACKAGES]


def modules_outside(tree: Path) -> list[str]:
    """Return the loaded modules of the project whose files are not in this tree."""
    files = {name: getattr(sys.modules[name], "__file__", None) for name in _project_modules()}
    return sorted(name for name, file in files.items() if file and not Path(file).resolve().is_relative_to(tree.resolve()))
