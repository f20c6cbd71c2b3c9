"""The requests that can overlap. Each is prepared alone, as a dialog is opened and confirmed, and returns a function that sends it."""

import re
from collections.abc import Callable
from dataclasses import dataclass

from django.contrib.messages import get_messages
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client
from django.urls import reverse
from django.utils.html import strip_tags

from contests.models.letters import letters_of
from judging import queue
from judging.channel import messages
from judging.channel.database import Barred, Database
from judging.models import present_version
from tests import factories
from tests.contests.changes.scene import echo_package, typed
from tests.support.jobs.protocol import Api
from tests.support.pages.open_forms import form_with, posted, values_in
from tests.support.scenes.contests import program
from tests.system.overlaps.scene import HOUR, PASSWORD

MOST_QUESTIONS = 4
UNCHANGED = "nothing was changed"
TIME = re.compile(r"\d\d:\d\d")


@dataclass(frozen=True)
class Call:
    """`prepare(scene, browser)` may change the database. Two calls that share no word of `about` share no row."""

    prepare: Callable
    about: frozenset[str]
    route: str = ""


def _call(about, prepare, route=""):
    return Call(prepare, frozenset(about.split()), route)


def _window_of(browser):
    """Return another window of the same login, without the messages of earlier runs."""
    window = Client()
    window.cookies["sessionid"] = browser.cookies["sessionid"].value
    return window


def _answer(response):
    """Return the status, with a refusal's code or the messages of success."""
    if response.status_code >= 400 and b"nothing was changed" in response.content:
        return UNCHANGED
    if response.get("Content-Type") == "application/problem+json":
        return response.status_code, response.json()["code"]
    if response.status_code != 302:
        return response.status_code, ""
    return 302, [TIME.sub("…", strip_tags(message)) for message in get_messages(response.wsgi_request)]


def _confirmed(browser, address, page, typed_in):
    """Answer a form's questions until it is saved, and return a function that sends the last of them again."""

    def send():
        files = {name: SimpleUploadedFile("new.zip", value) for name, value in values.items() if isinstance(value, bytes)}
        return _window_of(browser).post(address, posted(values | files))

    for _ in range(MOST_QUESTIONS):
        values = values_in(form_with(page.content.decode(), "form_token"))
        values |= {"anyway": "on", "reason": "It was decided so", "password": PASSWORD} | typed_in
        # It is sent again as another operator's form, and not as a repeat.
        values.pop("form_key", None)
        page = send()
        if page.status_code != 422:
            assert page.status_code in {200, 302}, page.content
            return lambda: _answer(send())
    raise AssertionError(form_with(page.content.decode(), "form_token").get_text(" ", strip=True))


def dialog(about, route, row=None, fields=lambda s: {}, *, query=""):
    def prepare(scene, browser):
        address = reverse(f"admin:{route}", args=[row(scene).id] if row else []) + query
        return _confirmed(browser, address, _window_of(browser).get(address), fields(scene))

    return _call(about, prepare, route)


def ticked(about, action, rows, fields=lambda s: {}):
    def prepare(scene, browser):
        address = reverse("admin:runners_runner_changelist")
        chosen = {"action": f"{action}_many", "_selected_action": [row.id for row in rows(scene)]}
        return _confirmed(browser, address, _window_of(browser).post(address, chosen), fields(scene) | chosen)

    return _call(about, prepare, f"runners_runner_{action}_many")


def script(about, path, body=lambda s: {}, *, method="post"):
    def prepare(scene, browser):
        def send():
            return getattr(_window_of(browser), method)(f"/api/v1/{path(scene)}", document, content_type="application/json")

        document = body(scene)
        if (first := send()).status_code == 409:
            document |= {"confirm": first.json()["confirm"]}
            first = send()
        assert first.status_code < 300, first.content
        return lambda: _answer(send())

    return _call(about, prepare)


def plain(about, send, route=""):
    return _call(about, lambda scene, browser: lambda: send(scene, _window_of(browser)), route)


def submission(about, team, letter):
    def send(scene, _):
        address = f"/api/v1/activities/{team(scene).activity.slug}/problems/{letter}/submissions"
        response = _window_of(scene.teams[team(scene)]).post(address, **program(props='{"language":"python3"}'))
        # The cause is another one if the team or its contest went a moment sooner.
        return "gone" if response.status_code in {403, 404} else _answer(response)

    return plain(about, send)


def _submit_on_page(scene, _):
    """A page names its problem by an id. A script's letter means the problem that had it when the request arrived."""
    letters = letters_of(scene.problems[scene.fresh, letter] for letter in "AB")
    form = {"problem": "A", "letters": letters, "language": "python3", "code": "print(1)", "key": "once"}
    return _window_of(scene.teams[scene.ravens]).post("/contests/fresh/submit", form).status_code


def _claim_of(box):
    return _answer(Api(box).post("runner/jobs/claim", {}))


def _report(scene, _):
    log = factories.stored_file(b"a log", uploaded_by=scene.hall_1.id)
    job = {"jobId": scene.held.id, "leaseToken": str(scene.held.token)}
    response = Api(scene.hall_1).about(job, "report", verdict="Accepted", files=[{"name": "log", "fileId": str(log.id)}])
    # After a revocation, either its key or its lease is named.
    return response.status_code


def _late_result(scene, _):
    """Take `completed` as a connection's thread does."""
    database = Database(scene.on_channel, None, again=None, registry="")
    said = messages.Completed(scene.lost.id, [messages.Iteration(0, '{"verdict": "Accepted"}')])
    try:
        outcome = database._run(lambda _: database._end(said, None, in_course=False))
    except Barred:
        return "barred"
    return bool(outcome) and queue.process(outcome)


def _leave(box):
    # Either its key or its token is named, if it has ended.
    return lambda scene, _: Api(box(scene)).post("runner/leave").status_code


def _order(scene, window):
    backwards = [scene.problems[scene.fresh, letter].id for letter in "BA"]
    return _answer(window.post(reverse("jury_order", args=["fresh"]), {"task": backwards}))


def _remove_team(scene, window):
    """Without the form's token nothing is asked, so there is only one attempt."""
    return _answer(window.post(reverse("admin:contests_participant_remove", args=[scene.voles.id]), {"reason": "A mistake"}))


def _rejudge(scene, browser):
    address = reverse("jury_rejudge", args=["cup"]) + "?problem=A"
    values = {"reason": "New tests", "aside": "on"}
    return lambda: _answer(_window_of(browser).post(address, values))


def _cup_a(scene):
    return scene.problems[scene.cup, "A"]


def _cup_b(scene):
    return scene.problems[scene.cup, "B"]


def _times(contest, length):
    return lambda s: {"opens_at": typed(contest(s).opens_at), "length": length, "count_late": "on"}


NEW_TESTS = echo_package(secret=("4", "5"))

ON_RUNNERS = {
    "approve": dialog("pending", "runners_runner_approve", lambda s: s.pending, lambda s: {"compared": "on"}),
    "approve ticked": ticked("pending", "approve", lambda s: [s.pending], lambda s: {"compared": "on"}),
    "revoke pending": dialog("pending", "runners_runner_revoke", lambda s: s.pending),
    "forget": dialog("revoked", "runners_runner_forget", lambda s: s.revoked),
    "pause": dialog("hall-1 suspect", "runners_runner_pause", lambda s: s.hall_1),
    "pause by script": script("hall-2", lambda s: f"runners/{s.hall_2.id}/pause"),
    "resume": dialog("paused", "runners_runner_resume", lambda s: s.paused),
    "resume the pool": dialog("paused", "runners_pool_resume", lambda s: s.hall),
    "resume ticked": ticked("paused members", "resume", lambda s: [s.paused, s.paused_member]),
    "retag": dialog("tags", "runners_runner_retag", lambda s: s.hall_1, lambda s: {"more": "lab"}),
    "retag ticked": ticked("tags lent", "retag", lambda s: [s.hall_1, s.lent], lambda s: {"pools": ["finals"]}),
    "move by script": script("tags", lambda s: f"runners/{s.hall_1.id}/tags", lambda s: {"tags": ["finals"]}),
    "revoke": dialog("hall-1", "runners_runner_revoke", lambda s: s.hall_1),
    "revoke ticked": ticked("hall-1 pending", "revoke", lambda s: [s.hall_1, s.pending]),
    "forget ticked": ticked("revoked", "forget", lambda s: [s.revoked]),
    "revoke by script": script("hall-2", lambda s: f"runners/{s.hall_2.id}/revoke", lambda s: {"reason": "lost"}),
    "new channel key": dialog("hall-2", "runners_runner_channel_key", lambda s: s.hall_2),
    # Not beside a revocation, between whose two steps it would also rejudge the job that is about to go back.
    "rejudge its work": dialog("suspect", "runners_runner_rejudge_work", lambda s: s.hall_1),
    "add for the channel": dialog("names", "runners_runner_add_for_channel", None, lambda s: {"name": "lab", "pools": ["hall"]}),
}
ON_FLEETS = {
    "add a fleet": dialog("names", "runners_runner_add_fleet", None, lambda s: {"name": "lab", "pools": ["hall"]}),
    "pause the fleet": dialog("members", "runners_runner_pause", lambda s: s.fleet),
    "pause a member and its fleet": ticked("members", "pause", lambda s: [s.member, s.fleet]),
    "resume a member": script("members", lambda s: f"runners/{s.paused_member.id}/resume"),
    "revoke a member": dialog("members", "runners_runner_revoke", lambda s: s.member),
    "revoke the fleet": script("members", lambda s: f"fleets/{s.fleet.id}/revoke", lambda s: {"reason": "leaked"}),
    "retag the fleet": script("members", lambda s: f"fleets/{s.fleet.id}/tags", lambda s: {"tags": ["finals"]}),
    "resize the fleet": dialog("joining", "runners_runner_resize_fleet", lambda s: s.fleet, lambda s: {"max_members": 1}),
    "new token": dialog("joining", "runners_runner_fleet_token", lambda s: s.fleet, lambda s: {"at_once": "on"}),
}
ON_POOLS = {
    "add a pool": dialog("names", "runners_pool_add", None, lambda s: {"name": "aula"}),
    "describe a pool": dialog("names", "runners_pool_change", lambda s: s.hall, lambda s: {"description": "Upstairs"}, query="?edit"),
    "rename": dialog("names tags lent reserved lanes fallback", "runners_pool_rename", lambda s: s.hall, lambda s: {"name": "aula"}),
    "name a fallback": dialog("fallback", "runners_pool_choose_fallback", lambda s: s.finals, lambda s: {"fallback": "hall"}),
    "remove the fallback": script("fallback helped", lambda s: f"pools/{s.hall.uuid}", lambda s: {"fallback": None}, method="patch"),
    "merge the fallback": dialog("fallback helped", "runners_pool_rename", lambda s: s.attic, lambda s: {"name": "finals"}),
    "add by script": script("tags", lambda s: f"pools/{s.finals.uuid}/runners", lambda s: {"add": [s.hall_1.id, s.lent.id]}),
    "borrow": dialog(
        "tags lent",
        "runners_pool_retag_runners",
        lambda s: s.finals,
        lambda s: {"runners": [s.hall_1.id, s.lent.id], "is_loan": "on"},
    ),
    "end the loans": dialog("lent", "runners_pool_give_back", lambda s: s.hall),
    "reserve": dialog("tags lanes fallback", "contests_activity_reserve", lambda s: s.cup, lambda s: {"runners": [s.hall_1.id]}),
    "end the reservation": dialog("reserved", "contests_activity_give_back", lambda s: s.past),
    "move the reserved": script("reserved", lambda s: f"runners/{s.reserved.id}/tags", lambda s: {"tags": ["room", "finals"]}),
    "retag the contest": dialog("lanes", "contests_activity_retag", lambda s: s.cup, lambda s: {"pools": ["finals"]}),
    "retag the part": dialog("lanes", "contests_round_retag", lambda s: _cup_a(s).round, lambda s: {"pools": ["finals"]}),
}
BY_WHAT_WAS_SENT = {
    "remove the problem": dialog("B", "contests_assignment_remove", _cup_b),
    "remove the team": dialog("voles", "contests_participant_remove", lambda s: s.voles),
    "remove the team as a program": plain("voles", _remove_team),
    "remove the contest": dialog("fresh", "contests_activity_remove", lambda s: s.fresh),
    "order the problems": plain("order", _order, "jury_order"),
    "replace the tests": dialog(
        "A",
        "contests_assignment_replace",
        _cup_a,
        lambda s: {"package": NEW_TESTS, "background": False},
    ),
    "publish a version": dialog("A", "judging_problem_publish", lambda s: _cup_a(s).problem, lambda s: {"package": NEW_TESTS}),
    "pin": dialog("B", "contests_assignment_change", _cup_b, lambda s: {"version": present_version(_cup_b(s)).id}, query="?edit"),
    "move the problem": dialog("B", "contests_assignment_move", _cup_b, lambda s: {"part": s.later.id}),
    "rejudge the problem": _call("A", _rejudge, "jury_rejudge"),
    "end now": dialog("times", "contests_activity_end_now", lambda s: s.cup),
    "end earlier by script": script(
        "ending", lambda s: "activities/fresh", lambda s: {"closesAt": s.fresh.opens_at + HOUR / 2}, method="patch"
    ),
    "extend, and count late ones": dialog("past", "contests_activity_change_times", lambda s: s.past, _times(lambda s: s.past, "3:00")),
    "give extra time": dialog(
        "past", "contests_participant_extra_time", lambda s: s.herons, lambda s: {"minutes": 120, "count_late": "on"}
    ),
}
ACTIONS = ON_RUNNERS | ON_FLEETS | ON_POOLS | BY_WHAT_WAS_SENT
OTHERS = {
    "submit": submission("A times lanes", lambda s: s.otters, "A"),
    "submit first": submission("B voles", lambda s: s.voles, "B"),
    "submit to a fresh contest": submission("fresh ending", lambda s: s.ravens, "A"),
    "submit on the page": plain("order", _submit_on_page),
    "submit late": submission("past", lambda s: s.herons, "A"),
    "submit late, for the first time": submission("past", lambda s: s.storks, "A"),
    "claim": plain("hall-1 suspect lanes tags", lambda s, _: _claim_of(s.hall_1)),
    "claim as a fallback": plain("helped", lambda s, _: _claim_of(s.helper)),
    "report": plain("hall-1 suspect lanes tags", _report),
    "late result": plain("hall-2", _late_result),
    "join": plain("members joining", lambda s, _: _answer(s.fleet.try_joining(name="new"))),
    "leave": plain("members", _leave(lambda s: s.member)),
}
CALLS = ACTIONS | OTHERS


def partners_of(name):
    """Return the calls that share a row with this action. Each pair stands once."""
    later = list(CALLS)[list(CALLS).index(name) :]
    return [other for other in later if CALLS[name].about & CALLS[other].about]
