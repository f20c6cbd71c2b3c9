"""A practice contest for the time before the start: a team sends a first program, and finds out whether its computer is set up.

It is a contest of its own, so nothing in it can count in the real one. The first team that asks for it makes it.
"""

from pathlib import Path
from uuid import UUID

from contests.models import Activity, ContestOptions, Participant, Round, options_of
from contests.models.options import FOLLOWED_OPTIONS
from contests.pools.routing import assign
from contests.problems import sharing
from contests.problems.packages import TITLE_LENGTH, library_problem, packed
from contests.schedule.contest_changes import FollowTimes
from contests.schedule.prepare import free_slug
from contests.schedule.store import create_contest, lock_contest
from judging.files import store
from judging.rules.states import Priority
from judging.text import cut
from judging.transactions import one_transaction

PACKAGE = Path(__file__).parent / "practice_problem"


def enter(team: Participant) -> Activity:
    """Return the practice contest of a team's contest, with a place for the team. It ends when the contest starts."""
    practice = Activity.objects.filter(practice_for=team.activity_id).first() or _make(team.activity_id)
    named = {"name": team.name, "number": team.number, "affiliation": team.affiliation, "seat": team.seat}
    Participant.objects.get_or_create(activity=practice, user_id=team.user_id, defaults=named)
    return practice


def _make(contest: UUID) -> Activity:
    """Make the practice contest unless another team just did. The machines of the real one judge it."""
    content = packed(PACKAGE)
    package = store([content], name="practice.zip", mime_type="application/zip", most_bytes=len(content))
    with one_transaction():
        real = lock_contest(contest)
        if made := Activity.objects.filter(practice_for=real).first():
            return made
        title = cut(f"Practice: {real.title}", TITLE_LENGTH)
        same = {name: getattr(real, name) for name in ("organization_id", "pools", "time_zone", "demo")}
        practice = Activity(practice_for=real, title=title, slug=free_slug(title), priority=Priority.PRACTICE, **same)
        create_contest(practice, FollowTimes(None, real.opens_at))
        options = options_of(real)
        followed = {name: getattr(options, name) for name in FOLLOWED_OPTIONS}
        ContestOptions.objects.create(activity=practice, **followed)
        slug = sharing.free_slug(real.organization_id, practice.slug)
        problem = library_problem(real.organization_id, package, slug=slug, title="Practice")
        assign(Round.objects.create(activity=practice, title="Practice"), problem, slug="A")
    return practice
