"""Give our contest the primary's times and rules, and find our problem for each of the primary's."""

from collections.abc import Mapping
from datetime import timedelta

from config.shared.database import database_now
from contests.features.shadow.errors import Unusable
from contests.features.shadow.events import length_of, moment_of, number_of
from contests.features.shadow.mirror import objects_of, singleton_of
from contests.importing.contest_rules import MAX_PENALTY
from contests.importing.documents import Record, is_set, text_of
from contests.models import Activity, Assignment, Shadow
from contests.models.external_ids import problem_ids
from contests.problems.limits import limits_of
from contests.schedule.contest_changes import FollowTimes
from contests.schedule.store import lock_contest, save_change
from contests.scoreboard.board import assignments_of
from contests.standings.compute import MINUTE, Scoring
from judging.models import facts_of, present_version
from judging.transactions import one_transaction

UNSCHEDULED = timedelta(days=365)
"""How far our start is put off while the primary has none. An empty start would show the problems."""


def follow_contest(shadow: Shadow, contest: Record) -> None:
    """Raises Unusable, TimesRefused."""
    state = singleton_of(shadow, "state")
    start = moment_of(contest, "start_time") or moment_of(state, "started") or database_now() + UNSCHEDULED
    length, freeze = length_of(contest, "duration"), length_of(contest, "scoreboard_freeze_duration")
    if length is None or length <= timedelta():
        raise Unusable("The contest needs a duration.")
    thaw = moment_of(state, "thawed") or moment_of(contest, "scoreboard_thaw_time")
    times = FollowTimes(start, start + length, start + length - freeze if freeze else None, thaw)
    with one_transaction():
        row = lock_contest(shadow.activity_id)
        save_change(row, times)
        Activity.objects.filter(id=row.id).update(**_rules(row, contest, objects_of(shadow, "judgement-types")))
    shadow.activity.refresh_from_db()


def _rules(ours: Activity, contest: Record, types: Mapping[str, Record]) -> dict[str, object]:
    """The API does not say how points add up, so a contest that counts points keeps its own way."""
    by_points = Scoring.BEST if ours.scoring == Scoring.ICPC else ours.scoring
    rules: dict[str, object] = {"scoring": by_points if text_of(contest, "scoreboard_type") == "score" else Scoring.ICPC}
    if (penalty := length_of(contest, "penalty_time")) is not None:
        if penalty % MINUTE or not timedelta() <= penalty <= MAX_PENALTY:
            raise Unusable(f"penalty_time must be whole minutes, at most {MAX_PENALTY}.")
        rules["penalty_minutes"] = penalty // MINUTE
    if "penalty" in types.get("CE", {}):
        rules["compile_errors_cost"] = is_set(types["CE"], "penalty")
    return rules


def problems_of(shadow: Shadow) -> dict[str, Assignment]:
    """Return our problems by the primary's ids. One whose id the primary does not know is found by its letter."""
    theirs, ids = objects_of(shadow, "problems"), problem_ids(shadow.activity)
    tasks = list(assignments_of(shadow.activity).select_related("lane"))
    by_id = {ids[task.id]: task for task in tasks}
    unknown = {task.slug.upper(): task for task in tasks if ids[task.id] not in theirs}
    letters = {key: text_of(problem, "label").upper() for key, problem in theirs.items() if key not in by_id}
    by_letter = {key: unknown[letter] for key, letter in letters.items() if letter in unknown}
    return {key: task for key, task in by_id.items() if task not in by_letter.values()} | by_letter


def check_problem(tasks: Mapping[str, Assignment], problem: Record) -> None:
    """Raise Unusable if we lack the problem, or might judge it by other tests or another time limit."""
    task = tasks.get(text_of(problem, "id"))
    version = present_version(task) if task else None
    if task is None or version is None:
        raise Unusable("This contest has no problem with this id or letter. Drop its package on the page Problems.")
    if list(tasks.values()).count(task) > 1:
        raise Unusable(f"The primary has several problems with the letter {task.slug}. All are judged as our problem {task.slug}.")
    limits, facts = limits_of(version, task.lane.config), facts_of(version)
    seconds = number_of(problem, "time_limit")
    if seconds and not limits.wants_answers and round(1000 * seconds) != limits.time_ms:
        raise Unusable(f"The primary's time limit is {seconds:g} s. Problem {task.slug} has another one here.")
    if (tests := number_of(problem, "test_data_count")) and facts and facts.tests and tests != facts.tests:
        raise Unusable(f"The primary has {tests:g} tests. Problem {task.slug} has {facts.tests} here.")
