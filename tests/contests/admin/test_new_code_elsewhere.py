"""New code leads to the other places that a wrong account has taken under a pupil's name."""

from contests.models import TeamProfile
from tests.factories import ParticipantFactory
from tests.support.pages.reading import words


def test_the_dialog_and_the_slip_name_the_pupil_s_other_places_within_the_limit(houses):
    ours, theirs = houses
    wrong = ours.participant
    copied = ParticipantFactory(user=wrong.user, name="Renamed", activity__title="Second round", activity__organization=ours.organization)
    foreign = ParticipantFactory(user=wrong.user, name=wrong.name, activity=theirs.activity)
    own = ParticipantFactory(user=wrong.user, name="Himself", activity__title="His club", activity__organization=ours.organization)
    for place, login in ((wrong, "ada"), (copied, "ada"), (foreign, "ada"), (own, "bob")):
        TeamProfile.objects.create(team=place, code_state="used", listed_login=login)
    operator, address = ours.account("contest operator"), f"/admin/contests/participant/{wrong.id}/new-code/"

    dialog = operator.get(address)
    slip = operator.post(address, {"reason": "Wrong account", "anyway": "on"})

    assert f"/admin/contests/participant/{copied.id}/change/" in dialog.content.decode()
    assert "entry in Second round." in words(slip)
    assert "theirs" not in words(dialog)
    assert str(own.id) not in dialog.content.decode()
