"""`manage.py similar FOLDER`: list the programs in files that resemble each other. It needs no database."""

import json
from argparse import ArgumentParser, ArgumentTypeError
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from django.core.management.base import BaseCommand, CommandError

from contests.features.similarity.folders import FolderRefused, similar_files
from contests.features.similarity.scores import DEFAULT_MIN_SCORE

SCORE_DIGITS = 6
Pairs = Iterable[tuple[str, str, str, float]]


def score(text: str) -> float:
    if not 0 <= float(text) <= 1:
        raise ArgumentTypeError(f"a score lies between 0 and 1, and {text} does not")
    return float(text)


class Command(BaseCommand):
    help = "List similar programs. Each subfolder of FOLDER is a problem, and each file in it is one author's program."
    requires_system_checks = ()

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("folder", metavar="FOLDER", type=Path)
        parser.add_argument("--json", action="store_true", help='print a list of {"problem", "a", "b", "score"}')
        parser.add_argument(
            "--min-score", metavar="X", type=score, default=DEFAULT_MIN_SCORE, help=f"leave out pairs below it ({DEFAULT_MIN_SCORE})"
        )

    def handle(self, *, folder: Path, min_score: float, **options: Any) -> None:
        try:
            pairs = similar_files(Path(folder), min_score=min_score, warn=self.stderr.write)
        except FolderRefused as error:
            raise CommandError(error) from error
        except OSError as error:
            raise CommandError(f"Cannot read {error.filename}: {error.strerror}.") from error
        if options["json"]:
            self._write_json(pairs)
        else:
            self._write_table(pairs, min_score)

    def _write_json(self, pairs: Pairs) -> None:
        """Write one pair after the other: there can be millions."""
        self.stdout.write("[", ending="")
        separator = "\n"
        for problem, first, second, found in pairs:
            document = {"problem": problem, "a": first, "b": second, "score": round(found, SCORE_DIGITS)}
            self.stdout.write(separator + json.dumps(document), ending="")
            separator = ",\n"
        self.stdout.write("\n]")

    def _write_table(self, pairs: Pairs, min_score: float) -> None:
        has_pairs = False
        for problem, first, second, found in pairs:
            self.stdout.write(f"{found:.2f}  {_printable(problem)}  {_printable(first)}  {_printable(second)}")
            has_pairs = True
        if not has_pairs:
            self.stdout.write(f"No two programs have a score of {min_score:g} or more.")


def _printable(name: str) -> str:
    """Keep a file's name from steering the terminal."""
    return name if name.isprintable() else ascii(name)
