"""The overview asks whether a test is right when most teams fail it with one output."""

import json
from uuid import uuid4

import pytest

from config.shared.database import database_now
from contests.admin.overview.doubted_tests import MOST_TRIES, doubt_about
from contests.visibility.access import Role
from judging import queue
from judging.models import Attachment
from tests import factories
from tests.support.harness.levels import first_in_gate
from tests.support.pages.reading import texts, words

OVERVIEW = "/admin/contest/cup/"
QUESTION = "Is the test right?"


def prints(cup, team, output, *, test=4, name="secret/overflow", source=None):
    """Send a program that fails a test with this output. With None it is accepted."""
    sent = cup.sent(team, source or f"# by {team.id}\n".encode())
    box = factories.box()
    job = factories.claimed(box).row
    report = queue.Report(verdict="Accepted")
    if output is not None:
        shown = {"no": test, "name": name, "output": {"text": output, "size": len(output)}}
        file = factories.stored_file(json.dumps({"tests": [shown]}).encode())
        Attachment.objects.create(delivery_id=job.token, name="jury", file=file, created_at=database_now())
        report = queue.Report(verdict="Wrong answer", props=json.dumps({"failedTest": test}))
    queue.report(job.id, report, token=job.token, runner=box.id)
    return sent


@pytest.fixture
def teams(cup):
    cup.at("running")
    return [cup.otters, cup.ravens, *factories.ParticipantFactory.create_batch(4, activity=cup.activity)]


@pytest.mark.exhaustive
def test_five_teams_agree_although_a_sixth_is_accepted(cup, teams):
    jury = cup.browser(Role.JURY)
    prints(cup, teams[0], None)
    for team in teams[1:]:
        last = prints(cup, team, "4000000000\n", source=b"print(a + b)")

    page = jury.get(OVERVIEW)
    finding = "5 of 6 teams fail test 4 (secret/overflow) of A with the same output."
    assert f"{finding} {QUESTION}" in words(page)
    assert "Test 4 (secret/overflow) 5 of 6 tries" in words(jury.get(f"{OVERVIEW}problems/A/"))
    assert f"{OVERVIEW}submissions/{last.id}/?test=4" in page.content.decode()

    cup.new_version()
    assert QUESTION not in words(jury.get(OVERVIEW))


@pytest.mark.exhaustive
def test_lists_and_progress_call_a_failed_test_as_its_author_does(cup, teams):
    prints(cup, cup.ravens, "7", test=2, name="sample/small")
    Attachment.objects.all().delete()  # as `prune` does
    prints(cup, teams[3], "7", test=2, name="sample/small")
    prints(cup, cup.otters, "7", test=2, name="sample/small")
    last = prints(cup, cup.otters, "8", test=4, name="secret/<b>03")
    cup.judged(teams[2], "Wrong answer", props={"failedTest": 3})  # its runner sent no data
    cup.judged(teams[4], "Wrong answer", props={"failedTest": 2})  # nor did this one
    jury = cup.browser(Role.JURY)

    for page in ("", "submissions/", "problems/A/"):
        listed = words(jury.get(f"{OVERVIEW}{page}"))
        assert listed.count("Wrong answer test 2 (sample/small)") == 4
        assert listed.count("Wrong answer test 4 (secret/<b>03)") == 1
        assert "Wrong answer test 3" in listed
        assert "test 3 (" not in listed
    assert "Test 2 (sample/small) 4 of 6 tries" in words(jury.get(f"{OVERVIEW}problems/A/"))
    assert "Wrong answer test 2 (sample/small)" in words(jury.get(f"{OVERVIEW}submissions/{last.id}/"))
    assert texts(jury.get(f"{OVERVIEW}progress/"), "#stuck b") == [
        "Wrong answer on test 2 (sample/small):",
        "Wrong answer on test 3:",
        "Wrong answer on test 4 (secret/<b>03):",
    ]


@first_in_gate(
    ("outputs", "is_asked"),
    [
        (["7\n", "7", " 7 \n\n"], True),
        (["7", "7"], False),
        (["7", "7", "8"], False),
        (["", "", ""], False),
        (["7", "7", "7", "8", "9", None], False),
    ],
    ids=["but for spaces", "too few", "two of three", "no output", "only half"],
)
def test_it_takes_three_programs_and_a_majority(cup, teams, outputs, is_asked):
    for team, output in zip(teams, outputs, strict=False):
        prints(cup, team, output)

    assert (QUESTION in words(cup.browser(Role.JURY).get(OVERVIEW))) is is_asked


def test_a_few_copies_of_one_program_are_not_enough(cup, teams):
    for team in teams[:4]:
        prints(cup, team, "7", source=b"print(7)")

    assert QUESTION not in words(cup.browser(Role.JURY).get(OVERVIEW))


@pytest.mark.exhaustive
def test_a_team_that_mends_the_same_mistake_ends_the_question(cup, teams):
    jury = cup.browser(Role.JURY)
    for team in teams:
        prints(cup, team, "7")
    assert QUESTION in words(jury.get(OVERVIEW))

    prints(cup, teams[0], None)

    assert QUESTION not in words(jury.get(OVERVIEW))


def test_nothing_is_read_where_too_many_tried_for_a_majority(db, django_assert_num_queries):
    with django_assert_num_queries(0):
        assert doubt_about(uuid4(), None, tried=2 * MOST_TRIES) is None
