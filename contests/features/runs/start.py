"""start_run: put a team's run into the queue, within the team's limits."""

import json
import math
from collections.abc import Sequence
from http import HTTPStatus
from uuid import UUID

from django.db import connection
from django.db.models import QuerySet
from django.utils.translation import gettext as _

from config.shared.database import Clock
from config.shared.prepared import Parameter, prepared
from config.shared.signing import signer
from contests.errors import ProblemUnknown
from contests.features.runs.limits import LIMITS
from contests.features.runs.runnable import Runnable
from contests.models import Assignment, Participant
from contests.models.runs import Run, RunLane
from contests.submissions.locks import hold_place
from judging.errors import RateLimited, Refusal
from judging.models import Lane
from judging.queue import NewSubmission, SourceFile
from judging.queue.sending_limits import one_at_a_time
from judging.queue.submit import submit_within
from judging.transactions import one_transaction
from runners.agent.rules.pythons import BY_DEFAULT, PYPY
from runners.agent.running import RUN_TYPE, sample_digest

# For each limit, the seconds until the oldest run that fills it leaves its period. NULL if there is room.
_USED = """
WITH clock AS (SELECT judge_now() AS now),
    recent AS (SELECT r.submission_id, extract(epoch FROM clock.now - r.created_at)::float AS age FROM contests_run r, clock
        WHERE r.team_id = %(team)s AND r.created_at > clock.now - interval '1 day' AND r.created_at <= clock.now)
SELECT EXISTS (SELECT FROM (SELECT submission_id FROM recent ORDER BY age LIMIT 1) latest
        JOIN judging_job j ON j.submission_id = latest.submission_id WHERE j.state IN ('queued', 'running')),
    (SELECT 60 - age FROM recent WHERE age < 60 ORDER BY age OFFSET %(per_minute)s - 1 LIMIT 1),
    (SELECT 86400 - age FROM recent ORDER BY age OFFSET %(per_day)s - 1 LIMIT 1)
"""
# Before its lane, as when the problem is removed.
_KEEP_PROBLEM = "SELECT FROM contests_assignment WHERE id = %s FOR KEY SHARE"


class RunUnfinished(Refusal, code="run.unfinished", status=HTTPStatus.TOO_MANY_REQUESTS):
    """A team has one run at a time."""


def require_allowance(team: Participant) -> None:
    """Raise RunUnfinished or RateLimited if the team cannot start a run now. Call it before storing files: `start_run` asks again."""
    per_minute, per_day = max(1, LIMITS.runs_per_minute), max(1, LIMITS.runs_per_day)
    with connection.cursor() as cursor:
        cursor.execute(_USED, {"team": team.id, "per_minute": per_minute, "per_day": per_day})
        is_unfinished, minute_wait, day_wait = cursor.fetchone()
    if is_unfinished:
        raise RunUnfinished(_("Your last run has not finished yet. Run again in a moment."))
    if day_wait is not None:
        words = _("You can start %(most)d runs a day. Run again in %(minutes)d min. You can still submit.")
        raise RateLimited(words % {"most": per_day, "minutes": math.ceil(day_wait / 60)}, retry_after=math.ceil(day_wait))
    if minute_wait is not None:
        words = _("You can start %(most)d runs a minute. Run again in %(seconds)d s.")
        raise RateLimited(words % {"most": per_minute, "seconds": math.ceil(minute_wait)}, retry_after=math.ceil(minute_wait))


def start_run(
    team: Participant,
    problem: Runnable,
    *,
    files: Sequence[SourceFile],
    language: str,
    own_input: bool,
    is_default: bool = False,
) -> UUID:
    """Queue a run and return its id. `files` are the sources, and the own input unless it is empty.

    A language `is_default` if the team did not choose it.
    Raises what `require_allowance` raises, NotEnrolled and ProblemUnknown.
    """
    props = {
        "type": problem.assignment.lane.problem_type,
        "language": language,
        "ownInput": own_input,
        "samples": [{"number": number, "sha256": sample_digest(sample.input)} for number, sample in problem.samples.items()],
    }
    if is_default and language == PYPY:
        props[BY_DEFAULT] = True
    with one_transaction():
        hold_place(team)
        one_at_a_time(team.id)
        require_allowance(team)
        lane = _lane_for(problem.assignment)
        new = NewSubmission(
            lane=lane,
            version=problem.version.id,
            files=tuple(files),
            organization=team.activity.organization_id,
            props=json.dumps(props, separators=(",", ":")),
            thread_key=f"{thread_prefix(team.id)}{lane}",
        )
        submit_within(new, actor=signer() or f"user:{team.user_id}")
        Run.objects.create(submission_id=new.id, team=team, created_at=Clock())
    return new.id


def thread_prefix(team: UUID) -> str:
    """Return how the keys of a team's threads of runs begin. It has one thread for each problem."""
    return f"runs:{team}:"


@prepared
def _with_both_lanes(assignment: Parameter) -> QuerySet[RunLane]:
    return RunLane.objects.select_related("lane", "assignment__lane").filter(assignment=assignment)


def _lane_for(assignment: Assignment) -> UUID:
    """Return the lane of a problem's runs, set up as the problem's own lane is now."""
    for known in _with_both_lanes(assignment.id):
        if _is_set_up_as(known.lane, known.assignment.lane):
            return known.lane_id
    with connection.cursor() as cursor:
        cursor.execute(_KEEP_PROBLEM, [assignment.id])
        if not cursor.rowcount:
            raise ProblemUnknown
    # The lock orders this against a retag, and against another team's first run.
    judged_in = Lane.objects.select_for_update(no_key=True).get(id=assignment.lane_id)
    link = RunLane.objects.filter(assignment=assignment).first()
    if link:
        Lane.objects.filter(id=link.lane_id).update(**_setup_from(judged_in))
        return link.lane_id
    lane = Lane.objects.create(problem_type=RUN_TYPE, **_setup_from(judged_in))
    RunLane.objects.create(assignment=assignment, lane=lane)
    return lane.id


def _setup_from(judged_in: Lane) -> dict[str, object]:
    return {
        "problem_id": judged_in.problem_id,
        "pools": judged_in.pools,
        "config": judged_in.config,
        "language_versions": judged_in.language_versions,
        "priority": judged_in.priority,
        "event": judged_in.event,
        "is_trial": judged_in.is_trial,
    }


def _is_set_up_as(lane: Lane, judged_in: Lane) -> bool:
    return all(getattr(lane, name) == value for name, value in _setup_from(judged_in).items())
