"""Erase what was sent: by one participant, or in a whole rehearsal. Nothing that is accepted meanwhile survives.

Both lock a row that every submission locks too (contests.submissions.submit): the last step waits for those under way and keeps new ones
out until it is done.
"""

from uuid import UUID

from django.db.models import Q

from contests.errors import NotATrialRun
from contests.models import Activity, Clarification, FeedObject, Participant, Shadow
from contests.models.comments import LineComment
from contests.models.runs import Run
from contests.runs.erase import erase_runs
from judging import queue
from judging.errors import NotFound
from judging.models import Lane


def erase_participant(participant: UUID, *, by: str, reason: str) -> int:
    """Withdraw everything a participant sent, to the practice contest too, and remove the participant; return how many submissions.

    The account stays: it may take part elsewhere. May be said again after a crash. Raises NotFound.
    """
    place = Participant.objects.filter(id=participant).first()
    if place is None:
        raise NotFound
    practice = Q(activity__practice_for=place.activity_id, user=place.user_id)
    found = Participant.objects.filter(Q(id=participant) | practice)
    authors = list(found.values_list("id", flat=True))

    def remove() -> None:
        # The other teams go on reading what the jury answered to all: it stays, as an announcement.
        Clarification.objects.filter(team__in=authors, to_all=True).update(team=None)
        # Event feeds have copies of the team's name and questions. Their next update writes again what still exists.
        copies = FeedObject.objects.filter(feed__activity__participants__in=authors, source__in=("setup", "clarifications"))
        copies.exclude(data="null").update(data="")
        if not found.delete()[0]:
            raise NotFound

    erase_runs(authors, by=by, reason=reason)
    withdrawn = queue.delete_work_of(authors=authors, by=by, reason=reason, lock_out=remove)
    # Once more, for a run that was started meanwhile. None can follow now.
    erase_runs(authors, by=by, reason=reason)
    return withdrawn


def reset_rehearsal(activity: UUID, *, by: str, reason: str) -> int:
    """Withdraw everything that was sent to a trial run, its idempotency keys too; return how many submissions.

    Runners that hold any of it are fenced off at once; what is sent from now on is clean. May be said again after a crash.
    Raises NotFound, NotATrialRun.
    """
    found = Activity.objects.filter(id=activity)
    row = found.first()
    if row is None:
        raise NotFound
    if not row.demo:
        raise NotATrialRun
    Shadow.objects.filter(activity=activity).delete()
    erase_runs(Run.objects.filter(team__activity=activity).values_list("team", flat=True).distinct(), by=by, reason=reason)
    lanes = list(Lane.objects.filter(assignment__round__activity=activity).values_list("id", flat=True))

    def reset_windows() -> None:
        found.select_for_update().get().personal_times.update(started_at=None)
        LineComment.objects.filter(team__activity=activity).delete()

    return queue.delete_work_of(lanes=lanes, by=by, reason=reason, forget_keys=True, lock_out=reset_windows)
