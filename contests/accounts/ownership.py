"""The one rule for whose password an operator may replace.

Any operator can add any login to a contest, so taking part proves nothing. An account belongs to the organization whose list of
teams, joining code or shadow made it, or to which an administrator has handed it.

A colleague cannot add a stranger's login. For her, an account is her own if it takes part in her classes and nowhere else.
In an organization's class, that organization must own it too: its operators can add any login, and invite themselves.
"""

from collections.abc import Collection
from uuid import UUID

from django.contrib.auth.hashers import UNUSABLE_PASSWORD_PREFIX
from django.contrib.auth.models import User
from django.db.models import CharField, Exists, OuterRef, Q, QuerySet, Value
from django.db.models.functions import Cast, Concat

from config.shared.limit import Limit
from contests.models import AccountOwner, Activity, Clarification, Participant, Printout, Registration
from contests.models.practice import is_practice_for
from contests.models.teams import CodeState
from judging.models import LedgerRecord, Submission

OF_AN_OPERATOR = "It is an operator's account: an administrator can change its password."
BY_OPENID = "It logs in through OpenID."
BY_CODE = "It only holds an entry until its personal code is entered."
NOT_OURS = "Your organizer did not make this account: an administrator can change its password."
NOT_ONLY_HERE = "It also belongs somewhere outside your classes: an administrator can change its password."
USED_ELSEWHERE = "It is in use in a contest of another organizer: an administrator can change its password."


def set_owner(accounts: Collection[User], organization: UUID | None) -> None:
    """Let these accounts belong to this organization, or to none, in the caller's transaction."""
    if organization is None:
        AccountOwner.objects.filter(user__in=accounts).delete()
        return
    rows = [AccountOwner(user=account, organization_id=organization) for account in accounts]
    AccountOwner.objects.bulk_create(rows, update_conflicts=True, unique_fields=["user"], update_fields=["organization"])


def protected(accounts: Collection[User], *, only: Limit | None) -> dict[User, str]:
    """Return those of these accounts whose password an operator may not replace, each with the reason.

    `only` is what the operator is limited to.
    """
    vouched = set(Registration.objects.filter(user__in=accounts).exclude(subject="").values_list("user", flat=True))
    awaited = Participant.objects.filter(user__in=accounts, profile__code_state=CodeState.AWAITED)
    placeholders = set(awaited.values_list("user", flat=True))
    ours = owned(accounts, only) if only else set()
    used_elsewhere = _used_elsewhere(accounts, only.organization) if only and not only.contests else set()
    reasons = {}
    for account in accounts:
        # This comes first, so that a limited operator does not learn what a stranger's account is.
        if only is not None and account.pk not in ours:
            reasons[account] = NOT_ONLY_HERE if only.contests else NOT_OURS
        elif account.is_staff or account.is_superuser:
            reasons[account] = OF_AN_OPERATOR
        elif account.pk in vouched:
            reasons[account] = BY_OPENID
        elif account.pk in placeholders:
            reasons[account] = BY_CODE
        elif account.pk in used_elsewhere:
            reasons[account] = USED_ELSEWHERE
    return reasons


def owned(accounts: Collection[User], limit: Limit) -> set[int]:
    """Return the ids of those accounts that belong to an operator with this limit."""
    owners = AccountOwner.objects.filter(user__in=accounts)
    if not limit.contests:
        return set(owners.filter(organization=limit.organization).values_list("user", flat=True))
    organizations = Activity.objects.filter(limit.on_contest(), organization__isnull=False).values("organization")
    of_others = owners.exclude(organization__in=organizations).values_list("user", flat=True)
    # Practice on her own classes counts neither way: her pupils go there, and so can any stranger.
    practice = Activity.objects.filter(is_practice_for(limit.contests))
    places = Participant.objects.filter(user__in=accounts).exclude(activity__in=practice).values_list("user", flat=True)
    inside = limit.on_contest("activity")
    only_inside = set(places.filter(inside)) - set(places.exclude(inside))
    of_nobody = places.filter(activity__organization__isnull=False).exclude(user__in=owners.values("user"))
    return only_inside - set(of_others) - set(of_nobody)


def _used_elsewhere(accounts: Collection[User], organization: UUID) -> set[int]:
    """Return the accounts that have themselves done something in another organization's contest.

    A place there is not enough, or that organization could block new passwords by adding the login. For the same reason a shadow
    does not count: it submits in its teams' names.
    """
    teams = Participant.objects.filter(user__in=accounts, activity__shadow=None).exclude(activity__organization=organization)
    has_sent = Exists(Submission.objects.filter(author=OuterRef("id")))
    has_asked = Exists(Clarification.objects.filter(team=OuterRef("id")).exclude(question=""))
    has_printed = Exists(Printout.objects.filter(team=OuterRef("id")))
    # The contest's thread of the ledger names the account if it has joined by itself, or started a window.
    actor = Concat(Value("user:"), Cast(OuterRef("user"), CharField()))
    by_account = Q(actor=actor) | Q(actor__startswith=Concat(actor, Value(":token:")))
    has_joined = Exists(LedgerRecord.objects.filter(by_account, thread=OuterRef("activity")))
    return set(teams.filter(has_sent | has_asked | has_printed | has_joined).values_list("user", flat=True))


def openid_accounts_with_password() -> QuerySet[User]:
    """Return the OpenID accounts that a password opens too. Up to 0.3.0 any operator of teams could give them one."""
    by_openid = User.objects.filter(registration__subject__gt="")
    return by_openid.exclude(password__startswith=UNUSABLE_PASSWORD_PREFIX).order_by("username")
