"""Copy teams and problems of an earlier contest into another one."""

from dataclasses import replace
from datetime import datetime
from itertools import count
from uuid import UUID
from zoneinfo import ZoneInfo

from config.shared.database import database_now
from contests.accounts.admission import copy_admissions
from contests.accounts.personal_codes import new_placeholders
from contests.models import Activity, Assignment, GroupProfile, Participant, Round, TeamProfile
from contests.models.external_ids import keep_problem_id, problem_ids
from contests.models.options import is_class
from contests.models.problems import PyPyByDefault
from contests.models.teams import SCHOOL_FIELDS, CodeState, profile_of
from contests.pools.routing import assign
from contests.problems import hidden_output
from contests.problems.letters import letter_at
from contests.problems.trials import prove_later
from contests.schedule.copied_times import AddParts, Shift
from contests.schedule.part_changes import AddProblems
from contests.schedule.plan import Plan
from contests.schedule.store import lock_contest, save_change, schedule_of
from contests.schedule.values import PartTimes, PlacedProblem, Schedule
from contests.scoreboard.board import assignments_of
from contests.visibility.access import Role, access_to, clock_start, has_started
from judging.transactions import one_transaction
from runners.keys import new_id

PROBLEM_SETTINGS = ("submission_limit", "color", "points")
TEAM_COLUMNS = ("name", "affiliation", "groups", "ranked", "seat")
PROFILE_COLUMNS = ("external_id", "label", "icpc_id", "country", "logo_id", "code_state", "listed_login", *SCHOOL_FIELDS)


def copy_teams(contest: UUID, *, source: Activity) -> int:
    """Let the teams of another contest take part in this one too; return how many are new. Each keeps its number if that is free."""
    with one_transaction():
        row = Activity.objects.select_for_update(no_key=True).get(id=contest)
        mine = Participant.objects.filter(activity=row)
        taken = set(mine.values_list("number", flat=True))
        others = source.participants.exclude(user__in=mine.values("user")).select_related("profile", "user")
        # A place with a personal code can have another account in each contest.
        listed = {_as_listed(team) for team in mine.filter(profile__code_state__gt="").select_related("profile", "user")}
        new = [team for team in others.order_by("number", "name") if _as_listed(team) not in listed]
        _add_copies(row, new, taken=taken)
        copy_admissions(row, new, source=source)
        groups = source.group_profiles.values("kind", "name", "external_id", "short_name")
        GroupProfile.objects.bulk_create([GroupProfile(activity=row, **group) for group in groups], ignore_conflicts=True)
    return len(new)


def _add_copies(contest: Activity, teams: list[Participant], *, taken: set[int | None]) -> None:
    """Write the teams in bulk, because the caller holds the contest's lock. `taken` has the numbers of the contest's own."""
    wanted = taken | {team.number for team in teams}
    free = (number for number in count(1) if number not in wanted)
    # A personal code opens one place, so the copy of a place that still waits for its owner needs a code of its own.
    awaiting = [team.id for team in teams if profile_of(team).code_state == CodeState.AWAITED]
    placeholders = dict(zip(awaiting, new_placeholders(contest, len(awaiting)), strict=True))
    copies, profiles = [], []
    for team in teams:
        number = team.number if team.number and team.number not in taken else next(free)
        columns = {name: getattr(team, name) for name in TEAM_COLUMNS}
        copy = Participant(activity=contest, user=placeholders.get(team.id, team.user), number=number, **columns)
        copies.append(copy)
        if hasattr(team, "profile"):
            profiles.append(TeamProfile(team=copy, **{name: getattr(team.profile, name) for name in PROFILE_COLUMNS}))
    Participant.objects.bulk_create(copies)
    TeamProfile.objects.bulk_create(profiles)


def _as_listed(team: Participant) -> tuple[str, str]:
    """Return what the organizer's list knows a team by. The login of an account that entered a code is not from that list."""
    profile = profile_of(team)
    login = profile.listed_login if profile.code_state else team.user.username
    if profile.school_id:
        return "school id", profile.school_id
    return ("login", login) if login else ("name", team.name)


def problems_to_copy(contest: Activity, *, source: Activity, part: Round | None = None) -> AddProblems | AddParts:
    """Return the problems of another contest that this one lacks, all for one part. Each has its id in the source."""
    target = part or contest.rounds.first()
    lacking = _lacking(contest, source)
    if target is None:
        # The part is in the plan, so that the dialog can say which problems open with it.
        first = PartTimes(new_id(), 1, "Contest")
        return AddParts([first], tuple(PlacedProblem(task.id, letter, first.id) for task, letter in lacking))
    now = database_now()
    access = access_to(source, Role.TEAM, at=now)
    return AddProblems(
        problems=tuple(PlacedProblem(task.id, letter, target.id) for task, letter in lacking),
        # Copying one of these gives away a later day or week, whose part does not come along.
        secret=frozenset(task.id for task, _ in lacking if has_started(source, at=now) and not access.shows(task.round, at=now)),
    )


def parts_to_copy(contest: Activity, *, source: Activity) -> AddParts:
    """Return the problems that this contest lacks in their own parts, with times counted from its start. Raises TimesRefused."""
    lacking = _lacking(contest, source)
    needed = {task.round_id for task, _ in lacking}
    shift = shift_to(source, start=clock_start(contest), time_zone=contest.time_zone)
    mine = schedule_of(contest)
    position = max((part.position for part in mine.parts), default=0)
    unused = _unused_part(mine)
    parts: dict[UUID, PartTimes] = {}
    for part in shift.source.parts:
        if part.id not in needed:
            continue
        if unused and not parts:
            new_part = unused.id
        else:
            new_part = new_id()
            position += 1
        parts[part.id] = replace(shift.moved_part(part), id=new_part, position=position)
    problems = tuple(PlacedProblem(task.id, letter, parts[task.round_id].id) for task, letter in lacking)
    return AddParts(list(parts.values()), problems)


def shift_to(source: Activity, *, start: datetime, time_zone: str) -> Shift:
    """Return what moves the source's times to this start."""
    return Shift(schedule_of(source), start, ZoneInfo(time_zone), is_class(source))


def _unused_part(schedule: Schedule) -> PartTimes | None:
    """Return the part with which a contest was made, if it is still the only one and has neither problems nor times of its own."""
    if len(schedule.parts) != 1 or schedule.problems:
        return None
    part = schedule.parts[0]
    return part if part == PartTimes(part.id, part.position, part.title) else None


def _lacking(contest: Activity, source: Activity) -> list[tuple[Assignment, str]]:
    """Return the source's problems that the contest lacks, with the letters that they get."""
    mine = assignments_of(contest)
    taken = set(mine.values_list("slug", flat=True))
    letters = (letter for letter in map(letter_at, count(mine.count())) if letter not in taken)
    return [(task, next(letters)) for task in assignments_of(source).exclude(problem__in=mine.values("problem"))]


def copy_problems(contest: UUID, *, source: Activity, part: Round | None = None) -> Plan:
    """Use the problems of another contest in one part of this one, after its own."""
    with one_transaction():
        row = lock_contest(contest)
        return _add(row, problems_to_copy(row, source=source, part=part), source=source)


def copy_parts(contest: UUID, *, source: Activity) -> Plan:
    """Use the problems of another contest in this one too, each in a copy of its part. Raises TimesRefused."""
    with one_transaction():
        row = lock_contest(contest)
        return _add(row, parts_to_copy(row, source=source), source=source)


def _add(row: Activity, change: AddProblems | AddParts, *, source: Activity) -> Plan:
    plan = save_change(row, change)
    tasks = assignments_of(source).select_related("lane", "version").in_bulk()
    parts = row.rounds.in_bulk()
    ids = problem_ids(source)
    for position, problem in enumerate(change.problems, start=len(plan.before.problems) + 1):
        copy_assignment(tasks[problem.id], parts[problem.part], letter=problem.letter, position=position, external_id=ids[problem.id])
    return plan


def copy_assignment(task: Assignment, part: Round, *, letter: str, position: int, external_id: str) -> None:
    """Use a problem in another contest's part, with its limits, points, colour and PDFs."""
    made = assign(part, task.problem, slug=letter, position=position, version=task.version, config=task.lane.config)
    Assignment.objects.filter(id=made.id).update(**{name: getattr(task, name) for name in PROBLEM_SETTINGS})
    keep_problem_id(made, external_id)
    # A copy for practice follows its original.
    if part.activity.original is None:
        hidden_output.guard(made)
    if task.prefers_pypy:
        PyPyByDefault.objects.create(assignment=made)
    prove_later.defer(assignment=str(made.id))
    for pdf in task.statement_pdfs.all():
        made.statement_pdfs.create(language=pdf.language, file_id=pdf.file_id)
