"""The server's copies of drafts in a confined contest. tests/system/browser/test_exam_room.py has the editor's side."""

import json
import signal
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from datetime import timedelta

import httpx
import pytest
from django.conf import settings
from django.test import Client
from django.urls import reverse

from config.shared.database import database_now
from contests.admin.teams.computers import allowable
from contests.models import Activity, Assignment, ContestOptions, PersonalTime, ProgramDraft
from contests.site import drafts
from contests.site.confinement import allow_computer
from contests.submissions.erase import erase_participant, reset_rehearsal
from contests.submissions.old_drafts import delete_old_drafts
from runners.keys import new_id
from tests.support.pages.reading import attributes
from tests.support.pages.rooms import HOME, NEXT_SEAT, PAGE, at, browser, exam, seated
from tests.support.pages.site import HOUR
from tests.support.servers.live_server import Server

__all__ = ["exam"]

PROGRAM = "print('žluť <b>')\n"


def address(**query):
    usual = {"page": Assignment.objects.get().lane_id, "language": "python3", "typed": 1}
    return reverse("save_draft", args=["cup"], query=usual | query)


def save(client, code=PROGRAM, **query):
    return client.post(address(**query), code, content_type="text/plain").status_code


def offered(client, page=PAGE):
    """Return the texts that this page offers, or None if the server keeps no drafts for it."""
    [saved] = attributes(client.get(page), "form[data-draft]", "data-saved")
    return [draft["code"] for draft in json.loads(saved)["drafts"]] if saved else None


def test_a_draft_follows_its_team_to_the_allowed_computer_and_no_other_team_gets_it(exam):
    old, new, neighbour = seated(exam.ravens), browser(exam.ravens, NEXT_SEAT), seated(exam.otters)
    assert save(old) == 204
    assert "žluť" not in new.get(PAGE).text

    allow_computer(exam.ravens, allowable(exam.ravens)[0])

    assert save(old, "too late") == 403
    assert (offered(new), offered(new, "/contests/cup"), offered(neighbour)) == ([PROGRAM], [], [])


def test_a_draft_is_saved_only_from_the_room_while_the_work_counts(exam):
    seat = seated(exam.ravens)
    assert [save(browser(exam.ravens, NEXT_SEAT)), save(Client()), save(at(HOME, seat))] == [403, 404, 403]
    at(NEXT_SEAT, seat)
    for phase in ("before", "results shown"):
        exam.at(phase)
        assert save(seat) == 403
    assert offered(seat) is None

    exam.at("running")
    ContestOptions.objects.update(networks=[], one_computer=False)
    assert (save(seat), offered(seat), ProgramDraft.objects.count()) == (403, None, 0)

    ContestOptions.objects.update(networks=["10.1.2.0/24"])
    assert save(browser(exam.ravens, NEXT_SEAT)) == 204


def test_drafts_are_limited_in_size_number_and_rate(exam, settings, monkeypatch):
    monkeypatch.setattr(drafts, "SHORTEST_PAUSE", HOUR)
    settings.LIMITS = replace(settings.LIMITS, submission_bytes=100)
    seat = seated(exam.ravens)

    assert [save(seat, "x" * 101), save(seat, typed="soon"), save(seat, page=str(new_id()))] == [413, 400, 429]
    assert [save(seat, b"\0\xff" + b"x" * 98), save(seat)] == [204, 429]
    assert [draft.code for draft in ProgramDraft.objects.all()] == ["\ufffd\ufffd" + "x" * 98]


def test_editing_a_sent_program_keeps_the_other_draft_and_an_emptied_editor_stays_empty(exam, monkeypatch):
    monkeypatch.setattr(drafts, "SHORTEST_PAUSE", timedelta())
    seat = seated(exam.ravens)
    save(seat, "unsent", typed=1)
    save(seat, "edited", typed=2, edit=1)
    assert offered(seat) == ["edited", "unsent"]

    save(seat, "", typed=3)

    assert offered(seat) == []


def test_drafts_go_with_an_erased_team_and_an_hour_after_the_last_team_has_finished(exam):
    for team in (exam.ravens, exam.otters):
        save(seated(team))
    erase_participant(exam.otters.id, by="user:1", reason="Asked for it")
    assert (delete_old_drafts(), ProgramDraft.objects.get().team) == (False, exam.ravens)

    now = database_now()
    Activity.objects.update(opens_at=now - 5 * HOUR, closes_at=now - 2 * HOUR, freeze_at=None, thaw_at=None)
    PersonalTime.objects.create(activity=exam.activity, team=exam.ravens, extra_minutes=70)
    assert not delete_old_drafts()
    PersonalTime.objects.update(extra_minutes=50)
    assert (delete_old_drafts(), ProgramDraft.objects.count()) == (True, 0)


def test_the_drafts_of_a_rehearsal_go_when_it_is_reset(exam):
    Activity.objects.update(demo=True)
    seat = seated(exam.ravens)
    assert save(seat) == 204

    reset_rehearsal(exam.activity.id, by="user:1", reason="The real one follows")

    assert offered(seat) == []


def test_a_draft_that_arrives_late_does_not_replace_a_newer_one_and_a_wrong_clock_blocks_none(exam, monkeypatch):
    monkeypatch.setattr(drafts, "SHORTEST_PAUSE", timedelta())
    seat, now = seated(exam.ravens), int(database_now().timestamp() * 1000)
    save(seat, "newer", typed=now - 1000)
    save(seat, "from a page that was offline", typed=now - 2000)
    assert offered(seat) == ["newer"]

    save(seat, "a day ahead", typed=now + 86_400_000)
    save(seat, "right again", typed=now + 600_000)

    assert offered(seat) == ["right again"]


def test_in_a_class_without_an_end_a_draft_goes_after_thirty_days(exam):
    save(seated(exam.ravens))
    Activity.objects.update(closes_at=None, freeze_at=None, thaw_at=None)
    assert not delete_old_drafts()

    ProgramDraft.objects.update(saved_at=database_now() - timedelta(days=31))

    assert (delete_old_drafts(), ProgramDraft.objects.count()) == (True, 0)


@pytest.mark.exhaustive
def test_the_server_saves_drafts_together_by_the_same_rules(exam, monkeypatch):
    monkeypatch.setenv("ASSIZE_EMBEDDED", "1")
    ContestOptions.objects.update(networks=[])
    ravens, otters, phone = seated(exam.ravens), seated(exam.otters), browser(exam.ravens, NEXT_SEAT)
    token, long = "t" * 32, "#" * 100_000
    server = Server(settings.DATA_DIR)

    def post(client, door, code, shown_token):
        cookies = {name: one.value for name, one in client.cookies.items()} | {settings.CSRF_COOKIE_NAME: token}
        headers = {"Content-Type": "text/plain", "X-CSRFToken": shown_token}
        with httpx.Client(cookies=cookies, headers=headers, timeout=60, trust_env=False) as sender:
            return sender.post(f"http://127.0.0.1:{server.port}{door}", content=code).status_code

    requests = [
        (ravens, address(), PROGRAM, token),
        (otters, address(), "the otters'", token),
        (phone, address(page=""), "from a phone", token),
        (ravens, address(page=""), "forged", "f" * 32),
        (otters, address(page=""), long, token),
        (ravens, address(page="") + "&x" * 1000, "too many parameters", token),
    ]
    server.start()
    try:
        # The first page makes the server load its code, during which it would refuse drafts.
        httpx.get(f"http://127.0.0.1:{server.port}/login", timeout=60, trust_env=False)
        with ThreadPoolExecutor(len(requests)) as pool:
            statuses = list(pool.map(lambda request: post(*request), requests))
    finally:
        server.end(signal.SIGKILL)

    assert statuses == [204, 204, 403, 403, 204, 400]
    assert set(ProgramDraft.objects.values_list("team__name", "code")) == {("Ravens", PROGRAM), ("Otters", "the otters'"), ("Otters", long)}
