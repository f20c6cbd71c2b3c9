"""A busy process does the important work first, and refuses the rest cheaply."""

import asyncio
import json

import pytest

from config.operations.server import admission
from config.operations.server.admission import Admission, Rank
from config.operations.server.busy import busy_answer
from config.operations.server.threads import Pools
from config.operations.server.wsgi_request import CallerGone
from contests.serving.watched_contest import FEWEST_TEAMS_A_POLL, rest_after, teams_after
from contests.site.live.watch import MOST_TEAMS_A_POLL
from judging.errors import ServerBusy
from tests.support.harness.patience import SOON, until

pytestmark = pytest.mark.quick

POLL = (b"x-requested-with", b"poll")


def scope(method="GET", path="/contests/cup", *headers):
    return {"method": method, "path": path, "headers": list(headers)}


class Callers:
    """Requests that keep their threads until they are ended."""

    def __init__(self, size):
        self.is_urgent_served = False
        self.admission = Admission(size, lambda: self.is_urgent_served)
        self.begun, self.tasks, self.lines, self._ends = [], {}, {}, {}

    async def come(self, name, rank):
        self._ends[name], self.lines[name] = asyncio.Event(), asyncio.get_running_loop().create_future()
        self.tasks[name] = asyncio.create_task(self._call(name, rank))
        await asyncio.sleep(0)

    async def _call(self, name, rank):
        async with self.admission.turn(rank, line=self.lines[name]):
            self.begun.append(name)
            await self._ends[name].wait()

    async def end(self, name):
        self._ends[name].set()
        await self.tasks[name]

    async def until_begun(self, count):
        async with asyncio.timeout(SOON):
            while len(self.begun) < count:
                await asyncio.sleep(0)


@pytest.mark.parametrize(
    ("request_", "rank"),
    [
        (scope("POST", "/contests/cup/clarifications", POLL), Rank.NEEDED),
        (scope("GET", "/static/site/live.js"), Rank.NEEDED),
        (scope("GET", "/contests/cup/runs/1", (b"x-requested-with", b"fetch")), Rank.PAGE),
        (scope("GET", "/admin/live/", POLL), Rank.POLL),
        (scope("POST", "/contests/cup/draft"), Rank.DRAFT),
    ],
)
def test_only_reading_and_drafts_can_be_refused(request_, rank):
    assert Rank.of(request_) is rank


def test_a_draft_goes_last_and_is_refused_first(monkeypatch):
    draft = scope("POST", "/contests/cup/draft")
    waits = admission.LONGEST_WAIT_SECONDS
    assert waits[Rank.DRAFT] < admission.BUSY_SECONDS < waits[Rank.POLL], "waiting drafts must not get a poll refused"
    monkeypatch.setattr(admission, "BUSY_SECONDS", 0)

    async def crowd():
        callers = Callers(1)
        for name, rank in {"page": Rank.PAGE, "draft": Rank.DRAFT, "poll": Rank.POLL}.items():
            await callers.come(name, rank)
        assert callers.admission.refuses_at_once(draft)
        for name in ("page", "poll", "draft"):
            await callers.end(name)
        return callers.begun

    assert asyncio.run(crowd()) == ["page", "poll", "draft"]
    assert (busy_answer(draft).status, busy_answer(draft).body) == (503, b"")


def test_every_way_to_submit_has_threads_that_no_page_takes():
    pools = Pools.start()
    ways = [
        "/contests/cup/submit",
        "/api/v1/activities/cup/problems/A/submissions",
        "/api/ccs/contests/cup/submissions",
        "/api/contests/cup/submissions/",
    ]

    assert {pools.of("POST", path) for path in ways} == {pools.submissions}
    assert {pools.of("GET", path) for path in ways} == {pools.pages}


def test_what_was_sent_goes_before_pages_and_pages_before_polls():
    async def order():
        callers = Callers(size=1)
        await callers.come("first", Rank.POLL)
        for name, rank in {"poll": Rank.POLL, "page": Rank.PAGE, "later page": Rank.PAGE, "question": Rank.NEEDED}.items():
            await callers.come(name, rank)
        for count in range(1, 6):
            await callers.until_begun(count)
            assert len(callers.begun) == count
            await callers.end(callers.begun[-1])
        return callers.begun

    assert asyncio.run(order()) == ["first", "question", "page", "later page", "poll"]


def test_beside_a_submission_or_a_runners_call_pages_are_rendered_one_at_a_time(monkeypatch):
    monkeypatch.setattr(admission, "SLOW_SECONDS", 600)

    async def begun():
        callers = Callers(size=3)
        callers.is_urgent_served = True
        for name, rank in {"page": Rank.PAGE, "second page": Rank.PAGE, "question": Rank.NEEDED}.items():
            await callers.come(name, rank)
        beside = list(callers.begun)
        callers.is_urgent_served = False
        await callers.until_begun(3)
        return beside

    assert asyncio.run(begun()) == ["page", "question"]


def test_a_slow_page_does_not_hold_the_others_back(monkeypatch):
    monkeypatch.setattr(admission, "SLOW_SECONDS", 0.01)

    async def begun():
        callers = Callers(size=2)
        callers.is_urgent_served = True
        await callers.come("slow", Rank.PAGE)
        await callers.come("next", Rank.PAGE)
        await callers.until_begun(2)
        return callers.begun

    assert asyncio.run(begun()) == ["slow", "next"]


def test_a_request_that_is_refused_or_whose_caller_left_is_never_begun_and_the_process_recovers(monkeypatch):
    monkeypatch.setitem(admission.LONGEST_WAIT_SECONDS, Rank.POLL, 0.02)
    monkeypatch.setattr(admission, "BUSY_SECONDS", 0.01)

    async def play():
        callers = Callers(size=1)
        for name, rank in {"running": Rank.PAGE, "leaving": Rank.PAGE, "poll": Rank.POLL}.items():
            await callers.come(name, rank)
        with pytest.raises(ServerBusy):
            await callers.tasks["poll"]
        assert callers.admission.is_busy
        callers.lines["leaving"].set_result(None)
        with pytest.raises(CallerGone):
            await callers.tasks["leaving"]
        assert not callers.admission.is_busy
        await callers.end("running")
        await callers.come("afterwards", Rank.POLL)
        return callers.begun

    assert asyncio.run(play()) == ["running", "afterwards"]


def test_a_refusal_says_when_to_come_back_in_the_form_that_its_caller_reads():
    poll = busy_answer(scope("GET", "/contests/cup", POLL))
    program = busy_answer(scope("GET", "/api/v1/activities"))
    person = busy_answer(scope("GET", "/contests/cup", (b"accept", b"text/html")))
    german = busy_answer(scope("GET", "/contests/cup", (b"accept", b"text/html"), (b"cookie", b"django_language=de")))

    assert {(answer.status, dict(answer.headers)[b"retry-after"]) for answer in (poll, program, person)} == {(503, b"5")}
    assert poll.body == b""
    assert json.loads(program.body)["code"] == "server.busy"
    assert (b"x-busy", b"1") in poll.headers
    assert b"The site is busy." in person.body
    assert b"Die Seite ist ausgelastet." in german.body


def test_refused_pages_load_themselves_again_and_not_all_at_once():
    answers = [busy_answer(scope("GET", "/contests/cup/hall", (b"accept", b"text/html"))) for _ in range(50)]

    pauses = {int(dict(answer.headers)[b"refresh"]) for answer in answers}

    assert len(pauses) > 1
    assert pauses <= set(range(10, 31))


@pytest.mark.exhaustive
def test_while_pages_take_every_thread_submissions_and_claims_pass_and_polls_are_refused(site):
    def poll():
        return site.http.get(f"{site.url}/slow", headers={"X-Requested-With": "poll"})

    pages = [site.telling(site.get, "/slow", held="") for _ in range(4)]
    until(lambda: site.count("slow") == 3)

    assert site.post("/contests/cup/submit").status_code == 200
    assert site.claim().status_code < 300
    refused = poll()
    assert (refused.status_code, refused.headers["retry-after"]) == (503, "5")
    assert all(page.pending for page in pages)

    site.let_go()
    assert {page.status for page in pages} == {200}
    assert poll().status_code == 200


def test_after_a_slow_poll_of_the_streams_the_next_is_later_and_smaller():
    assert (teams_after(MOST_TEAMS_A_POLL, 0.3), rest_after(0.3)) == (MOST_TEAMS_A_POLL, 0)
    assert (teams_after(200, 2), rest_after(2)) == (50, 2)
    assert (teams_after(200, 60), rest_after(60)) == (FEWEST_TEAMS_A_POLL, 3)
    assert teams_after(FEWEST_TEAMS_A_POLL, 0.3) > FEWEST_TEAMS_A_POLL
