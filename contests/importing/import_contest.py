"""Import a contest of another contest system: its times, problems and teams."""

from collections.abc import Iterator
from dataclasses import replace
from datetime import datetime, timedelta
from zoneinfo import ZoneInfo

from django.contrib.auth.models import User
from django.contrib.auth.password_validation import validate_password
from django.core.exceptions import ValidationError
from django.db import IntegrityError

from config.shared.database import database_now
from config.shared.limit import Limit
from contests.errors import ContestHasBegun, PackageRefused, RosterMoved, SentOutside, TimesRefused
from contests.importing import participant_import
from contests.importing.contest_package import ContestPackage
from contests.importing.contest_problems.applying import use_problem
from contests.importing.contest_problems.entries import ContestProblems
from contests.importing.contest_rules import ContestRules
from contests.importing.own_settings import save_own_settings
from contests.importing.teams.lines import Line, lines_of
from contests.importing.teams.table import parse
from contests.models import Activity, Participant, TeamProfile
from contests.models.options import ContestKind
from contests.schedule.copied_times import SetTimesAndParts, Shift
from contests.schedule.plan import Plan
from contests.schedule.store import lock_contest, preview, write_plan
from contests.schedule.values import KEEP, PartTimes, Schedule, shifted
from contests.standings.late import LatePenalty
from contests.visibility.access import has_started
from judging.files import store
from judging.models import StoredFile
from judging.text import many
from judging.transactions import one_transaction, other_cause
from runners.keys import new_id

MIN_PASSWORD_LENGTH = 8


def teams_in(package: ContestPackage, contest: Activity, *, only: Limit | None) -> tuple[list[Line], list[str]]:
    """Return the checked teams, and notes. Raises PackageRefused."""
    table = parse(package.teams)
    lines, notes = lines_of(table), []
    if unknown := [cell for row in table.rows[:1] for cell, column in zip(row.cells, table.columns, strict=False) if cell and not column]:
        notes.append(f"Columns of the teams that are left out: {', '.join(unknown)}.")
    notes += _review_passwords(lines)
    if guests := [line.name for line in lines if not line.ranked]:
        notes.append(f"Guests, who take no place: {', '.join(guests)}.")
    participant_import.check(contest.id, lines, only=only, allow_weak=True)
    return lines, notes


def _review_passwords(lines: list[Line]) -> Iterator[str]:
    """Teams may have a package's passwords already, so only very short ones are replaced. Yield notes."""
    if short := [line for line in lines if 0 < len(line.password) < MIN_PASSWORD_LENGTH]:
        yield f"The passwords of {many(len(short), 'team')} are too short. New ones are made, and shown after the import."
    for line in short:
        line.password = ""
    if weak := [line.name for line in lines if line.password and _is_weak(line)]:
        yield f"Passwords that are kept but easy to guess: those of {', '.join(weak)}. Give these teams new ones."


def _is_weak(line: Line) -> bool:
    try:
        validate_password(line.password, User(username=line.login))
    except ValidationError:
        return True
    return False


def times_in(package: ContestPackage, contest: Activity, *, past_start: bool = False) -> SetTimesAndParts:
    """Return the contest's name, times and parts. It keeps its own for what is missing, and without `past_start` for a start that is over.

    Raises TimesRefused.
    """
    rules = package.rules
    start = rules.starts_at if rules.starts_at and (past_start or rules.starts_at > database_now()) else contest.opens_at
    shift = start - contest.opens_at if start and contest.opens_at else timedelta()
    times = SetTimesAndParts(start, shifted(contest.closes_at, shift), title=rules.title)
    if start and rules.length:
        times = replace(times, closes_at=start + rules.length, freeze=None)
    if rules.own.schedule:
        times = _with_parts(times, rules, old_start=rules.own.schedule.start)
    if start is None or times.closes_at is None:
        return times
    length = times.closes_at - start
    if rules.freeze and timedelta() < rules.freeze <= length:
        times = replace(times, freeze=rules.freeze)
    has_freeze = contest.freeze_at is not None if times.freeze is KEEP else times.freeze is not None
    if has_freeze and rules.thaw and rules.thaw >= length:
        times = replace(times, reveal=rules.thaw - length)
    return times


def _with_parts(times: SetTimesAndParts, rules: ContestRules, *, old_start: datetime) -> SetTimesAndParts:
    """Move the parts of our own export to the new start, as a copy of the contest would. Raises TimesRefused."""
    parts = []
    for position, part in enumerate(rules.own.parts):
        late = LatePenalty(part.late_percent_per_day, part.late_days) if part.late_days else None
        parts.append(PartTimes(new_id(), position, part.title, part.opens_at, part.closes_at, part.window_minutes, late))
    try:
        old_end = old_start + rules.length if rules.length else None
        source = Schedule(new_id(), rules.title, old_start, old_start, old_end, parts=tuple(parts))
        zone = ZoneInfo(rules.own.contest.get("time_zone", "UTC"))
        shift = Shift(source, times.opens_at or old_start, zone, is_class=rules.own.options.get("kind") == ContestKind.CLASS)
        if old_end is None:
            times = replace(times, closes_at=None, freeze=None)
        elif any(part.opens_at or part.closes_at for part in parts):
            # The last deadline must still lie before the end.
            times = replace(times, closes_at=shift.moved(old_end))
        return replace(times, parts=[shift.moved_part(part) for part in parts])
    except OverflowError as error:
        raise TimesRefused("A part lies too far from the start.") from error


def plan_times(package: ContestPackage, contest: Activity, *, past_start: bool = False) -> Plan:
    """Return what the package's times would do to the contest. Raises PackageRefused if that is more than an import asks for."""
    try:
        plan = preview(contest, times_in(package, contest, past_start=past_start))
    except (TimesRefused, SentOutside) as refusal:
        raise PackageRefused(f"The package's times do not fit this contest. {refusal.detail}") from refusal
    # A part that was called off in the package is called off here too.
    imported = {str(part.id) for part in plan.after.parts[: len(package.rules.own.parts)]}
    if cancelled := [part for part in plan.cancelled if part.after.id not in imported]:
        raise PackageRefused(f"With the package's times, the contest ends before {cancelled[0].after.title}. Change that part first.")
    if plan.stop_counting:
        raise PackageRefused("The package's times would change results. Set the times with Change times first.")
    return plan


def unused_times(package: ContestPackage, plan: Plan) -> Iterator[str]:
    """Yield a note for each time of the package that `times_in` did not take."""
    rules, times = package.rules, plan.after
    if rules.starts_at not in {None, times.opens_at}:
        yield "The package's start is over, so the contest keeps its own."
    if rules.freeze and not times.freeze_at:
        yield "The freeze is not used: it is outside the contest."
    if rules.thaw and times.thaw_at != shifted(times.opens_at, rules.thaw):
        yield "scoreboard_thaw_time is not used: it must come after a freeze and the end."


def take_over(
    contest: Activity,
    package: ContestPackage,
    problems: ContestProblems,
    lines: list[Line],
    *,
    only: Limit | None,
    past_start: bool = False,
) -> dict[str, str]:
    """Give a contest that has not begun these times, problems and teams, all or nothing. Return the generated passwords by login name.

    Raises ContestHasBegun, RosterMoved, and what adding a problem raises. Doing it again replaces the problems and adds what is missing.
    """
    # Storing and hashing take long, so they come before the transaction.
    logos = {logo: store([logo], name="logo.png", mime_type="image/png", most_bytes=len(logo)) for logo in set(package.logos.values())}
    rules = {name: getattr(package.rules, name) for name in ("penalty_minutes", "scoring", "compile_errors_cost")}
    accounts = participant_import.accounts_of(lines, only=only)
    try:
        with one_transaction():
            row = lock_contest(contest.id)
            if has_started(row, at=database_now()):
                raise ContestHasBegun
            write_plan(row, plan_times(package, row, past_start=past_start))
            save_own_settings(row, package.rules.own)
            Activity.objects.filter(id=row.id).update(**{name: value for name, value in rules.items() if value is not None})
            parts = zip(package.rules.own.parts, row.rounds.all(), strict=False)
            places = {problem: part for exported, part in parts for problem in exported.problems}
            for problem in problems.ready:
                use_problem(row, problem, part=places.get(problem.external_id))
            participant_import.add_teams(row.id, lines, accounts)
            for place, logo in package.logos.items():
                _set_logo(row, lines[place].login, logos[logo])
    except IntegrityError as error:
        raise RosterMoved(other_cause(error)) from error
    return accounts.generated


def _set_logo(contest: Activity, login: str, logo: StoredFile) -> None:
    team = Participant.objects.select_for_update(no_key=True, of=["self"]).get(activity=contest, user__username=login)
    TeamProfile.objects.update_or_create(team=team, defaults={"logo": logo})
    team.save(update_fields=["name"])  # the scoreboard's cache notices only a write to this row
