"""Each condition that keeps somebody out of an account or a class decides by itself."""

import base64
from datetime import timedelta

import pytest
from django.contrib.auth.models import User
from django.core.cache import cache
from django.http import HttpResponse
from django.test import RequestFactory

from config.shared.accounts import demo_passwords, guessing, own_https
from config.shared.accounts.passwords import hash_generated
from config.shared.limit import Limit
from contests.accounts import joining, openid, ownership, personal_codes, registration, reset_mail
from contests.accounts.rate_limits import RateLimit
from contests.errors import EnrolmentClosed
from contests.features.colleagues import invitations
from contests.features.contest_api.authentication import login_of
from contests.models import (
    Activity,
    Clarification,
    Colleague,
    ContestOptions,
    Registration,
    RegistrationMode,
)
from judging.api import tokens
from judging.errors import Unauthenticated
from tests.factories import (
    ActivityFactory,
    OperatorFactory,
    OrganizationFactory,
    ParticipantFactory,
    StaffFactory,
    UserFactory,
)

PASSWORD = "abcde-fghjk-mnpqr"
HASH = hash_generated(PASSWORD)


@pytest.fixture(autouse=True)
def nothing_remembered():
    cache.clear()
    yield
    cache.clear()


def change(account, **columns):
    User.objects.filter(id=account.id).update(**columns)
    account.refresh_from_db()
    return account


def ask_api(login, password=PASSWORD, scheme="Basic"):
    encoded = base64.b64encode(f"{login}:{password}".encode()).decode()
    return login_of(RequestFactory().get("/", headers={"Authorization": f"{scheme} {encoded}"}))


@pytest.mark.parametrize(
    "columns",
    [{"is_active": False}, {"password": "another"}, {"username": "renamed"}, {"is_staff": True}],
    ids=["switched off", "a new password", "renamed", "an operator now"],
)
def test_the_contest_api_forgets_a_login_at_once(db, columns):
    ada = change(UserFactory(username="ada"), password=HASH)
    assert [ask_api("ada"), ask_api("ada")] == [ada, ada]

    change(ada, **columns)

    with pytest.raises(Unauthenticated):
        ask_api("ada")


@pytest.mark.parametrize(
    "asked",
    [("ada", "wrong"), ("ada", ""), ("bob",), ("ada", PASSWORD, "Digest")],
)
def test_a_remembered_login_opens_nothing_for_other_credentials(db, asked):
    ada = change(UserFactory(username="ada"), password=HASH)
    change(UserFactory(username="bob"), password=hash_generated("another"))
    assert ask_api("ada") == ada
    with pytest.raises(Unauthenticated):
        ask_api(*asked)


@pytest.mark.parametrize(
    ("columns", "can_reset"),
    [
        ({}, True),
        ({"is_active": False}, False),
        ({"password": "!"}, False),
        ({"is_staff": True}, False),
        ({"is_superuser": True}, False),
    ],
)
def test_whose_password_a_mail_can_reset(columns, can_reset):
    assert reset_mail.can_reset(User(**{"password": HASH} | columns)) is can_reset


def test_wrong_passwords_count_against_a_browser_only_for_its_own_account(db):
    ada, bob = UserFactory.create_batch(2)
    answer, request = HttpResponse(), RequestFactory().get("/")
    guessing.remember_browser(answer, ada)
    request.COOKIES[guessing.KNOWN_BROWSER] = answer.cookies[guessing.KNOWN_BROWSER].value

    def guesser(account):
        return guessing.Guesser.of(request, account.username, account)

    assert guesser(bob).who == "127.0.0.1"
    for number in range(guessing.MOST_WRONG):
        assert guesser(ada).who.startswith(f"{ada.pk}/")
        guesser(ada).note_wrong(str(number))
    assert guesser(ada).who == "127.0.0.1"


def test_the_hundredth_wrong_password_is_the_last():
    guesser = guessing.Guesser("127.0.0.1", "ada/")
    for number in range(99):
        guesser.note_wrong(str(number))
    assert guesser.refusal() == ""
    guesser.note_wrong("one more")
    assert guesser.refusal() == guessing.GUESSED


def test_a_rate_limit_allows_exactly_its_number_to_each():
    limit = RateLimit("tries", 2, 3600)
    assert [limit.allows(who) for who in "aaab"] == [True, True, False, True]


@pytest.mark.parametrize("mode", [RegistrationMode.APPROVAL, RegistrationMode.CODE])
def test_a_provider_does_not_get_around_approval_or_a_code(transactional_db, mode):
    registration.set_mode(mode)
    assert not openid.account_of({"iss": "school", "sub": "1", "name": "Ada"}).is_active


def test_approving_again_does_not_switch_an_account_on(transactional_db):
    waiting, blocked = UserFactory.create_batch(2, is_active=False)
    Registration.objects.create(user=waiting, awaits_approval=True)
    Registration.objects.create(user=blocked, awaits_approval=False)

    registration.decide([waiting, blocked], approved=True)

    assert list(User.objects.filter(is_active=True)) == [waiting]


def test_a_code_works_until_the_end_and_its_contest_is_not_open_to_all(still_clock):
    contest = ActivityFactory(
        enrolment_open=True,
        closes_at=still_clock.now() + timedelta(seconds=1),
    )
    ContestOptions.objects.create(activity=contest, joining_code=joining.normalized("ABCD2345"))
    ContestOptions.objects.create(activity=ActivityFactory())

    assert [joining.contest_with_code(code) for code in ("abcd-2345", "")] == [contest, None]
    assert not joining.open_to_all().exists()
    still_clock.forward(seconds=1)
    assert joining.contest_with_code("ABCD2345") is None


def test_a_personal_code_serves_one_account_that_is_no_operator(transactional_db):
    place = ParticipantFactory()
    code = personal_codes.renew(place)
    classmate = ParticipantFactory(activity=place.activity).user

    for account in (StaffFactory(), UserFactory(is_superuser=True), classmate):
        with pytest.raises(EnrolmentClosed):
            personal_codes.redeem(code, account)
    assert personal_codes.redeem(code, UserFactory()) == place.activity
    with pytest.raises(EnrolmentClosed, match="has been used"):
        personal_codes.redeem(code, UserFactory())


def asks_elsewhere(account, question):
    team = ParticipantFactory(user=account, activity__organization=OrganizationFactory())
    Clarification.objects.create(activity=team.activity, team=team, question=question)


@pytest.mark.parametrize(
    ("event", "reason"),
    [
        (lambda it: change(it, is_staff=True), ownership.OF_AN_OPERATOR),
        (lambda it: change(it, is_superuser=True), ownership.OF_AN_OPERATOR),
        (lambda it: Registration.objects.create(user=it, subject="1"), ownership.BY_OPENID),
        (lambda it: Registration.objects.create(user=it), None),
        (lambda it: ownership.set_owner([it], None), ownership.NOT_OURS),
        (lambda it: ownership.set_owner([it], OrganizationFactory().id), ownership.NOT_OURS),
        (lambda it: asks_elsewhere(it, "Why?"), ownership.USED_ELSEWHERE),
        (lambda it: asks_elsewhere(it, ""), None),
    ],
)
def test_whose_password_an_organizer_may_not_replace(db, event, reason):
    account, school = UserFactory(), OrganizationFactory()
    ownership.set_owner([account], school.id)
    event(account)
    assert ownership.protected([account], only=Limit(school.id)).get(account) == reason


@pytest.mark.parametrize(
    "event",
    [
        lambda sender: sender.groups.clear(),
        lambda sender: change(sender, is_staff=False),
        lambda sender: change(sender, is_active=False),
        lambda sender: OperatorFactory(user=sender),
    ],
    ids=["no role", "no operator", "switched off", "limited to another organizer"],
)
def test_an_invitation_ends_with_its_senders_right_to_invite(db, event):
    sender, lesson = StaffFactory(role="administrator"), ActivityFactory()
    token = invitations.invite(lesson, name="Second teacher", by=sender)
    assert invitations.find(token).activity == lesson

    event(sender)

    with pytest.raises(invitations.InvitationGone):
        invitations.find(token)


def test_an_invitation_ends_at_the_instant_when_seven_days_are_over(still_clock):
    token = invitations.invite(ActivityFactory(), name="Second", by=UserFactory(superuser=True))
    still_clock.forward(days=7, microseconds=-1)
    assert invitations.find(token)
    still_clock.forward(microseconds=1)
    with pytest.raises(invitations.InvitationGone):
        invitations.find(token)


@pytest.mark.parametrize(
    ("event", "words"),
    [
        (lambda it: change(it, password=HASH), "printed its password"),
        (lambda it: Registration.objects.create(user=it, subject="1"), "OpenID"),
        (lambda it: Colleague.objects.create(activity=Activity.objects.get(), user=it), "already"),
    ],
)
def test_which_account_cannot_become_a_colleague(db, event, words):
    account, lesson = UserFactory(), ActivityFactory()
    assert invitations.why_unfit(account, lesson) == ""
    event(account)
    assert words in invitations.why_unfit(account, lesson)


def test_each_reason_ends_a_token_by_itself(transactional_db):
    account = UserFactory()
    token, _ = tokens.add_token(account, name="script", days=2)
    end = token.created_at + timedelta(days=2)
    just_before = end - timedelta(microseconds=1)

    assert [tokens.why_ended(token, now) for now in (just_before, end)] == ["", "expired"]
    change(account, password=HASH)
    assert tokens.why_ended(token, just_before) == "ended by a new password"
    change(account, is_active=False)
    assert tokens.why_ended(token, just_before) == "revoked"
    with pytest.raises(tokens.TokenRefused, match="switched off"):
        tokens.add_token(account, name="another")


@pytest.mark.parametrize(
    ("told", "is_local"),
    [
        ({}, True),
        ({"REMOTE_ADDR": "192.0.2.7"}, False),
        ({"REMOTE_ADDR": ""}, False),
        ({"SERVER_PROTOCOL": "HTTP/1.0"}, False),
        ({"HTTP_VIA": "1.1 proxy"}, False),
        ({"HTTP_X_REAL_IP": "192.0.2.7"}, False),
        ({"HTTP_X_FORWARDED_FOR": "192.0.2.7"}, False),
        ({"HTTP_HOST": "localhost.example.org"}, False),
    ],
)
def test_each_sign_of_another_machine_counts_against_the_demos_passwords(told, is_local):
    assert demo_passwords.is_local(RequestFactory().get("/", **told)) is is_local


@pytest.mark.parametrize(
    ("client_address", "is_secure", "is_in_clear"),
    [
        ("192.0.2.7", False, True),
        ("192.0.2.7", True, False),
        ("", False, True),
        ("127.0.0.1", False, False),
        ("192.0.2.1", False, False),
    ],
)
def test_which_request_travels_in_clear(settings, client_address, is_secure, is_in_clear):
    settings.HTTPS_PORT = 8443
    addresses = {"REMOTE_ADDR": client_address, "SERVER_NAME": "192.0.2.1"}
    request = RequestFactory().get("/", secure=is_secure, **addresses)
    assert own_https.is_in_clear(request) is is_in_clear
