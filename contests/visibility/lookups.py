"""Find the activities, problems, submissions and results that a user may see.

An operator may be limited to the contests of one organization, or as a colleague to single classes. What the whole site
shares (runners, pools, the ledger, accounts, maintenance) is closed to such an account, because each of these tells
something about the others.
"""

from dataclasses import dataclass
from itertools import chain
from typing import Any
from uuid import UUID

from django.apps import apps
from django.contrib.auth.models import Permission, User
from django.db.models import Prefetch, Q, QuerySet

from config.shared.database import database_now
from config.shared.limit import Limit, contest_of_token, may, reaches
from config.shared.prepared import Parameter, prepared
from contests.models import Activity, ContestSubmission, Operator, Participant, SubmissionKind
from contests.models.submissions import ContestSubmissionQuerySet
from contests.standings.timetable import Timetable
from contests.visibility.access import Role, access_to, ended_now, is_over
from contests.visibility.hidden_twins import secret_lanes_of
from judging.errors import NotFound
from judging.models import Job, LeaseToken, Result
from judging.models.counting import on_hold
from judging.rules.states import OPEN, JobState

JURY = "judging.view_submission"
"""The permission that makes an operator see a contest as its jury does."""
HELPER = ("contests.view_clarification", "contests.deliver_balloon")
"""The permissions of which one is enough to see a contest as its teams do."""
NO_ACCOUNT = 0
"""No user has this id."""
NO_CONTEST = UUID(int=0)
NOT_FOR_COLLEAGUES = (
    *("add_activity", "delete_activity", "retag_activity", "retag_round", "reserve_room"),
    *("_organization", "_operator", "_webhook", "_webhookmessage"),
)
"""How those permissions of contests end that reach beyond a class."""
JUDGING_FOR_COLLEAGUES = (
    *("view_submission", "view_submissionfile", "view_attachment", "view_runnerattachment", "exclude_submission", "delete_submission"),
    *("view_rejudging", "rejudge_submission", "apply_rejudging"),
    *("view_problemversion", "add_problemversion", "verify_problemversion", "view_verification"),
)


def limit_of(user: Any) -> Limit | None:
    """Return what this account is limited to as an operator; None when it may see all, or is not an operator.

    An API token for one contest narrows the account's own limit.
    """
    own = own_limit_of(user)
    only = contest_of_token(user)
    if only is None or not user.is_staff:
        return own
    is_reached = own is None or Activity.objects.filter(own.on_contest(), id=only).exists()
    return Limit(contests=frozenset({only if is_reached else NO_CONTEST}))


def own_limit_of(user: Any) -> Limit | None:
    """Return the same, whichever token the request shows."""
    if not user.is_authenticated or user.is_superuser or not user.is_staff:
        return None
    if classes := _classes_of(user):
        return Limit(contests=classes)
    organization = Operator.objects.filter(user=user.pk).values_list("organization", flat=True).first()
    return Limit(organization=organization) if organization else None


def organization_of(user: Any) -> UUID | None:
    """Return the organization of an account's limit; None without a limit."""
    limit = limit_of(user)
    return limit.organization if limit else None


def has_own_rights(user: User) -> bool:
    """Return True if an administrator has said what this account may do."""
    return not User.objects.filter(_without_own_rights(), id=user.pk).exists()


def retire_colleagues(accounts: list[int]) -> None:
    """Make ordinary accounts of those that have lost their last class, in the caller's transaction."""
    # Accepting another invitation takes the same lock.
    locked = list(User.objects.select_for_update(no_key=True).filter(id__in=accounts).order_by("id").values_list("id", flat=True))
    User.objects.filter(_without_own_rights(), id__in=locked, teaches=None).update(is_staff=False)


def _without_own_rights() -> Q:
    return Q(is_superuser=False, groups=None, user_permissions=None, operates=None)


def _classes_of(user: Any) -> frozenset[UUID]:
    """Return the classes in which an account is a colleague, with their practice sessions.

    Permissions hold wherever the limit reaches. So an account with rights of its own is no colleague: each would widen the other.
    Its permissions and its limit come from this one reading, or a removal between two would leave the first without the second.
    """
    if not user.is_staff or user.is_superuser:
        return frozenset()
    if not hasattr(user, "_classes"):
        teaching = User.objects.filter(_without_own_rights(), id=user.pk, teaches__isnull=False)
        pairs = teaching.values_list("teaches__activity", "teaches__activity__practice")
        user._classes = frozenset(chain.from_iterable(pairs)) - {None}
    classes: frozenset[UUID] = user._classes
    return classes


def permissions_as_colleague(user: Any) -> set[str]:
    """Return what a colleague may do in her classes."""
    return colleague_permissions() if _classes_of(user) else set()


def colleague_permissions() -> set[str]:
    """Return the permissions that an invitation gives. A new permission of contests or of a feature is among them."""
    labels = [app.label for app in apps.get_app_configs() if app.name.partition(".")[0] == "contests"]
    found = Permission.objects.filter(content_type__app_label__in=labels).values_list("content_type__app_label", "codename")
    of_contests = {f"{label}.{name}" for label, name in found if not name.endswith(NOT_FOR_COLLEAGUES)}
    return of_contests | {f"judging.{name}" for name in JUDGING_FOR_COLLEAGUES}


def known_to(user: Any) -> Q:
    """Return the condition for contests that a reader may know of: public ones, one's own, and for the jury and its helpers all."""
    return _known(user.pk, operated=_operated_by(user))


def known_contest(user: Any, slug: str) -> Activity | None:
    """Return the contest of this name, with its options, if the reader may know of it."""
    return next(iter(_known_contest(slug, user.pk or NO_ACCOUNT, operated=_operated_by(user))), None)


@prepared
def _known_contest(slug: Parameter, account: Parameter, *, operated: Q) -> QuerySet[Activity]:
    return Activity.objects.filter(_known(account, operated=operated), slug=slug).select_related("options")


def _known(account: int | Parameter | None, *, operated: Q) -> Q:
    known = Q(public=True) | operated
    if account is not None:
        known |= Q(id__in=Participant.objects.filter(user=account).values("activity"))
    return known


def _operated_by(user: Any) -> Q:
    """Return the condition for the contests that an account knows as the jury or its helper. It is empty for other accounts."""
    if not any(may(user, permission) for permission in (JURY, *HELPER)):
        return Q()
    limit = limit_of(user)
    return limit.on_contest() if limit else Q(id__isnull=False)


PAGE = 100


def submissions_in(activity: Activity) -> ContestSubmissionQuerySet:
    """Return all submissions as the jury reads them, newest first: with their files, all attempts, and who held those.

    A team's own come from `contests.visibility.secrecy`.
    """
    held = LeaseToken.objects.select_related("runner").order_by("fence")
    jobs = attempts().prefetch_related(Prefetch("leases", queryset=held))
    found = listed(activity.submissions.all()).select_related("team__disqualification", "assignment")
    return found.prefetch_related(Prefetch("submission__jobs", queryset=jobs), "submission__files__file")


def listed(found: ContestSubmissionQuerySet) -> ContestSubmissionQuerySet:
    """Return those that were not deleted, newest first."""
    return found.existing().select_related("submission", "manual_verdict").order_by("-created_at", "-id")


def attempts() -> QuerySet[Job]:
    """Return jobs with their results, the newest first. `aside` marks those whose results a rejudging keeps on hold."""
    return Job.objects.select_related("result").annotate(aside=on_hold()).order_by("-attempt")


def shows_verdict(sent: ContestSubmission) -> bool:
    """Return True if it counts, or is practice whose verdict gives no advantage."""
    if sent.kind == SubmissionKind.PRACTICE:
        return not sent.contested
    return sent.submission.excluded_at is None


def one_of(submissions: ContestSubmissionQuerySet, submission: UUID) -> ContestSubmission:
    """This one among those that may be seen. Raises NotFound: foreign, unknown and deleted are one answer."""
    found = submissions.filter(id=submission).first()
    if found is None:
        raise NotFound
    return found


def page_before(
    submissions: ContestSubmissionQuerySet, before: UUID | None, *, among: ContestSubmissionQuerySet
) -> list[ContestSubmission]:
    """Return the next PAGE, older than the one named. Raises NotFound when that one is not `among` those that the reader may know.

    Where a submission can leave the list before the reader asks for the next page, `among` still has it.
    """
    if before is not None:
        last = one_of(among.only("created_at", "contest"), before)
        submissions = submissions.filter(Q(created_at__lt=last.created_at) | Q(created_at=last.created_at, id__lt=last.id))
    return list(submissions.newest(PAGE))


def is_aside(job: Job) -> bool:
    """Return True if a rejudging keeps this attempt's result on hold, as `submissions_in` read it."""
    return bool(getattr(job, "aside", False))


def counting_job(sent: ContestSubmission) -> Job | None:
    """Return the runners' attempt that counts, if it was read; None if the reader may not see it."""
    return next((job for job in sent.attempts if job.id == sent.job_id), None)


def queued_job(sent: ContestSubmission) -> Job | None:
    """Return the attempt whose place in line the reader may know."""
    return sent.place_in_line or next((job for job in sent.attempts if job.state == JobState.QUEUED), None)


def counting_result(sent: ContestSubmission) -> Result | None:
    """Return the report whose verdict counts, without a query; None if the jury set the verdict, or there is none."""
    return getattr(counting_job(sent), "result", None) if sent.result_id else None


def shown_metrics(sent: ContestSubmission) -> list[tuple[str, float]]:
    """Return the metrics of the verdict that counts, if that verdict is shown."""
    result = counting_result(sent)
    return result.metric_pairs if result and shows_verdict(sent) else []


def unjudgeable_because(job: Job | None) -> str | None:
    """Return the sentence with which a runner said that no runner can judge this attempt; None if none said so."""
    return job.unjudgeable_because if job else None


def is_open(sent: ContestSubmission) -> bool:
    """Return whether anything of it is still to be judged. A verdict that the jury set by hand ends the wait."""
    if sent.is_withheld:
        return not sent.contested and sent.state in OPEN
    if sent.by_hand:
        return False
    # The jobs are read after the submission. If a report came between the two, the submission still lacks its verdict.
    counting = counting_job(sent)
    if counting and sent.state in OPEN and counting.state not in OPEN:
        return True
    return any(job.state in OPEN and not is_aside(job) for job in sent.attempts)


@dataclass(frozen=True, slots=True)
class Seen:
    """An activity with its rounds, and the ids of the problems that may be shown. `team` is the reader's."""

    activity: Activity
    shown: frozenset[UUID]
    timetable: Timetable
    team: UUID | None


def activity_of(slug: str) -> Activity:
    """Return the activity of this name. The caller must check that the reader may see it. Raises NotFound."""
    return _one(Activity.objects.filter(slug=slug).select_related("options"))


def enrolled_in(user: User) -> set[UUID]:
    """The activities an account takes part in."""
    return set(Participant.objects.filter(user=user).values_list("activity", flat=True))


def visible_to(user: User, *, everything: bool, only: Limit | None = None) -> QuerySet[Activity]:
    """The activities that are public, and those an account takes part in or may join.

    `everything` is for operators, with their limit as `only`.
    """
    found = Activity.objects.all()
    if contest := contest_of_token(user):
        found = found.filter(id=contest)
    if everything and only is None:
        return found
    joined = Q(enrolment_open=True) | Q(public=True) | Q(id__in=Participant.objects.filter(user=user).values("activity"))
    return found.filter(joined | only.on_contest() if everything and only else joined)


def look_into(user: User, slug: str, *, everything: bool, only: Limit | None = None) -> Seen:
    """Return what an account may see inside an activity: problems of begun rounds, if it takes part. As for `visible_to`.

    Raises NotFound for one that is not visible, as for an unknown one.
    """
    seen = visible_to(user, everything=everything, only=only).filter(slug=slug)
    found = _one(seen.prefetch_related("rounds__assignments__problem"))
    is_jury = everything and reaches(only, found)
    team = Participant.objects.filter(user=user, activity=found).values_list("id", flat=True).first()
    now, times = database_now(), found.timetable(team)
    role = Role.JURY if is_jury else Role.TEAM if team else Role.PUBLIC
    secret = secret_lanes_of(found, team, at=now)
    access = access_to(found, role, at=now, team=team, timetable=times, secret_lanes=secret)
    problems = chain.from_iterable(round_.assignments.all() for round_ in found.rounds.all())
    shown = frozenset(problem.id for problem in problems if access.shows_problem(problem, at=now))
    return Seen(found, shown, times, team)


def may_go_on() -> Q:
    """Return the condition for a contest in which some team may work after its end."""
    return Q(personal_times__extra_minutes__gt=0) | Q(rounds__late_period__isnull=False)


def not_over(contests: QuerySet[Activity]) -> list[UUID]:
    """Return those of these contests in which any team can still work."""
    now = database_now()
    candidates = contests.filter(~ended_now() | may_go_on()).distinct()
    return [contest.id for contest in candidates if not is_over(contest, at=now)]


def _one(seen: QuerySet[Activity]) -> Activity:
    """The one there is among those that may be seen. Raises NotFound: another's, hidden and unknown are one answer."""
    found = seen.first()
    if found is None:
        raise NotFound
    return found
