"""The accounts that a shadow makes, and those that it must leave alone."""

import io
import json

from django.core.management import call_command

from config.shared.limit import Limit
from contests.accounts import ownership
from contests.models import Activity
from judging.models import Submission
from tests.factories import OrganizationFactory, ParticipantFactory, UserFactory
from tests.support.problems.dropping import archive

EVENTS = [
    ("contest", {"id": "final", "start_time": "2020-03-01T10:00:00.000+01", "duration": "5:00:00"}),
    ("languages", {"id": "python3", "name": "Python 3"}),
    ("problems", {"id": "zebra", "label": "A"}),
    ("teams", {"id": "1", "name": "Owls"}),
    ("teams", {"id": "2", "name": "Voles"}),
    ("submissions", {"id": "a", "team_id": "2", "problem_id": "zebra", "language_id": "python3", "contest_time": "0:10:00"}),
]


def test_a_shadow_s_organizer_gets_the_new_accounts_and_no_hold_on_others(second, tmp_path):
    host, other = OrganizationFactory(), OrganizationFactory()
    Activity.objects.filter(id=second.id).update(organization=host)
    UserFactory(username="SECOND-1")
    voles = ParticipantFactory(activity=second, name="Voles")
    ownership.set_owner([voles.user], other.id)
    feed = "".join(json.dumps({"type": kind, "data": data}) + "\n" for kind, data in EVENTS)
    (tmp_path / "final.zip").write_bytes(archive({"event-feed.ndjson": feed, "submissions/a/files.zip": archive({"main.py": "print(1)"})}))

    call_command("shadow", "second", str(tmp_path / "final.zip"), stdout=io.StringIO())

    owls = second.participants.get(name="Owls").user
    assert owls.username == "second-1-2"
    assert Submission.objects.filter(author=voles.id).exists()
    assert list(ownership.protected([owls, voles.user], only=Limit(organization=host.id))) == [voles.user]
    assert list(ownership.protected([owls, voles.user], only=Limit(organization=other.id))) == [owls]
