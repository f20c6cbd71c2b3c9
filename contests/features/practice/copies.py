"""Keep the copy of a finished contest in which newcomers practise.

Nobody is added to the original, so no code that ranks, exports or proves it needs to know of newcomers.
The copy has ended too. So all that is sent to it is practice after the end, which is judged after every contest's work.
What a newcomer may see and send is not copied: `contests.visibility.access` asks the original at each request.
"""

from datetime import timedelta
from functools import partial
from uuid import UUID

from django.contrib.auth.models import User
from django.db.models import Max

from config.shared.database import database_now
from config.shared.signing import signed
from contests.changes.path import make_change
from contests.errors import EnrolmentClosed
from contests.features.practice.offer import open_contests, open_problems
from contests.importing.contest_copy import own_pools
from contests.importing.copying import copy_assignment
from contests.language_versions.lanes import copy_versions
from contests.models import Activity, Assignment, ContestOptions, Participant, PracticeCopy, PracticeProblem, Round
from contests.models.external_ids import problem_ids
from contests.models.options import options_for_newcomers
from contests.pools.routing import configure
from contests.problems.letters import letter_at
from contests.problems.packages import TITLE_LENGTH
from contests.schedule.contest_changes import FollowTimes
from contests.schedule.prepare import free_slug
from contests.schedule.store import create_contest, lock_contest
from contests.visibility.access import clock_start
from judging.models import Lane
from judging.queue.background.batches import each_safely
from judging.rules.states import Priority
from judging.senders import after_senders
from judging.text import cut

NAME_LENGTH = 200
"""Of a team. An account's first and last name can be longer together."""
SUBMISSIONS_PER_MINUTE = 6
"""Unless the original has a limit. Anybody may come, so there must be one."""


def enter(original: Activity, account: User, name: str = "") -> Activity:
    """Return the copy, with a place for the account. Raises EnrolmentClosed."""
    name = cut(name or account.get_full_name() or account.get_username(), NAME_LENGTH)

    def change() -> Activity:
        copy = _follow(original)
        if copy is None:
            raise EnrolmentClosed
        number = copy.participants.aggregate(last=Max("number", default=0))["last"] + 1
        Participant.objects.get_or_create(activity=copy, user=account, defaults={"name": name, "number": number})
        return copy

    with signed(f"user:{account.pk}"):
        return make_change(_both(original), change)


def follow_originals() -> None:
    """Give each copy what has changed in its original."""
    each_safely(PracticeCopy.objects.select_related("original"), _follow_link, of="copy for practice")


def _follow_link(link: PracticeCopy) -> bool:
    with signed("system"):
        make_change([link.original_id, link.copy_id], partial(_follow, link.original))
    return True


def _both(original: Activity) -> list[UUID]:
    return [original.id, *PracticeCopy.objects.filter(original=original).values_list("copy", flat=True)]


def _follow(known: Activity) -> Activity | None:
    """Return the copy as it must be now, or None if the original is not open for practice."""
    original = open_contests(Activity.objects.filter(id=known.id)).first()
    if original is None:
        return None

    link = PracticeCopy.objects.filter(original=original).first() or _make(lock_contest(original.id))
    copy = lock_contest(link.copy_id)
    _follow_options(original, copy)
    _follow_problems(original, copy)
    return copy


def _make(original: Activity) -> PracticeCopy:
    assert original.closes_at is not None
    title = cut(f"Practice: {original.title}", TITLE_LENGTH)
    copy = Activity(
        title=title,
        slug=free_slug(title),
        organization_id=original.organization_id,
        pools=own_pools(original),
        time_zone=original.time_zone,
        scoring=original.scoring,
        priority=Priority.PRACTICE,
        scoreboard_hidden=True,
        submissions_per_minute=original.submissions_per_minute or SUBMISSIONS_PER_MINUTE,
    )
    # Lists go by the start, and the original must come first.
    second = timedelta(seconds=1)
    start = min(clock_start(original) + second, original.closes_at - second)
    create_contest(copy, FollowTimes(start, original.closes_at))
    Round.objects.create(activity=copy, title="Practice")
    copy_versions(original.language_versions.all(), copy)
    return PracticeCopy.objects.create(original=original, copy=copy)


def _follow_options(original: Activity, copy: Activity) -> None:
    """Pages ask the original. The stored row is for the queries that tell practice from late work."""
    wanted = options_for_newcomers(original)
    if not ContestOptions.objects.filter(activity=copy, **wanted).exists():
        ContestOptions.objects.update_or_create(activity=copy, defaults=wanted)


def _follow_problems(original: Activity, copy: Activity) -> None:
    links = PracticeProblem.objects.filter(copy__round__activity=copy).select_related("copy__lane")
    copies = {link.original_id: link.copy for link in links}
    for assignment in open_problems(original, at=database_now()):
        if assignment.id in copies:
            _follow_problem(assignment, copies[assignment.id])
        else:
            _add_problem(assignment, original, copy)


def _add_problem(assignment: Assignment, original: Activity, copy: Activity) -> None:
    present = Assignment.objects.filter(round__activity=copy)
    taken = set(present.values_list("slug", flat=True))
    letters = (assignment.slug, *map(letter_at, range(len(taken) + 1)))
    letter = next(letter for letter in letters if letter not in taken)
    external_id = problem_ids(original)[assignment.id]
    copy_assignment(assignment, copy.rounds.earliest("position"), letter=letter, position=len(taken) + 1, external_id=external_id)
    PracticeProblem.objects.create(original=assignment, copy=present.get(slug=letter))


def _follow_problem(assignment: Assignment, copy: Assignment) -> None:
    """A contest that changes a shared problem gets a problem of its own, so mended tests would not reach the copy by themselves."""
    if (copy.problem_id, copy.version_id) != (assignment.problem_id, assignment.version_id):
        same = {"problem": assignment.problem_id, "version": assignment.version_id}
        Assignment.objects.filter(id=copy.id).update(**same)
        Lane.objects.filter(id=copy.lane_id).update(problem_type=assignment.lane.problem_type, **same)
        after_senders(Lane.objects.filter(id=copy.lane_id))
    if copy.lane.config != assignment.lane.config:
        configure(copy, config=assignment.lane.config)
    if copy.points != assignment.points:
        Assignment.objects.filter(id=copy.id).update(points=assignment.points)
    _follow_pdfs(assignment, copy)


def _follow_pdfs(assignment: Assignment, copy: Assignment) -> None:
    wanted = set(assignment.statement_pdfs.values_list("language", "file"))
    if wanted == set(copy.statement_pdfs.values_list("language", "file")):
        return
    copy.statement_pdfs.all().delete()
    for language, file in wanted:
        copy.statement_pdfs.create(language=language, file_id=file)
