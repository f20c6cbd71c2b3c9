"""`manage.py import_problems SLUG PATH...`: add or update a contest's problems from folders or ZIP files."""

from argparse import ArgumentParser
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from django.core.management.base import BaseCommand, CommandError

from contests.importing.problems import Outcome, State, drop
from contests.models import Activity, Assignment
from contests.problems import trials
from contests.problems.review import notes_on
from contests.problems.statements import statement_of
from judging.models import present_version
from judging.text import many


class Command(BaseCommand):
    """Does what dropping on the page Problems does. It removes no problem."""

    help = "Add or update a contest's problems from folders or ZIP files. An unchanged problem gets no new version."

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("slug", help="the contest's short name, as in its address")
        parser.add_argument("paths", nargs="+", type=Path, metavar="path", help="a problem, or a folder or ZIP with many")
        parser.add_argument("--part", help="the name of the part that gets new problems; by default the first")
        parser.add_argument("--after-start", action="store_true", help="replace changed problems although the contest has begun")
        parser.add_argument("--accept-guesses", action="store_true", help="also import the problems at whose reading it had to guess")
        parser.add_argument("--yes", action="store_true", help="confirm the effects on points, secrets and edits that it prints")

    def handle(
        self,
        *,
        slug: str,
        paths: list[Path],
        after_start: bool,
        accept_guesses: bool,
        yes: bool,
        part: str | None,
        **_: Any,
    ) -> None:
        contest = Activity.objects.filter(slug=slug).first()
        if contest is None:
            raise CommandError(f"There is no contest {slug!r}.")
        chosen = contest.rounds.filter(title=part).first()
        if part and chosen is None:
            raise CommandError(f"{contest} has no part {part!r}.")
        outcomes = []
        try:
            for path in paths:
                for outcome in drop(contest, path, after_start=after_start, part=chosen, accept_guesses=accept_guesses, is_agreed=yes):
                    self._report(outcome)
                    outcomes.append(outcome)
        except OSError as error:
            raise CommandError(f"{error.filename}: {error.strerror}.") from error
        if faults := " ".join(_faults(outcomes)):
            raise CommandError(faults)

    def _report(self, outcome: Outcome) -> None:
        self.stdout.write(f"{outcome.state}: {outcome}{outcome.reason and ': '}{outcome.reason}")
        lines = list(outcome.effects)
        if outcome.task and outcome.state is not State.UNCHANGED:
            lines += _follow_up(outcome.task)
        for line in lines:
            self.stdout.write(f"  {line}")


def _faults(outcomes: list[Outcome]) -> Iterator[str]:
    """Yield why problems were left out, and what would get them imported."""
    states = [outcome.state for outcome in outcomes]
    with_effects = sum(outcome.state is State.UNCONFIRMED and bool(outcome.effects) for outcome in outcomes)
    if refused := states.count(State.REFUSED):
        yield f"{many(refused, 'problem')} could not be used."
    if guesses := states.count(State.UNCONFIRMED) - with_effects:
        yield f"Assize had to guess at {many(guesses, 'problem')}. If its reading is right, add --accept-guesses."
    if with_effects:
        yield f"Nothing was saved of {many(with_effects, 'problem')}, because of the effects above. To accept them, add --yes."
    if unanswered := states.count(State.UNANSWERED):
        yield (
            f"Assize must know what each file is in {many(unanswered, 'problem')} with unit tests. "
            "Drop the files on the contest's page Problems, and answer there. This command then keeps your answers."
        )


def _follow_up(task: Assignment) -> Iterator[str]:
    """Yield the notes on a new package, and have its solutions tried."""
    version = present_version(task)
    assert version is not None
    yield from notes_on(version, task)
    statement = statement_of(version, task.lane.config)
    if statement.needs_limit:
        yield "It needs a time limit: see the contest's page Problems."
    trials.prove(task, by="system")
