"""Use the feature that the contributing guide builds."""

from datetime import timedelta

import django

django.setup()

from contests.features.notepad.models import Note
from django.core.management import call_command
from django.utils import timezone

from contests.serving.newcomers import newcomers
from contests.site.live.change_markers import read_markers
from contests.submissions.erase import erase_participant, reset_rehearsal
from tests import factories
from tests.system.features.visits.cup import team_in_a_contest

team = team_in_a_contest()
browser = factories.logged_in(team.user)


def write(text):
    assert browser.post("/contests/cup/notepad", {"text": text}).status_code == 302


def is_newcomer():
    return newcomers("cup", [(browser.session.session_key, "")]) == ["Ravens"]


assert 'href="/contests/cup/notepad"' in browser.get("/contests/cup").content.decode()
assert browser.get("/contests/cup/notepad").status_code == 200
assert is_newcomer()
before = read_markers("cup", [team.user_id])

write("Try <b>")
assert "Try &lt;b&gt;" in browser.get("/contests/cup").content.decode()
assert not is_newcomer()
assert read_markers("cup", [team.user_id]).teams != before.teams

Note.objects.update(written_at=timezone.now() - timedelta(days=31))
write("New")
call_command("prune")
assert [note.text for note in Note.objects.all()] == ["New"]

reset_rehearsal(team.activity_id, by="user:1", reason="A test")
assert not Note.objects.exists()

write("Mine")
erase_participant(team.id, by="user:1", reason="A test")
assert not Note.objects.exists()
