"""Give a listed person her place, in whichever account she has logged in with.

A provider lets people change their names and addresses, so only a code from the organizer's slip proves who she is.
Until she enters it, a placeholder account holds her place. Nobody can log in to that account.
"""

import hashlib
import secrets
from uuid import UUID

from django.contrib.auth.hashers import make_password
from django.contrib.auth.models import User
from django.db.models import Q
from django.utils.translation import gettext as _

from config.shared.accounts.passwords import generate
from config.shared.limit import Limit
from config.shared.signing import sign
from contests.accounts import ownership
from contests.accounts.codes import normalized
from contests.errors import EnrolmentClosed, RosterMoved
from contests.models import Activity, Participant, TeamProfile
from contests.models.teams import CodeState, profile_of
from judging.errors import NotFound
from judging.transactions import joint_transaction, one_transaction

PLACEHOLDER_PREFIX = "listed-"


def new_code() -> str:
    """Return a code that is as hard to guess as a generated password, so that a fast hash protects it."""
    return generate().upper()


def digest_of_code(typed: str) -> str:
    """Return the hash that is stored for a code. Case, blanks and dashes make no difference."""
    return hashlib.sha256(normalized(typed).encode()).hexdigest()


def placeholder_login() -> str:
    """Return a login that no list names, and that no provider's account wants."""
    return f"{PLACEHOLDER_PREFIX}{secrets.token_hex(8)}"


def new_placeholders(contest: Activity, count: int) -> list[User]:
    accounts = [User(username=placeholder_login(), password=make_password(None)) for _ in range(count)]
    User.objects.bulk_create(accounts)
    ownership.set_owner(accounts, contest.organization_id)
    return accounts


def place_with_code(typed: str) -> Participant | None:
    """Return the place that this code is for, also if it has been used."""
    return Participant.objects.filter(profile__code_digest=digest_of_code(typed)).select_related("activity", "profile").first()


def is_any_awaited() -> bool:
    return TeamProfile.objects.filter(code_state=CodeState.AWAITED).exists()


def redeem(typed: str, account: User) -> Activity:
    """Move the code's place to this account, and return its contest. Raises EnrolmentClosed."""
    with joint_transaction():
        # The contest's lock keeps this account from joining twice, and the code from being used or renewed meanwhile.
        contests = Activity.objects.filter(participants__profile__code_digest=digest_of_code(typed))
        contests.select_for_update(no_key=True, of=["self"]).first()
        place = place_with_code(typed)
        if place is None:
            raise EnrolmentClosed(_("This code is wrong or no longer valid."))
        if place.user_id == account.pk:
            # The answer to the first request may have been lost.
            return place.activity
        if not place.profile.awaits_code:
            raise EnrolmentClosed(_("This code has been used. If that was not you, ask the organisers for a new one."))
        locked = User.objects.select_for_update(no_key=True).get(pk=account.pk)
        if locked.is_staff or locked.is_superuser:
            raise EnrolmentClosed(_("Operators cannot take part. Log out first."))
        if place.activity.participants.filter(user=account).exists():
            raise EnrolmentClosed(_("Your account has an entry there already, so it cannot use this code. Ask the organisers."))
        placeholder = place.user_id
        _move(place, to=account)
        TeamProfile.objects.filter(team=place).update(code_state=CodeState.USED)
        # An administrator can have given it a password, or another place.
        User.objects.filter(pk=placeholder, last_login=None, participations=None).delete()
        sign(f"user:{account.pk}")
    return place.activity


def renew(team: Participant) -> str:
    """Give a place a new code, and return it. The account that had the place loses it. Raises NotFound, RosterMoved."""
    code = new_code()
    with one_transaction():
        Activity.objects.select_for_update(no_key=True).get(id=team.activity_id)
        place = Participant.objects.filter(id=team.id).select_related("activity", "profile", "user").first()
        if place is None:
            raise NotFound
        if place.user_id != team.user_id:
            raise RosterMoved
        profile = profile_of(place)
        changed = {"code_state": CodeState.AWAITED, "code_digest": digest_of_code(code)}
        if not profile.code_state:
            # Its list and its exports have known it by this login.
            changed["listed_login"] = place.user.username
        if not profile.awaits_code:
            [placeholder] = new_placeholders(place.activity, 1)
            _move(place, to=placeholder)
        TeamProfile.objects.update_or_create(team=place, defaults=changed)
    return code


def places_under_same_name(team: Participant, *, only: Limit | None) -> list[Participant]:
    """Return the other places that a team's account has as the same listed person, within an operator's limit."""
    profile = profile_of(team)
    same_person = Q(name=team.name)
    if profile.listed_login:
        same_person |= Q(profile__listed_login=profile.listed_login)
    if profile.school_id:
        same_person |= Q(profile__school_id=profile.school_id)
    places = Participant.objects.filter(same_person, user=team.user_id, activity__practice_for=None).exclude(id=team.id)
    if only:
        places = places.filter(only.on_contest("activity"))
    return list(places.select_related("activity").order_by("activity__title"))


def renew_awaited(contest: Activity, teams: list[UUID]) -> dict[UUID, str]:
    """Replace these teams' codes that have not been entered yet, and return the new ones by team. No account loses a place."""
    with one_transaction():
        Activity.objects.select_for_update(no_key=True).get(id=contest.id)
        profiles = list(TeamProfile.objects.filter(team__in=teams, code_state=CodeState.AWAITED))
        codes = {profile.team_id: new_code() for profile in profiles}
        for profile in profiles:
            profile.code_digest = digest_of_code(codes[profile.team_id])
        TeamProfile.objects.bulk_update(profiles, ["code_digest"], batch_size=500)
    return codes


def _move(place: Participant, *, to: User) -> None:
    """Give the place to another account, together with its twin in the practice session, which has its name and number."""
    practice = Activity.objects.filter(practice_for=place.activity_id).exclude(participants__user=to)
    Participant.objects.filter(Q(id=place.id) | Q(activity__in=practice, user=place.user_id)).update(user=to)
