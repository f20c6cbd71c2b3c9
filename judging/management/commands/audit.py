"""`manage.py audit`: one command proves every verdict, or names the first place where it cannot."""

import gc
import io
import json
import os
import time
import traceback
from argparse import ArgumentParser
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager, suppress
from functools import partial
from pathlib import Path
from typing import Any, TextIO
from uuid import UUID

from django.conf import settings
from django.core.management.base import BaseCommand, CommandError
from django.db import Error, connection
from psycopg.errors import UndefinedColumn, UndefinedFunction, UndefinedTable
from rich.console import Console
from rich.progress import BarColumn, MofNCompleteColumn, Progress, TextColumn, TimeRemainingColumn

from judging.errors import Refusal
from judging.ledger.audit import Moment, Outcome, Scope, audit, newest_mark
from judging.ledger.audit.explain import Unknown, history_of
from judging.ledger.audit.run import Seeing
from judging.ledger.audit.snapshot import count_records
from judging.ledger.records import Record
from judging.ledger.replay.exit_codes import FAILED, exit_with, failure_document
from judging.ledger.replay.export_file import LEDGER, SealedFile, Unreadable, read_anchor_file, record_line, write_anchors
from judging.management.output_file import output_file
from judging.models import AuditResult, AuditScope
from judging.text import instant

EXPECTED = (CommandError, Error, OSError, Refusal, Unknown, Unreadable, UnicodeDecodeError)
"""Failures whose message says enough. Others are shown with their traceback."""


class Command(BaseCommand):
    """Exit codes: 0 equal, 1 diverged, 2 could not run, 3 equal but records of an unknown kind were skipped."""

    help = "Prove from the ledger, by the published rules, what the tables hold. Stops nothing, repairs nothing."
    requires_system_checks: tuple[str, ...] = ()

    def add_arguments(self, parser: ArgumentParser) -> None:
        """Add the options: the part of the ledger to check, and the files to write."""
        parser.add_argument("--thread", type=UUID, action="append", default=[], help="only this thread; may be repeated")
        parser.add_argument("--lane", type=UUID, action="append", default=[], help="only this lane's threads; may be repeated")
        parser.add_argument("--since-mark", action="store_true", help="only threads with records since the last audit")
        parser.add_argument("--explain", type=UUID, metavar="ID", help="tell the history of a job, submission or thread")
        parser.add_argument("--json", action="store_true", help="answer for programs")
        parser.add_argument("--anchor", type=Path, metavar="FILE", help="check against anchors kept outside the database")
        parser.add_argument("--write-anchor", type=Path, metavar="FILE", help="write anchors, when all is equal")
        parser.add_argument("--export", type=Path, metavar="FILE", help="write the records, for python -m judging.ledger.replay")

    def execute(self, *args: Any, **options: Any) -> None:
        """Exit with 2 after any failure. Django and Python would exit with 1, which means a divergence."""
        try:
            super().execute(*args, **options)
        except Exception as error:
            with suppress(OSError):  # the output itself may be what failed
                if options["traceback"]:
                    traceback.print_exc()
                self._tell_failure(error, as_json=options["json"])
            exit_with(FAILED)

    def handle(self, **options: Any) -> None:
        """Run one audit, or tell one history; the process ends with its exit code."""
        with connection.wrap_database_errors:  # the snapshot reads through psycopg's own cursors
            code = self._explain(options["explain"]) if options["explain"] else self._audit(options)
        if code:
            exit_with(code)
        self.stdout.flush()

    def scope(self, options: Mapping[str, Any]) -> Scope:
        """Return what to look at. Raises Unknown when the options exclude each other."""
        lanes, names = tuple(options["lane"]), tuple(options["thread"])
        if sum(map(bool, (lanes, names, options["since_mark"]))) > 1:
            raise Unknown("Choose one of --thread, --lane and --since-mark.")
        if lanes:
            return Scope(AuditScope.LANES, lanes=lanes)
        if names:
            return Scope(AuditScope.THREADS, threads=names)
        since = newest_mark() if options["since_mark"] else None
        return Scope(AuditScope.RECENT, since=since) if since else Scope()

    def export_head(self, options: Mapping[str, Any]) -> Mapping[str, object]:
        """Return more members for the first line of an export."""
        return {}

    def _audit(self, options: Mapping[str, Any]) -> int:
        began = time.monotonic()
        _refuse_overwriting(options)
        scope, anchors = self.scope(options), read_anchor_file(options["anchor"])
        head = self.export_head(options) if options["export"] else {}
        with ExitStack() as stack:
            stack.enter_context(_uncollected())
            progress = stack.enter_context(_bar(scope, shown=not options["json"]))
            export = stack.enter_context(_export(options["export"], head))
            outcome = audit(scope, anchors=anchors, progress=progress, watch=export)
        seconds, anchored = time.monotonic() - began, ""
        # Anchors of a ledger that diverges would give its damage a good name.
        if options["write_anchor"] and not outcome.diverged:
            anchored = _write_anchor(options["write_anchor"], outcome)
        try:
            self._tell(outcome, seconds, as_json=options["json"])
            if anchored and not options["json"]:
                self.stdout.write(anchored)
            elif options["write_anchor"] and outcome.diverged:
                self.stderr.write("no anchor was written: the ledger diverges")
        except OSError:
            if not outcome.diverged:  # a divergence matters more than a log that cannot be written
                raise
        return int(outcome.result)

    def _tell(self, outcome: Outcome, seconds: float, *, as_json: bool) -> None:
        if as_json:
            self.stdout.write(json.dumps(_document(outcome, seconds), ensure_ascii=False))
            return
        for divergence in outcome.divergences:
            self.stdout.write(self.style.ERROR(str(divergence)))
        paint = self.style.SUCCESS if outcome.result == AuditResult.EQUAL else self.style.WARNING
        anchored = f"; {outcome.anchors} anchors met" if outcome.anchors else ""
        rate = outcome.records / seconds if seconds else 0
        words = outcome.words if not outcome.diverged else f"{outcome.diverged} divergences in {outcome.threads} threads"
        self.stdout.write(paint(f"{outcome.result.label}: {words}{anchored} ({seconds:.1f} s, {rate:,.0f} records/s)"))

    def _explain(self, asked: UUID) -> int:
        for line in history_of(asked):
            self.stdout.write(line)
        return 0

    def _tell_failure(self, error: Exception, *, as_json: bool) -> None:
        if isinstance(error.__cause__, UndefinedColumn | UndefinedFunction | UndefinedTable):
            words = f"the database lacks tables or columns of this version; run `{settings.COMMAND} migrate`"
        elif isinstance(error, EXPECTED):
            words = str(error)
        else:
            words = "".join(traceback.format_exception(error))
        if as_json:
            self.stdout.write(json.dumps(failure_document(words)))
        else:
            self.stderr.write(f"could not run: {words}")


def _refuse_overwriting(options: Mapping[str, Any]) -> None:
    """Raise Unknown if the export would take the place of an anchor, or the other way round."""
    export = options["export"]
    for anchor in filter(None, (options["anchor"], options["write_anchor"])):
        if export and os.path.realpath(export) == os.path.realpath(anchor):
            raise Unknown(f"The export and the anchor cannot both be in {anchor}.")


def _write_anchor(file: Path, outcome: Outcome) -> str:
    """Write the anchors, and return the line that says so."""
    with _text_file(file) as stream:
        digest = write_anchors(stream, sorted(outcome.tails.items()), at=outcome.moment.at)
    return f"anchor {digest} over {len(outcome.tails)} threads in {file}: keep it outside this database"


@contextmanager
def _uncollected() -> Iterator[None]:
    """An audit makes millions of values and no cycles: looking for some would be an eighth of its time."""
    gc.disable()
    try:
        yield
    finally:
        gc.enable()


def _document(outcome: Outcome, seconds: float) -> dict[str, Any]:
    return {
        "result": outcome.result.name.lower(),
        "exit": int(outcome.result),
        "at": instant(outcome.moment.at),
        "scope": str(outcome.scope.kind),
        "records": outcome.records,
        "threads": outcome.threads,
        "skipped": outcome.skipped,
        "anchors": outcome.anchors,
        "diverged": outcome.diverged,
        "divergences": [divergence.document() for divergence in outcome.divergences],
        "seconds": round(seconds, 3),
    }


@contextmanager
def _bar(scope: Scope, *, shown: bool) -> Iterator[Callable[[int], object]]:
    """A progress bar on a terminal, on standard error; nothing elsewhere."""
    console = Console(stderr=True)
    if not shown or not console.is_terminal:
        yield lambda _: None
        return
    columns = (TextColumn("replaying"), BarColumn(), MofNCompleteColumn(), TimeRemainingColumn())
    with Progress(*columns, console=console, transient=True) as bar:
        task = bar.add_task("records", total=count_records(scope))
        yield lambda records: bar.update(task, completed=records)


@contextmanager
def _text_file(file: Path) -> Iterator[TextIO]:
    with output_file(file) as binary:
        text = io.TextIOWrapper(binary, encoding="utf-8", newline="\n", write_through=True)
        yield text
        text.detach()


@contextmanager
def _export(file: Path | None, head: Mapping[str, object]) -> Iterator[Callable[[Moment], Seeing]]:
    """Yield a function that returns, for one moment, how to copy the records that the audit reads into the file."""
    if file is None:
        yield lambda _: len
        return
    with _text_file(file) as stream:
        opened: list[SealedFile] = []

        def watch(moment: Moment) -> Seeing:
            opened.append(SealedFile(stream, LEDGER, at=moment.at, head=head))
            return partial(_copy, opened[0])

        yield watch
        opened[0].seal()


def _copy(file: SealedFile, records: Sequence[Record]) -> None:
    for record in records:
        file.write(record_line(record))
