"""Let an account join a contest: one that anyone may join, or one whose joining code it has."""

from django.contrib.auth.models import User
from django.db.models import Max, QuerySet
from django.utils.translation import gettext as _

from config.shared.signing import sign
from contests.access import ended_now
from contests.accounts.codes import normalized
from contests.errors import EnrolmentClosed
from contests.models import Activity, Participant


def open_to_all() -> QuerySet[Activity]:
    """Return the contests that every account can join now without a code."""
    return Activity.objects.filter(enrolment_open=True).exclude(ended_now()).exclude(options__joining_code__gt="")


def open_by_code() -> QuerySet[Activity]:
    """Return the contests that can be joined now with their code."""
    return Activity.objects.filter(options__joining_code__gt="").exclude(ended_now())


def contest_with_code(typed: str) -> Activity | None:
    """Return the contest that this code opens now."""
    return open_by_code().filter(options__joining_code=normalized(typed)).first()


def join(contest: Activity, account: User, *, name: str) -> None:
    """Make the account a team with the next number, in the caller's transaction. Raises EnrolmentClosed if the name is taken."""
    Activity.objects.select_for_update(no_key=True).get(id=contest.id)
    teams = Participant.objects.filter(activity=contest)
    if teams.filter(user=account).exists():
        return
    if teams.filter(name__iexact=name).exists():
        raise EnrolmentClosed(_("Somebody takes part under this name already. If that is you, log in. Otherwise add to your name."))
    number = teams.aggregate(last=Max("number", default=0))["last"] + 1
    Participant.objects.create(activity=contest, user=account, name=name, number=number)
    sign(f"user:{account.pk}")
