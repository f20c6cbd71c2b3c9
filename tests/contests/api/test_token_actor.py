"""The ledger's triggers learn who acts in a call with a token."""

from config.shared.signing import signer
from contests.visibility import lookups
from tests import factories
from tests.support.apis.tokens import program_of


def test_a_call_that_needs_no_permission_is_signed_with_its_token(contest, monkeypatch):
    account, signers, visible_to = factories.UserFactory(), [], lookups.visible_to
    monkeypatch.setattr(lookups, "visible_to", lambda *args, **more: signers.append(signer()) or visible_to(*args, **more))

    program = program_of(account)
    assert program.get("/api/v1/activities").status_code == 200

    assert signers == [f"user:{account.pk}:token:{program.token.id}"]
