"""Copy teams and problems of an earlier contest into another one."""

from itertools import count
from uuid import UUID

from contests.access import Role, access_to, has_started
from contests.models import Activity, Assignment, GroupProfile, Participant, Round, TeamProfile
from contests.models.external_ids import keep_problem_id, problem_ids
from contests.pools.routing import assign
from contests.problems.packages import letter_at
from contests.schedule.part_changes import AddProblems
from contests.schedule.plan import Consent, Plan
from contests.schedule.store import AS_REQUESTED, lock_contest, save_change
from contests.schedule.values import PlacedProblem
from contests.scoreboard.board import assignments_of
from judging.transactions import one_transaction
from runners.database import database_now


def copy_teams(contest: UUID, *, source: Activity) -> int:
    """Let the teams of another contest take part in this one too; return how many are new. Each keeps its number if that is free."""
    with one_transaction():
        row = Activity.objects.select_for_update(no_key=True).get(id=contest)
        mine = Participant.objects.filter(activity=row)
        taken = set(mine.values_list("number", flat=True))
        new = list(source.participants.exclude(user__in=mine.values("user")).order_by("number", "name"))
        free = (number for number in count(1) if number not in taken | {team.number for team in new})
        for team in new:
            number = team.number if team.number and team.number not in taken else next(free)
            made = Participant.objects.create(
                activity=row,
                user_id=team.user_id,
                number=number,
                name=team.name,
                affiliation=team.affiliation,
                groups=team.groups,
                ranked=team.ranked,
                seat=team.seat,
            )
            if profile := TeamProfile.objects.filter(team=team).values("external_id", "label", "icpc_id", "country", "logo_id").first():
                TeamProfile.objects.create(team=made, **profile)
        groups = source.group_profiles.values("kind", "name", "external_id", "short_name")
        GroupProfile.objects.bulk_create([GroupProfile(activity=row, **group) for group in groups], ignore_conflicts=True)
    return len(new)


def problems_to_copy(contest: Activity, *, source: Activity, part: Round | None = None) -> AddProblems:
    """Return the problems of another contest that this one lacks, with the letters that they get. Each has its id in the source."""
    target = part or contest.rounds.first()
    if target is None:
        return AddProblems(())
    mine = assignments_of(contest)
    taken = set(mine.values_list("slug", flat=True))
    letters = (letter for letter in map(letter_at, count(mine.count())) if letter not in taken)
    tasks = list(assignments_of(source).exclude(problem__in=mine.values("problem")))
    now = database_now()
    access = access_to(source, Role.TEAM, at=now)
    return AddProblems(
        problems=tuple(PlacedProblem(task.id, next(letters), target.id) for task in tasks),
        # Copying one of these gives away a later day or week, whose part does not come along.
        secret=frozenset(task.id for task in tasks if has_started(source, at=now) and not access.shows(task.round, at=now)),
    )


def copy_problems(contest: UUID, consent: Consent = AS_REQUESTED, *, source: Activity, part: Round | None = None) -> Plan:
    """Use the problems of another contest in this one too, after its own. Raises Unconfirmed."""
    with one_transaction():
        row = lock_contest(contest)
        part = part or row.rounds.first() or Round.objects.create(activity=row, title="Contest")
        change = problems_to_copy(row, source=source, part=part)
        plan = save_change(row, change, consent)
        tasks = assignments_of(source).select_related("lane", "version").in_bulk()
        ids = problem_ids(source)
        for position, problem in enumerate(change.problems, start=len(plan.before.problems) + 1):
            task = tasks[problem.id]
            made = assign(part, task.problem, slug=problem.letter, position=position, version=task.version, config=task.lane.config)
            more = {"submission_limit": task.submission_limit, "color": task.color, "points": task.points}
            Assignment.objects.filter(id=made.id).update(**more)
            keep_problem_id(made, ids[task.id])
            for pdf in task.statement_pdfs.all():
                made.statement_pdfs.create(language=pdf.language, file_id=pdf.file_id)
    return plan
