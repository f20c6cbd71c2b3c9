"""What a stream tells an open page is what a fresh page shows, and tells nothing that the page would hide."""

import re
from datetime import timedelta

import pytest
from django.db import connection
from django.db.models import F
from django.http import QueryDict
from django.test.utils import CaptureQueriesContext

from config.shared.database import database_now
from contests.features.clarifications import questions as clarifications
from contests.models import Assignment, Clarification, ContestOptions, Disqualification, Participant, TeamProfile
from contests.models.comments import LineComment
from contests.site import board_pages
from contests.site.live import rows, watch
from contests.site.live.change_markers import read_markers
from contests.site.live.subscription import PageKind, Reader, Subscription
from contests.standings.compute import Scoring
from contests.visibility.access import Feedback, Role
from judging import queue
from judging.models import LeaseToken
from judging.queue import Report
from judging.queue.finished_tests import note_tests
from tests import factories
from tests.factories import ParticipantFactory
from tests.support.harness.levels import first_in_gate
from tests.support.jobs.ledger import damage
from tests.support.pages.open_pages import Pages
from tests.support.pages.reading import elements
from tests.support.scenes.parts import give_extra_time

BOARDS = ["/scoreboard", "/scoreboard?page=2", "/scoreboard?q=ott", "/scoreboard?group=north", "/hall"]
OF_A_TEAM = ["", "/problems/A", "/clarifications", "/submissions"]


@pytest.fixture
def pages(cup):
    cup.at("running")
    return Pages(cup)


@pytest.mark.exhaustive
def test_open_pages_stay_equal_to_fresh_ones_through_a_contest(cup, pages, monkeypatch):
    monkeypatch.setattr(board_pages, "PAGE_SIZE", 2)
    foxes = ParticipantFactory(activity=cup.activity, user__username="foxes", name="Foxes <&>", groups=["north"])
    for door in BOARDS:
        pages.add(door)
    for door in ("/scoreboard", "/hall", *OF_A_TEAM):
        pages.add(door, cup.ravens)
    pages.add("/scoreboard", cup.ravens, language="de")
    pages.assert_fresh()

    cup.judged(cup.otters, "Accepted")
    cup.judged(foxes, "Accepted")
    cup.judged(cup.ravens, "Wrong answer")
    Participant.objects.filter(id=foxes.id).update(penalty_minutes=30, penalty_reason="Noise")
    clarifications.announce(cup.activity, "Sums fit into 64 bits.", by="user:1", about=Assignment.objects.get())
    clarifications.answer(clarifications.ask(cup.ravens, "Zero?", about=None).id, "Yes.", by="user:1", to_all=True)
    clarifications.message([cup.otters], "Only for the Otters.", by="user:1")
    pages.assert_fresh()

    cup.at("frozen")
    cup.judged(cup.ravens, "Accepted")
    clarifications.mark_read(cup.ravens, Clarification.objects.get(answer="Yes.").id)
    pages.assert_fresh()

    cup.activity.scoreboard_hidden = True
    cup.activity.save()
    pages.assert_fresh()
    assert not any("Otters" in page.text for page in pages.open)


def test_a_new_country_is_on_a_fresh_page_at_once_and_on_an_open_one_later(cup, pages, monkeypatch):
    board = pages.add("/scoreboard")
    pages.assert_fresh()

    TeamProfile.objects.create(team=cup.otters, country="Iceland")
    assert "Iceland" in board.fresh().text
    monkeypatch.setattr(rows, "AFFILIATION_SECONDS", 0)

    pages.assert_fresh()
    assert "Iceland" in board.text


def test_a_row_gets_decimals_when_a_neighbour_comes_within_its_second(cup, pages):
    cup.activity.scoring = Scoring.POINTS_AND_TIME
    cup.activity.save()
    board = pages.add("/scoreboard")
    at = database_now().replace(microsecond=cup.activity.opens_at.microsecond) - timedelta(minutes=1)

    for team, milliseconds in ((cup.otters, 100), (cup.ravens, 200)):
        damage("UPDATE judging_submission SET created_at = %s WHERE id = %s", at + timedelta(milliseconds=milliseconds), cup.sent(team).id)
        cup.judge("Accepted")
        pages.assert_fresh()

    assert re.findall(r":\d\d(\.\d+)<", board.text) == [".100", ".200"]


def test_a_disqualified_team_reads_why_and_leaves_the_scoreboard(cup, pages):
    board, own = pages.add("/scoreboard"), pages.add("/clarifications", cup.ravens)
    pages.poll()

    Disqualification.objects.create(team=cup.ravens, reason="Two computers", at=cup.activity.opens_at)
    pages.assert_fresh()

    assert "Ravens" not in board.text
    assert "Two computers" in own.text


def test_only_a_team_that_started_its_window_is_told_results_and_announcements(cup, pages):
    cup.use_windows(30, started=(cup.otters,))
    waiting = [pages.add("/scoreboard"), pages.add("/scoreboard", cup.ravens), pages.add("", cup.ravens)]
    started = [pages.add("/scoreboard", cup.otters), pages.add("", cup.otters)]
    pages.poll()

    cup.judged(cup.otters, "Accepted")
    clarifications.announce(cup.activity, "Sums fit into 64 bits.", by="user:1")

    assert pages.poll() == started
    assert not any("64 bits" in page.text for page in waiting)
    pages.assert_fresh()


@first_in_gate("verdict", ["Accepted", "Wrong answer"])
def test_in_the_freeze_a_verdict_is_an_event_only_for_its_team(cup, pages, verdict):
    cup.at("frozen")
    for door in ("/scoreboard", "/hall"):
        pages.add(door)
    for door in ("/scoreboard", "", "/problems/A"):
        pages.add(door, cup.otters)
    own = [pages.add(door, cup.ravens) for door in ("/scoreboard", "", "/problems/A")]
    cup.sent(cup.ravens)
    pages.poll()

    cup.judge(verdict)

    assert pages.poll() == own


def test_in_an_exam_no_page_learns_of_progress_or_a_changed_verdict(cup, pages):
    ContestOptions.objects.update_or_create(activity=cup.activity, defaults={"feedback": Feedback.EXAM})
    for door in ("/scoreboard", ""):
        pages.add(door, cup.otters)
    own = [pages.add(door, cup.ravens) for door in ("/scoreboard", "")]
    cup.sent(cup.ravens)
    box = factories.box()
    job = factories.claimed(box).row
    pages.poll()

    note_tests(job.id, token=job.token, runner=box.id, done=3, tests=9)
    assert pages.poll() == []
    queue.report(job.id, Report(verdict="Accepted"), token=job.token, runner=box.id)
    # The team reads that its samples were judged.
    assert pages.poll() == own
    cup.change_verdict("Wrong answer", team=cup.ravens)
    assert pages.poll() == []


@pytest.mark.parametrize(("level", "is_told"), [(Feedback.FIRST_FAILED, True), (Feedback.VERDICT, False)])
def test_progress_is_told_where_the_page_shows_it(cup, pages, level, is_told):
    ContestOptions.objects.update_or_create(activity=cup.activity, defaults={"feedback": level})
    pages.add("", cup.ravens)
    cup.sent(cup.ravens)
    factories.claimed(factories.box())
    LeaseToken.objects.update(tests_done=1, tests=9)
    pages.poll()

    LeaseToken.objects.update(tests_done=F("tests_done") + 1)

    assert bool(pages.poll()) is is_told


@first_in_gate(("others_extra_minutes", "is_told"), [(180, False), (30, True)])
def test_judging_of_practice_is_told_only_when_no_other_team_has_time_left(cup, pages, others_extra_minutes, is_told):
    options = {"feedback": Feedback.FIRST_FAILED, "practice_after_end": True}
    ContestOptions.objects.update_or_create(activity=cup.activity, defaults=options)
    give_extra_time(cup.otters, minutes=others_extra_minutes)
    cup.at("ended, still frozen")
    cup.sent(cup.ravens)
    own = pages.add("", cup.ravens)
    pages.poll()

    box = factories.box()
    job = factories.claimed(box).row
    told = [bool(pages.poll())]
    note_tests(job.id, token=job.token, runner=box.id, done=3, tests=9)
    told.append(bool(pages.poll()))
    queue.report(job.id, Report(verdict="Accepted"), token=job.token, runner=box.id)
    told.append(bool(pages.poll()))

    assert ("Accepted" in own.fresh().text) is is_told
    assert told == [is_told] * 3
    pages.assert_fresh()


def test_a_comment_changes_the_fingerprint_of_its_team_alone(cup, pages):
    sent = cup.judged(cup.ravens, "Wrong answer")
    own = pages.add("/submissions", cup.ravens)
    pages.add("/submissions", cup.otters)
    pages.poll()

    LineComment.objects.create(submission=sent, team=cup.ravens, file=1, line=1, text="Why?", by="user:1", written_at=sent.created_at)

    assert pages.poll() == [own]
    pages.assert_fresh()


def test_teams_that_come_back_together_cost_no_more_queries_than_one(cup, pages):
    teams = [ParticipantFactory(activity=cup.activity, user__username=f"team{number}") for number in range(20)]
    clarifications.announce(cup.activity, "Sums fit into 64 bits.", by="user:1")
    wanted = [Subscription(Reader(Role.TEAM, str(team.id), team.user_id), PageKind.CONTEST, "en") for team in teams]

    def queries(returning):
        with CaptureQueriesContext(connection) as captured:
            found = watch.ContestWatch("cup").poll(returning, urgent=returning, is_regular=True)
        assert list(found.pages) == returning
        return len(captured)

    queries(wanted[:1])  # The process reads the scoreboard.
    assert queries(wanted) == queries(wanted[:1])


def test_one_verdict_sends_one_row(cup, pages):
    ParticipantFactory(activity=cup.activity, user__username="foxes", name="Foxes")
    cup.judged(cup.otters, "Accepted")
    board = pages.add("/scoreboard")
    pages.poll()

    cup.judged(cup.ravens, "Accepted")
    pages.poll()

    otters, ravens, foxes = dict(board.events)["rows"]["results"]
    assert (otters, foxes) == (0, 1)
    assert "Ravens" in ravens


def test_a_page_that_its_reader_could_not_open_gets_no_stream(cup, pages):
    queries = ["kind=contest", "kind=hall&from=7", "kind=hall&from=x", "kind=scoreboard&group=nowhere"]
    refused = [Subscription.of(Reader(), QueryDict(query)) for query in queries]
    odd = Subscription.of(Reader(), QueryDict("kind=scoreboard&page=-1&language=xx&q=%00"))

    found = watch.ContestWatch("cup").poll([*refused, odd], urgent=(), is_regular=True)

    assert found.refused == set(refused)
    assert list(found.pages) == [odd]


@pytest.mark.parametrize(
    "made_up", ["scoreboard&q=x{}", "scoreboard&page=x{}", "scoreboard&page=1{}", "scoreboard&from={}", "other&part={}"]
)
def test_a_visitor_who_makes_up_pages_takes_no_stream_from_those_who_come_later(cup, pages, monkeypatch, made_up):
    monkeypatch.setattr(watch, "MOST_BOARD_PAGES", 6)
    team = Reader(Role.TEAM, str(cup.ravens.id), cup.ravens.user_id)
    earlier = [Subscription.of(Reader(), QueryDict(f"kind={made_up.format(number)}")) for number in range(10)]
    later = [Subscription.of(Reader(), QueryDict(query)) for query in ("kind=scoreboard&page=2", "kind=hall", "kind=hall&from=0")]
    later.append(Subscription.of(team, QueryDict("kind=scoreboard")))

    found = watch.ContestWatch("cup").poll([*earlier, *later], urgent=(), is_regular=True)

    assert found.boards.keys() >= set(later)
    assert found.refused
    assert len(found.rows) <= 6


def test_without_the_asgi_server_there_is_no_stream_and_a_public_problem_wants_none(cup, pages):
    visitor = cup.browser(Role.PUBLIC)

    assert visitor.get("/contests/cup/events?kind=scoreboard").status_code == 204
    assert not elements(visitor.get("/contests/cup/problems/A"), "#stream")


def test_the_fingerprints_statement_keeps_its_plan(cup):
    """To plan it costs several times as much as to run it."""

    def first_row(statements):
        with connection.cursor() as cursor:
            *settings, query = statements.split("; ")
            for setting in settings:
                cursor.execute(setting)
            cursor.execute(query)
            return cursor.fetchone()

    def plans_after_six_calls():
        for accounts in [[], [cup.ravens.user_id]] * 3:
            read_markers("cup", accounts)
        columns = "name, custom_plans, generic_plans"
        return first_row(f"SELECT {columns} FROM pg_prepared_statements WHERE statement LIKE '%AS setup%'")

    # PostgreSQL decides after five calls. Those of earlier tests must not count.
    connection.connection.execute("DEALLOCATE ALL")
    name, planned, reused = plans_after_six_calls()
    assert plans_after_six_calls() == (name, planned, reused + 6)

    # In a large contest, any lower estimate for known values would make it plan each call.
    explain = f"DISCARD PLANS; EXPLAIN (FORMAT JSON) EXECUTE {name}('cup', '1')"

    def cost(kind):
        (explained,) = first_row(f"SET plan_cache_mode = force_{kind}_plan; {explain}")
        return explained[0]["Plan"]["Total Cost"]

    # Only the generic plan pays 0.0025 for splitting the accounts, which can change the last digit.
    assert cost("custom") == pytest.approx(cost("generic"), abs=0.015)
