"""Import a contest of another contest system: its times, problems and teams."""

from collections.abc import Iterator
from datetime import timedelta
from typing import Any
from uuid import UUID

from django.db import IntegrityError

from contests.access import has_started
from contests.errors import ContestHasBegun, PackageRefused, RosterMoved
from contests.importing import participant_import
from contests.importing.contest_package import ContestPackage, PackagedProblem
from contests.models import Activity, Assignment, Participant
from contests.problems import packages as problem_packages
from contests.schedule import prepare
from judging.models import StoredFile
from judging.transactions import one_transaction
from runners.database import database_now


def faults_of(package: ContestPackage) -> Iterator[str]:
    """Yield which of its problems cannot be used, and why."""
    for problem in package.problems:
        if problem.place is not None:
            try:
                with problem.opened() as content:
                    problem_packages.read(content, name=f"{problem.name}.zip")
            except PackageRefused as refusal:
                yield f"Problem {problem.letter}, {problem.title}: {refusal.detail}"


def times_in(package: ContestPackage, contest: Activity) -> dict[str, Any]:
    """Return the contest's name and times. A start that is over, or missing, leaves the contest's own."""
    start = package.starts_at if package.starts_at and package.starts_at > database_now() else contest.opens_at
    end = freeze = None
    if start and package.length:
        end = start + package.length
        freeze = end - package.freeze if package.freeze and timedelta() < package.freeze < package.length else None
    return {"title": package.title or contest.title, "opens_at": start, "closes_at": end, "freeze_at": freeze}


def take_over(contest: Activity, package: ContestPackage, lines: list[participant_import.Line], *, only: UUID | None) -> dict[str, str]:
    """Give a contest that has not begun these times, problems and teams, all or nothing. Return the generated passwords by login name.

    Raises ContestHasBegun, RosterMoved, and what adding a problem raises. Doing it again replaces the problems and adds what is missing.
    """
    # Reading and hashing take long, so they come before the transaction.
    stored = [(problem, *_stored(problem)) for problem in package.problems if problem.place is not None]
    accounts = participant_import.accounts_of(lines, only=only)
    try:
        with one_transaction():
            row = Activity.objects.select_for_update(no_key=True).get(id=contest.id)
            if has_started(row, at=database_now()):
                raise ContestHasBegun
            prepare.give_times(row, times_in(package, row))
            if package.penalty_minutes is not None:
                Activity.objects.filter(id=row.id).update(penalty_minutes=package.penalty_minutes)
            for problem, read, kept in stored:
                _use(row, problem, read, kept)
            participant_import.add_teams(row.id, lines, accounts)
            for line in lines:
                if line.number in package.groups:
                    Participant.objects.filter(activity=row, user__username=line.login).update(groups=package.groups[line.number])
    except IntegrityError as error:
        raise RosterMoved from error
    return accounts.generated


def _stored(problem: PackagedProblem) -> tuple[problem_packages.Package, StoredFile]:
    """Read and store a problem's package."""
    name = f"{problem.name}.zip"
    with problem.opened() as content:
        return problem_packages.read(content, name=name), problem_packages.keep(content, name=name)


def _use(contest: Activity, problem: PackagedProblem, read: problem_packages.Package, kept: StoredFile) -> None:
    """Add a problem under its own letter, unless another problem has that."""
    task = problem_packages.use(contest, read, kept)
    letter = task.slug if problem_packages.with_letter(contest, problem.letter, but=task.id) else problem.letter
    Assignment.objects.filter(id=task.id).update(slug=letter, color=problem.color.upper() or task.color)
