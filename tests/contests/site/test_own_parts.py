"""A stream brings a team's submissions after a change, as a fresh page shows them."""

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext

from contests.features.clarifications import questions as clarifications
from contests.models import ContestOptions, Participant, Round
from contests.models.comments import LineComment
from contests.site.live import watch
from contests.submissions import rulings
from contests.visibility.access import Feedback
from tests.support.pages.open_pages import Pages
from tests.support.pages.reading import attributes

AFTER_A_VERDICT = {"is_regular": False, "has_new_readers": False}


@pytest.fixture
def pages(cup):
    cup.at("running")
    return Pages(cup)


@pytest.fixture(params=["", "/problems/A"], ids=["contest", "problem"])
def own(cup, pages, request):
    page = pages.add(request.param, cup.ravens)
    pages.poll()
    return page


def change(pages, own):
    """Return the list of submissions that the stream brings now."""
    pages.poll(**AFTER_A_VERDICT)
    own.assert_shows(own.fresh())
    return own.own_parts["sent"]


@pytest.mark.quick
def test_the_waiting_row_and_the_verdict_come_over_the_stream(cup, pages, own):
    assert own.own_parts == {}

    cup.sent(cup.ravens)
    assert "data-waiting" in change(pages, own)
    cup.judge("Accepted")
    assert 'data-verdict="Accepted: A"' in change(pages, own)

    assert pages.poll() == []


def test_a_changed_result_comes_with_its_notice(cup, pages, own):
    sent = cup.judged(cup.ravens, "Accepted")
    pages.poll()

    rulings.set_verdict(sent.id, verdict="Wrong answer", points=[0], max_score=None, by="user:1", reason="New tests")
    change(pages, own)

    assert "Your result for A has changed." in own.own_parts["changed-results"]
    assert 'value="of-the-page"' in own.own_parts["changed-results"]


@pytest.mark.parametrize("door", ["/scoreboard", "/submissions"])
def test_the_scoreboard_and_the_whole_list_tell_of_a_changed_result(cup, pages, door):
    sent = cup.judged(cup.ravens, "Accepted")
    page = pages.add(door, cup.ravens)
    pages.poll()

    rulings.set_verdict(sent.id, verdict="Wrong answer", points=[0], max_score=None, by="user:1", reason="New tests")

    pages.assert_fresh()
    assert "Your result for A has changed." in page.own_parts["changed-results"]


@pytest.mark.parametrize("door", ["", "/problems/A", "/submissions"])
def test_a_new_stream_brings_what_changed_while_the_page_had_none(cup, pages, door):
    cup.sent(cup.ravens)
    behind, current = pages.add(door, cup.ravens), pages.add(door, cup.otters)
    for page in pages.open:
        page.wanted = page.wanted._replace(shown=attributes(page.fresh(), "#stream", "data-own")[0])
    cup.judge("Accepted")

    pages.assert_fresh()

    assert 'data-verdict="Accepted: A"' in behind.own_parts["sent"]
    assert current.own_parts == {}


def test_in_the_freeze_only_the_team_gets_its_verdict(cup, pages, own):
    cup.at("frozen")
    other = pages.add("", cup.otters)
    pages.poll()

    cup.judged(cup.ravens, "Accepted")

    assert "Accepted" in change(pages, own)
    assert other.own_parts == {}


def test_in_an_exam_the_rows_have_no_verdict(cup, pages, own):
    ContestOptions.objects.update_or_create(activity=cup.activity, defaults={"feedback": Feedback.EXAM})
    pages.poll()

    cup.judged(cup.ravens, "Accepted")

    assert "Received" in change(pages, own)
    assert "Accepted" not in own.text
    assert "#check" not in own.text


def test_the_rows_are_in_the_readers_language(cup, pages):
    page = pages.add("", cup.ravens, language="de")
    pages.poll()

    cup.judged(cup.ravens, "Wrong answer")

    assert "Falsche Antwort" in change(pages, page)


def test_a_problem_that_is_hidden_again_gets_no_rows(cup, pages):
    page = pages.add("/problems/A", cup.ravens)
    cup.sent(cup.ravens)
    pages.poll()

    cup.judge("Accepted")
    Round.objects.update(opens_at=cup.activity.closes_at - (cup.activity.closes_at - cup.activity.opens_at) / 100)
    pages.poll()

    assert page.fresh().status_code == 404
    assert page.own_parts == {}


def test_for_a_comment_the_page_fetches_itself(cup, pages, own):
    sent = cup.judged(cup.ravens, "Wrong answer")
    pages.poll()
    before = own.facts["fingerprints"]

    LineComment.objects.create(submission=sent, team=cup.ravens, file=1, line=1, text="Why?", by="user:1", written_at=sent.created_at)
    pages.poll(**AFTER_A_VERDICT)

    assert [name for name, told in own.facts["fingerprints"].items() if told != before[name]] == ["features"]
    assert own.own_parts == {}


def test_news_that_a_verdicts_poll_leaves_out_come_with_the_next_regular_one(cup, pages, own):
    clarifications.announce(cup.activity, "Sums fit into 64 bits.", by="user:1")
    cup.judged(cup.ravens, "Accepted")

    pages.poll(**AFTER_A_VERDICT)
    assert "64 bits" not in own.text
    pages.poll(urgent=(), has_new_readers=False)

    assert "64 bits" in own.text


def test_a_verdict_in_the_middle_of_a_poll_is_in_all_lists(cup, pages, monkeypatch):
    Participant.objects.filter(id=cup.otters.id).update(groups=["north"])
    own = pages.add("", cup.ravens)
    # For this page, the poll reads the scoreboard before the teams.
    pages.add("/scoreboard?group=north")
    pages.poll()
    # The poll learns only on its way that this makes the team's page due.
    clarifications.announce(cup.activity, "Sums fit into 64 bits.", by="user:1")
    read_markers = watch.read_markers

    def judge_first(slug, accounts):
        if accounts:
            cup.judged(cup.ravens, "Accepted")
        return read_markers(slug, accounts)

    monkeypatch.setattr(watch, "read_markers", judge_first)
    pages.poll(urgent=())

    assert "Solved" in own.own_parts["problems"]


def test_a_verdict_costs_its_page_few_statements(cup, pages, own):
    cup.judged(cup.ravens, "Wrong answer")
    cup.sent(cup.ravens)
    pages.poll()
    cup.judge("Accepted")

    with CaptureQueriesContext(connection) as queries:
        pages.poll(**AFTER_A_VERDICT)

    assert "Accepted" in own.own_parts["sent"]
    assert len(queries) == 14


def test_a_waiting_row_costs_few_statements_and_estimates_no_wait(cup, pages, own):
    cup.judged(cup.ravens, "Wrong answer")
    pages.poll()
    cup.sent(cup.ravens)

    with CaptureQueriesContext(connection) as queries:
        pages.poll(**AFTER_A_VERDICT)

    assert "data-waiting" in own.own_parts["sent"]
    assert len(queries) == 16
    assert not any("lately AS" in query["sql"] for query in queries)


def test_a_regular_poll_reads_the_markers_of_urgent_and_due_teams_together(cup, pages, monkeypatch):
    monkeypatch.setattr(watch, "CHECK_SECONDS", (0, 0))
    urgent, _due = pages.add("", cup.ravens), pages.add("", cup.otters)
    pages.poll()

    with CaptureQueriesContext(connection) as queries:
        pages.poll(urgent={urgent.wanted})

    assert sum("AS setup" in query["sql"] for query in queries) == 1
