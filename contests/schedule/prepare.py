"""A contest is made, its scoreboard is revealed, or it is deleted."""

from uuid import UUID

from django.utils.text import slugify

from config.shared.turns import take_slug
from contests.models import Activity, Assignment, Round
from contests.problems.twins import keep_hiding
from contests.schedule.contest_changes import Reveal, SetTimes
from contests.schedule.kinds import Kind
from contests.schedule.store import change_times, create_contest, lock_contest
from contests.submissions.locks import lock_out_senders
from contests.visibility.lookups import retire_colleagues
from judging.errors import StillUsed
from judging.models import Lane, Submission
from judging.models.answers import blank_answers
from judging.transactions import joint_transaction, one_transaction, remove_unused

ONLY_PART = "Contest"
"""The title of a contest's first part. Nobody sees it until there is a second."""


def create(times: SetTimes, *, organization: UUID | None, time_zone: str, kind: Kind | None = None) -> Activity:
    """Make a contest with one part, from its name and times. Its address is made of the name."""
    rules = {"scoring": kind.scoring, "scoreboard_hidden": kind.scoreboard_hidden} if kind else {}
    with one_transaction():
        contest = Activity(slug=free_slug(times.title), organization_id=organization, time_zone=time_zone, **rules)
        create_contest(contest, times)
        Round.objects.create(activity=contest, title=ONLY_PART)
        if kind:
            kind.create_options(contest)
    return contest


def free_slug(title: str) -> str:
    """Return an address made of a contest's name. It stays free until the transaction ends."""
    wanted = slugify(title)[:56].strip("-") or "contest"
    return take_slug(wanted, among=Activity.objects.all(), subject="addresses of contests")


def reveal(contest: UUID) -> None:
    """Show everybody the results of the freeze, from now on. Raises NotFrozen, ExtraTimeRuns."""
    change_times(contest, Reveal())


def remove(contest: UUID) -> None:
    """Delete a contest to which nothing was sent, with its teams' places and its list of problems.

    Raises NotFound, StillUsed.
    """
    with joint_transaction():
        # Asked twice, so that a refusal holds no sender. Deleting the teams' rows would hold them anyway.
        _require_unused(contest)
        lock_out_senders(contest)
        row = lock_contest(contest)
        _require_unused(contest)
        keep_hiding(contest)
        tasks = Assignment.objects.filter(round__activity=row)
        lanes = list(tasks.values_list("lane", flat=True))
        colleagues = list(row.colleagues.values_list("user", flat=True))
        unused_lanes = Lane.objects.filter(id__in=lanes, submissions=None)
        remove_unused(row, parts=[tasks, unused_lanes, row.rounds.all(), row.participants.all()])
        retire_colleagues(colleagues)
        blank_answers(contest)


def _require_unused(contest: UUID) -> None:
    if Submission.objects.filter(lane__assignment__round__activity=contest).exclude(author=None).exists():
        why = "teams sent submissions to it, and the audit log keeps those"
        raise StillUsed(f"{Activity.objects.get(id=contest)} stays: {why}. To hide it, switch off who sees it.")
