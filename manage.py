#!/usr/bin/env python3
"""The project's commands. On its first start it makes the environment they need: see config/launcher/bootstrap.py."""

import os
import sys
from pathlib import Path

PROJECT = Path(__file__).resolve().parent

if sys.version_info < (3, 15):
    sys.exit("Assize needs Python 3.15 or newer; this is %d.%d (%s)." % (*sys.version_info[:2], sys.executable))
if sys.platform != "linux":
    sys.exit("Assize runs on Linux only: use WSL 2 on Windows, and a Linux virtual machine on macOS or another system.")


def main() -> None:
    """Enter the environment, then hand over to the `assize` command, or to pytest for `test`."""
    from config.launcher import bootstrap

    command, arguments = sys.argv[1:2], sys.argv[2:]
    testing = command == ["test"]
    long_tests = testing and any(map(selects_long_tests, arguments))
    try:
        # The benchmark is built from the tests' helpers.
        bootstrap.enter(PROJECT, testing=testing or command == ["bench"], long_tests=long_tests, demo=command == ["demo"])
    except SystemExit as failure:
        if command != ["audit"]:
            raise
        # The audit's exit code 1 means that the ledger diverges.
        sys.stderr.write(f"could not run: {failure.code}\n")
        sys.exit(2)
    if testing:
        sys.exit(run_tests(arguments))

    from config.__main__ import main as run_command

    run_command()


def selects_long_tests(argument: str) -> bool:
    """Return True if this argument replaces the choice of the quick tests. A named file runs whole."""
    is_file = argument.partition("::")[0].endswith(".py")
    return is_file or argument.startswith(("--all", "--level", "-m", "--random-order"))


def run_tests(arguments: list[str]) -> int:
    """Run pytest instead of Django's runner and return its exit code. Paths are relative to the project.

    Without a path the whole suite runs, on up to eight processors. `--all` adds the long tests.
    """
    import pytest

    os.chdir(PROJECT)
    # Tests start hundreds of programs, each of which would compile the project anew.
    os.environ.pop("PYTHONDONTWRITEBYTECODE", None)
    sys.dont_write_bytecode = False
    if not any(Path(argument.partition("::")[0]).exists() for argument in arguments):
        # Each process takes some 350 MB, and several connections to the database.
        processes = ["-n", "logical", "--maxprocesses", "8"]
        arguments = [*processes, "--dist", "loadfile", "--no-loadscope-reorder", *arguments]
    return int(pytest.main(arguments))


if __name__ == "__main__":
    main()
