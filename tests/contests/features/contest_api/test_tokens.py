"""An API token reads the Contest API as its account, and writes nothing."""

import pytest

from contests.features.contest_api.readers import reader_of, still_allowed
from contests.models import Activity
from judging.models.tokens import revoke_tokens
from tests.factories import ActivityFactory, OperatorFactory, StaffFactory, UserFactory
from tests.support.apis.tokens import program_of

CUP = "/api/ccs/contests/cup"


@pytest.fixture
def frozen(cup):
    """A private contest in which the Otters have solved a problem during the freeze."""
    cup.at("frozen")
    cup.judged(cup.otters, "Accepted")
    Activity.objects.update(public=False)
    return cup


def test_the_jury_reads_the_freeze_and_a_team_does_not(frozen):
    jury, team = program_of(UserFactory(superuser=True), is_read_only=True), program_of(frozen.ravens.user)

    assert [len(script.get(f"{CUP}/judgements").json()) for script in (jury, team)] == [1, 0]
    assert [script.get(f"{CUP}/account").json()["type"] for script in (jury, team)] == ["analyst", "team"]
    for script in (jury, team):
        assert [contest["id"] for contest in script.get("/api/ccs/contests").json()] == ["cup"]
        assert script.get(f"{CUP}/access").json()["capabilities"] == []
        assert script.post(f"{CUP}/clarifications", {"text": "Why?"}, content_type="application/json").status_code == 403


def test_a_token_keeps_to_its_accounts_rights_and_its_own_limit(frozen):
    organizer = StaffFactory(role="administrator")
    OperatorFactory(user=organizer)
    elsewhere = {"contest": ActivityFactory().id}
    strangers = [program_of(UserFactory()), program_of(organizer)]
    strangers += [program_of(user, **elsewhere) for user in (UserFactory(superuser=True), frozen.ravens.user)]

    partly = program_of(StaffFactory(permissions=["judging.view_submission"])).get(CUP)

    assert {script.get(CUP).status_code for script in strangers} == {404}
    assert partly.status_code == 403
    assert "judging.view_submissionfile" in partly.json()["message"]


def test_an_open_feed_ends_with_its_token(frozen):
    tokens = [program_of(user).token for user in (UserFactory(superuser=True), frozen.ravens.user)]
    readers = {reader_of(token, "cup") for token in tokens}

    assert still_allowed(readers) == readers
    revoke_tokens()
    assert still_allowed(readers) == set()
