"""The `assize` command. `manage.py` and `python -m config` lead here too."""

import atexit
import gc
import json
import multiprocessing
import os
import sys
import traceback
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from importlib import import_module
from typing import NoReturn

if sys.platform != "linux":
    sys.exit("Assize runs on Linux only: use WSL 2 on Windows, and a Linux virtual machine on macOS or another system.")

from django.core.exceptions import ImproperlyConfigured
from django.core.management import CommandError
from django.db import OperationalError

from config.launcher import launch
from config.launcher.command_line import CommandLine
from judging.ledger.replay import exit_codes


def main() -> None:
    """Settle what Django cannot, then hand over to it."""
    gc.set_threshold(launch.OBJECTS_BETWEEN_COLLECTIONS)
    # Nearly all that the start makes lives to the end. The command switches this on again.
    gc.disable()
    # At its end Python searches all modules for garbage several times, which took a third of a short command's time.
    atexit.register(gc.freeze)
    argv = sys.argv[1:]
    if argv[:1] in (["reap"], ["serve"], ["work"]):
        _import_structlog_alone()
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "config.settings")
    with _explained(argv):
        launch.prepare(argv, check_arguments=lambda: _check_arguments(argv))
        CommandLine([launch.COMMAND, *argv]).execute()


def _import_structlog_alone() -> None:
    """Keep it from loading rich, which is slow and large. It wants that for tracebacks that our logs never use."""
    if "rich" in sys.modules:
        return
    # Python's way to say that a module is not installed.
    sys.modules["rich"] = None  # type: ignore[assignment]
    try:
        import_module("structlog")
    finally:
        del sys.modules["rich"]


def _check_arguments(argv: list[str]) -> None:
    """Exit if the command line is wrong. A child looks, because Django reads its settings once and the database is not yet known."""

    def look() -> None:
        with _explained(argv):
            launch.leave_folder_alone()
            CommandLine([launch.COMMAND, *argv]).check_arguments()

    child = multiprocessing.get_context("fork").Process(target=look)
    child.start()
    child.join()
    if child.exitcode:
        sys.exit(child.exitcode)


@contextmanager
def _explained(argv: list[str]) -> Iterator[None]:
    """End with a sentence for each failure that has one."""
    try:
        yield
    except SystemExit as end:
        if isinstance(end.code, str):
            _fail(argv, end.code)
        raise
    except (ImproperlyConfigured, CommandError) as error:
        _fail(argv, str(error))
    except OperationalError as error:
        _fail(argv, launch.unreachable(error))
    except Exception:
        _fail(argv, traceback.format_exc().rstrip())


def _fail(argv: list[str], words: str) -> NoReturn:
    if "--traceback" in argv:
        words = traceback.format_exc().rstrip()
    if argv[:1] != ["audit"]:
        sys.exit(words)
    # The audit's exit code 1 means that the ledger diverges.
    with suppress(OSError):
        if "--json" in argv:
            sys.stdout.write(json.dumps(exit_codes.failure_document(words)) + "\n")
        else:
            sys.stderr.write(f"could not run: {words}\n")
    exit_codes.exit_with(exit_codes.FAILED)


if __name__ == "__main__":
    main()
