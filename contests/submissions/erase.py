"""Erase what was sent: by one participant, or in a whole rehearsal. Nothing that is accepted meanwhile survives.

Both lock a row that every submission locks too (contests.submissions.locks): the last step waits for those under way and keeps new ones
out until it is done.
"""

from collections.abc import Collection, Mapping
from typing import Any
from uuid import UUID

from django.conf import settings
from django.contrib.auth.models import User
from django.db.models import Q, QuerySet

from config.shared.limit import Limit
from contests.accounts.erasing import end_logins, why_account_stays
from contests.errors import NotATrialRun
from contests.models import Activity, Assignment, Clarification, Participant, ProgramDraft, TeamProfile
from contests.models.practice import is_practice_for
from contests.models.problems import hold_again
from contests.problems.twins import keep_hiding
from contests.registry import ERASING
from contests.submissions import traces
from contests.submissions.export_files import remove_exports
from contests.submissions.locks import lock_out_senders
from contests.submissions.remains import proving_jobs
from judging import queue
from judging.errors import NotFound, StillUsed, StorageBusy, StorageUnavailable
from judging.files import remove_unattached
from judging.models import Lane, StoredFile, Submission, SubmissionFile
from judging.models.answers import blank_answers
from judging.text import roughly
from judging.transactions import joint_transaction, remove_unused


def with_practice(team: Participant) -> QuerySet[Participant]:
    """Return a team, and the same team in its contest's practice session and in the copy for practice after the end."""
    contests = Activity.objects.filter(is_practice_for([team.activity_id]))
    practice = Q(activity__in=contests, user=team.user_id)
    return Participant.objects.filter(Q(id=team.id) | practice).select_related("user")


def erase_participant(
    participant: UUID,
    *,
    by: str,
    reason: str,
    with_account: bool = False,
    only: Limit | None = None,
    answers: Mapping[str, Any] | None = None,
) -> int:
    """Erase a participant with everything that it sent, to the practice contest too. Return how many submissions were withdrawn.

    `with_account` also deletes its account, if an operator with the limit `only` may. The ledger keeps `reason`.
    `answers` are the values of the fields that features add to the dialog.
    May be said again after a crash; once the participant is gone, `finish_erasing` does the rest. Raises NotFound, StorageUnavailable.
    """
    place = Participant.objects.filter(id=participant).first()
    if place is None:
        raise NotFound
    teams = list(with_practice(place))
    authors = [team.id for team in teams]
    logos = list(TeamProfile.objects.filter(team__in=authors, logo__isnull=False).values_list("logo", flat=True))

    def remove() -> None:
        for author in sorted(authors):
            lock_out_senders(author)
        account = User.objects.select_for_update().filter(id=place.user_id).first()
        # Asked first: a colleague owns an account by its place in her class.
        takes_account = with_account and account and not why_account_stays(account, with_practice(place), only=only)
        # A personal code may have moved the place meanwhile. The account that has it now stays.
        _delete_teams(Participant.objects.filter(Q(id__in=authors) | Q(id__in=with_practice(place).values("id"))).select_related("user"))
        for feature in ERASING:
            feature.with_answers(answers or {})
        if takes_account and account:
            traces.blank_history_of([account])
            end_logins(account)
            account.delete()

    _withdraw(authors, by=by, reason=reason)
    withdrawn = queue.delete_work_of(authors=authors, by=by, reason=reason, lock_out=remove)
    try:
        # Once more, for work that was sent meanwhile. None can follow now.
        _withdraw(authors, by=by, reason=reason)
        _erase_content(Submission.objects.filter(author__in=authors), [team.activity_id for team in teams], by=by)
        # A refused or repeated submission leaves files that nothing refers to.
        uploads = StoredFile.objects.filter(uploaded_by__in=authors).values_list("id", flat=True)
        remove_unattached(*logos, *uploads)
        remove_exports()
    except (StorageBusy, StorageUnavailable) as error:
        words = f"The team is gone, but the storage failed and still has some of its files. `{settings.COMMAND} prune` deletes them"
        age = roughly(settings.LIMITS.unattached.total_seconds())
        raise StorageUnavailable(f"{words} once they are {age} old.") from error
    return withdrawn


def remove_team(team: Participant) -> None:
    """Delete a team that has sent nothing. Raises StillUsed."""
    with joint_transaction():
        # Not as the last step: deleting its row would hold this team's requests anyway.
        lock_out_senders(team.id)
        if team.submissions.exists():
            raise StillUsed(f"{team.name} stays, because it has sent submissions.")
        # The other teams go on reading an answer to all. It keeps its question, without which "Yes." says nothing.
        Clarification.objects.filter(team=team, to_all=True).update(team=None)
        keep_hiding(team.activity_id)
        remove_unused(team)


def _withdraw(teams: list[UUID], *, by: str, reason: str) -> None:
    for feature in ERASING:
        feature.withdraw(teams, by=by, reason=reason)


def _delete_teams(found: QuerySet[Participant]) -> None:
    """Delete teams with every row that depends on them. Raises NotFound."""
    # The lock waits for a row of the team that is being stored.
    teams = list(found.select_for_update(of=["self"]).order_by("id"))
    if not teams:
        raise NotFound
    traces.remove_traces(teams)
    for feature in ERASING:
        feature.with_teams(teams)
    for contest in {team.activity_id for team in teams}:
        keep_hiding(contest)
    found.delete()
    blank_answers(*(team.activity_id for team in teams))


def _erase_content(submissions: QuerySet[Submission], contests: Collection[UUID], *, by: str) -> int:
    return queue.erase_content(submissions, by=by, proving=proving_jobs(contests))


def finish_erasing() -> int:
    """Erase what is left of teams that are gone, and return the number of submissions. Releases up to 0.3.1 only withdrew them."""
    teams = Participant.objects.values("id")
    left = Submission.objects.filter(id__in=SubmissionFile.objects.values("submission"), deleted_at__isnull=False)
    left = left.filter(author__isnull=False, lane__assignment__isnull=False).exclude(author__in=teams)
    contests = set(left.values_list("lane__assignment__round__activity", flat=True))
    return _erase_content(left, contests, by="system")


def reset_rehearsal(activity: UUID, *, by: str, reason: str) -> int:
    """Erase everything that was sent to a trial run, its idempotency keys too; return how many submissions.

    Runners that hold any of it are fenced off at once; what is sent from now on is clean. May be said again after a crash.
    Raises NotFound, NotATrialRun, StorageUnavailable.
    """
    found = Activity.objects.filter(id=activity)
    row = found.first()
    if row is None:
        raise NotFound
    if not row.demo:
        raise NotATrialRun
    for feature in ERASING:
        feature.before_reset(activity, by=by, reason=reason)
    lanes = list(Lane.objects.filter(assignment__round__activity=activity).values_list("id", flat=True))

    def reset_windows() -> None:
        lock_out_senders(activity)
        found.select_for_update().get().personal_times.update(started_at=None)
        ProgramDraft.objects.filter(team__activity=activity).delete()
        for feature in ERASING:
            feature.with_reset(activity)
        blank_answers(activity)

    withdrawn = queue.delete_work_of(lanes=lanes, by=by, reason=reason, forget_keys=True, lock_out=reset_windows)
    # No team has a verdict now, so a doubt must be red before the real start.
    hold_again(*Assignment.objects.filter(lane__in=lanes))
    _erase_content(Submission.objects.filter(lane__in=lanes), [activity], by=by)
    remove_exports()
    return withdrawn
