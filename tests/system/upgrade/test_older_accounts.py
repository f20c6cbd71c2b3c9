"""Accounts that a release stored get an owner only if an organization made them, and keep their logins."""

from datetime import timedelta

import pytest
from django.contrib.admin.models import ADDITION, LogEntry
from django.contrib.auth.models import User
from django.contrib.contenttypes.models import ContentType
from django.core.management import call_command
from django.db import connection
from django.test import Client
from django.utils import timezone

from contests.accounts import logins
from contests.models import AccountOwner, Participant, Registration
from tests.factories import ActivityFactory, OrganizationFactory, ParticipantFactory, UserFactory
from tests.support.servers.releases import FIRST, SECOND, THIRD, restored, using

pytestmark = pytest.mark.django_db(transaction=True)

BEFORE_OWNERS = "0012_categories_and_verdicts"


def owners():
    return dict(AccountOwner.objects.values_list("user__username", "organization__slug"))


@pytest.mark.exhaustive
@pytest.mark.parametrize("release", [FIRST, SECOND, THIRD], indirect=True)
def test_the_teams_of_a_release_belong_to_their_first_contest_s_organizer(release):
    with restored(release.name) as name, using(name):
        with connection.cursor() as cursor:
            cursor.execute("INSERT INTO contests_organization (id, slug, name) VALUES (gen_random_uuid(), 'host', 'Host')")
            cursor.execute("UPDATE contests_activity SET organization_id = (SELECT id FROM contests_organization WHERE slug = 'host')")
            cursor.execute("SELECT username, password FROM auth_user")
            stored = dict(cursor.fetchall())

        call_command("migrate", verbosity=0)

        teams = Participant.objects.filter(user__is_staff=False, user__registration=None)
        assert owners().items() >= {(team.user.username, "host") for team in teams} != set()
        assert not AccountOwner.objects.filter(user__is_staff=True).exists()
        assert "wren" not in owners()  # by OpenID
        assert {login: logins.account_named(login).password for login in stored} == stored


def store_accounts_of_every_origin():
    x, y, deleted = (ActivityFactory(organization=OrganizationFactory(slug=slug)) for slug in ("x", "y", "z"))
    first_contests = {"of-x": x, "of-y": y, "removed-by-y": y, "of-a-deleted-contest": deleted, "of-nobody": ActivityFactory()}
    for login, contest in first_contests.items():
        ParticipantFactory(activity=contest, user__username=login)
    removed = Participant.objects.filter(user__username__in=["removed-by-y", "of-a-deleted-contest"]).values_list("id", flat=True)
    # Django would look for related rows in tables that do not exist yet.
    with connection.cursor() as cursor:
        cursor.execute("DELETE FROM contests_participant WHERE id = ANY (%s)", [list(removed)])
        cursor.execute("DELETE FROM contests_activity WHERE id = %s", [deleted.id])

    earlier = timezone.now() - timedelta(minutes=1)
    Registration.objects.create(user=UserFactory(username="registered", date_joined=earlier))
    Registration.objects.create(user=UserFactory(username="openid"), issuer="https://login.example", subject="1")
    chief, added = UserFactory(username="chief", superuser=True), UserFactory(username="added")
    LogEntry.objects.create(user=chief, content_type=ContentType.objects.get_for_model(User), object_id=added.pk, action_flag=ADDITION)
    ParticipantFactory(activity=x, user=UserFactory(username="by-a-script", date_joined=earlier - timedelta(minutes=1)))
    for account in User.objects.filter(date_joined__gte=earlier).exclude(participations__activity=x):
        ParticipantFactory(activity=x, user=account)

    by_code = ParticipantFactory(activity=y, user__username="by-code")
    by_code.refresh_from_db()
    User.objects.filter(id=by_code.user_id).update(date_joined=by_code.joined_at - timedelta(seconds=0.2))
    Registration.objects.create(user=by_code.user)


@pytest.mark.exhaustive
def test_having_added_an_account_later_does_not_make_an_organizer_its_owner():
    with restored(THIRD) as name, using(name):
        call_command("migrate", verbosity=0)
        of_the_release = set(User.objects.values_list("username", flat=True))
        call_command("migrate", "contests", BEFORE_OWNERS, verbosity=0)
        with connection.cursor() as cursor:
            # The factories write today's columns.
            cursor.execute("ALTER TABLE contests_participant ADD COLUMN salts jsonb")
            store_accounts_of_every_origin()
            cursor.execute("ALTER TABLE contests_participant DROP COLUMN salts")
        for login in ("anna", "Anna"):
            UserFactory(username=login, password=f"password of {login}")

        call_command("migrate", verbosity=0)

        inferred = {login: owner for login, owner in owners().items() if login not in of_the_release}
        assert inferred == {"of-x": "x", "of-y": "y", "removed-by-y": "y", "of-a-deleted-contest": "z", "by-code": "y"}
        assert all(Client().login(username=login, password=f"password of {login}") for login in ("anna", "Anna"))
