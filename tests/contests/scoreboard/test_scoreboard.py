"""The public scoreboard, through its address."""

from datetime import timedelta

import pytest
from django.test import Client

from config.shared.database import database_now
from contests.features.clarifications import questions as clarifications
from contests.models import Activity, Participant
from contests.pools.routing import assign
from contests.visibility.access import Role
from judging import queue
from judging.queue import Report
from tests import factories
from tests.factories import ActivityFactory, ParticipantFactory, RoundFactory, UserFactory
from tests.support.harness.levels import first_in_gate
from tests.support.jobs.ledger import damage
from tests.support.pages.reading import elements, links, texts, words

pytestmark = pytest.mark.django_db(transaction=True)


@pytest.fixture
def contest(transactional_db):
    now = database_now()
    return ActivityFactory(slug="finals", public=True, opens_at=now - timedelta(minutes=90), closes_at=now + timedelta(minutes=90))


@pytest.fixture
def problem(contest):
    work = factories.work()
    return assign(RoundFactory(activity=contest), work.problem, slug="A")


@pytest.fixture
def team(contest):
    return ParticipantFactory(activity=contest, user__username="sailors", name="Segfault Sailors", affiliation="TU Lindau")


def solved(problem, team):
    """The team's accepted submission, through the queue."""
    queue.submit(
        queue.NewSubmission(lane=problem.lane_id, version=problem.problem.versions.get().id, files=(), author=team.id, organization=None),
        actor="user:1",
    )
    box = factories.box()
    job = queue.claim(box.id)
    assert isinstance(job, queue.ClaimedJob)
    queue.report(job.row.id, Report(verdict="Accepted"), token=job.row.token, runner=box.id)


def board(contest, client=None, **headers):
    return (client or Client()).get(f"/contests/{contest.slug}/scoreboard", headers=headers)


@pytest.mark.quick
def test_everybody_sees_the_scoreboard_of_a_public_contest(contest, problem, team):
    solved(problem, team)

    page = words(board(contest))

    assert "Segfault Sailors" in page
    assert "A, solved at minute 90, first to solve" in page


def test_before_the_first_solve_there_are_teams_and_no_places(contest, problem, team):
    before = board(contest)
    solved(problem, team)
    after = board(contest)

    assert "No problem solved yet" in words(before)
    assert "Segfault Sailors" in words(before)
    assert texts(before, "td.rank") == [""]
    assert "No problem solved yet" not in words(after)
    assert texts(after, "td.rank") == ["1"]


@first_in_gate(("problems", "columns", "said"), [(11, 2, "1 to 60 of 61"), (12, 1, "1 to 30 of 61")])
def test_a_hall_shows_two_columns_of_thirty_teams_or_one_where_names_need_the_room(contest, problem, problems, columns, said):
    for letter in "BCDEFGHIJKL"[: problems - 1]:
        assign(problem.round, problem.problem, slug=letter)
    ParticipantFactory.create_batch(61, activity=contest)

    page = Client().get(f"/contests/{contest.slug}/hall")

    assert len(elements(page, "table")) == columns
    assert said in words(page)


def test_a_contest_that_is_not_public_is_unknown_to_other_accounts_and_known_to_its_teams(contest, team):
    Activity.objects.update(public=False)
    client, other = Client(), Client()
    client.force_login(team.user)
    other.force_login(UserFactory())

    assert board(contest, other).status_code == 404
    assert board(contest, client).status_code == 200


@pytest.mark.parametrize("address", ["/contests/finals", "/contests/finals/scoreboard?group=a%20b", "/contests/finals/problems/A"])
def test_the_address_of_a_contest_that_is_not_public_leads_through_the_login_to_that_page(contest, problem, team, address):
    Activity.objects.update(public=False)
    Participant.objects.update(groups=["a b"])
    team.user.set_password("seven otters swim")
    team.user.save()
    client = Client()

    login = client.get(address, follow=True)
    form = {"next": login.context["next"], "username": "sailors", "password": "seven otters swim"}
    led = client.post("/login", form)

    assert led["Location"] == address
    assert client.get(address).status_code == 200


def test_a_stranger_gets_the_same_answer_whether_the_contest_exists_or_not(contest, problem):
    Activity.objects.update(public=False)
    stranger = Client()

    for door in ("", "/scoreboard", "/hall", "/problems/A", "/colors.css", "/clarifications", "/submissions", "/practice"):
        for method in ("get", "head", "post"):
            real, none = (getattr(stranger, method)(f"/contests/{slug}{door}") for slug in ("finals", "nothing"))

            told = [(answer.status_code, answer.get("Location", "").replace("nothing", "finals")) for answer in (real, none)]
            assert told[0] == told[1], (method, door)


@pytest.fixture
def new_minute(clock):
    """Begin a minute by the database's clock: a scoreboard's tag is good for one."""
    clock.forward(seconds=60 - clock.now().second)


def test_the_page_is_not_sent_again_until_something_changes(new_minute, contest, problem, team):
    tag = board(contest)["ETag"]
    assert board(contest, **{"If-None-Match": tag}).status_code == 304

    solved(problem, team)

    assert board(contest, **{"If-None-Match": tag}).status_code == 200


def test_a_team_that_gets_another_name_has_it_on_the_scoreboard(contest, problem, team):
    before = board(contest)

    Participant.objects.update(name="Stack Sailors")

    after = words(board(contest, **{"If-None-Match": before["ETag"]}))
    assert "Segfault Sailors" in words(before)
    assert "Stack Sailors" in after


def test_from_the_freeze_on_the_public_sees_a_try_and_the_team_its_result(contest, problem, team):
    Activity.objects.update(freeze_at=database_now() - timedelta(minutes=1))
    solved(problem, team)
    client = Client()
    client.force_login(team.user)

    assert "A, 1 try waiting" in words(board(contest))
    own = words(board(contest, client))
    assert "A, solved at minute 90" in own
    assert "minute 90, first to solve" not in own


def test_in_the_freeze_earlier_wrong_tries_stay_beside_the_new_one(cup):
    cup.at("frozen")
    for _ in range(2):
        cup.judged(cup.ravens, "Wrong answer")
    damage("UPDATE judging_submission SET created_at = created_at - interval '2 hours'")
    cup.sent(cup.ravens, b"print(2)")

    page = words(Client().get(SCOREBOARD))

    assert "?1 −2" in page  # noqa: RUF001
    assert "A, 1 try waiting, after 2 wrong tries" in page


SCOREBOARD = "/contests/cup/scoreboard"


def is_unchanged(client, tag, **headers) -> bool:
    """Return True if a browser that has this page is told to keep it."""
    return client.get(SCOREBOARD, headers={"If-None-Match": tag} | headers).status_code == 304


def test_in_the_freeze_not_even_the_tag_tells_that_something_was_judged(new_minute, cup):
    cup.at("frozen")
    cup.sent(cup.otters)
    tag = Client().get(SCOREBOARD)["ETag"]

    cup.judge("Accepted")

    assert is_unchanged(Client(), tag)
    assert is_unchanged(Client(), f"W/{tag}")


def test_a_corrected_reason_for_added_minutes_is_seen_at_once(new_minute, cup):
    cup.at("running")
    Participant.objects.filter(id=cup.otters.id).update(penalty_minutes=15, penalty_reason="Nose")
    tag = Client().get(SCOREBOARD)["ETag"]
    assert is_unchanged(Client(), tag)

    Participant.objects.filter(id=cup.otters.id).update(penalty_reason="Noise")

    page = Client().get(SCOREBOARD, headers={"If-None-Match": tag})
    assert "the jury added 15 min (Noise)" in texts(page, ".penalty")[0]


def test_in_the_freeze_a_team_gets_a_new_page_when_its_own_result_is_there(cup):
    cup.at("frozen")
    cup.sent(cup.ravens)
    team = cup.browser(Role.TEAM)
    tag = team.get(SCOREBOARD)["ETag"]

    cup.judge("Accepted")

    assert not is_unchanged(team, tag)


def speaks_german(cup, team):
    team.cookies["django_language"] = "de"


def likes_it_dark(cup, team):
    team.post("/theme", {"theme": "dark"})


def logs_in_again(cup, team):
    team.cookies["csrftoken"] = "b" * 32  # as a login sets it; the old page's forms would be refused


def is_told_something(cup, team):
    clarifications.announce(cup.activity, "Sums fit into 64 bits.", by="user:1")


@pytest.mark.parametrize("event", [speaks_german, likes_it_dark, logs_in_again, is_told_something])
def test_a_browser_does_not_keep_a_page_that_would_look_different_now(cup, event):
    cup.at("running")
    team = cup.browser(Role.TEAM)
    tag = team.get(SCOREBOARD)["ETag"]

    event(cup, team)

    assert not is_unchanged(team, tag)


def test_final_results_can_be_read_by_everybody_and_their_file_by_teams(cup):
    cup.judged(cup.ravens, "Accepted")
    cup.at("ended, still frozen")
    team, public = cup.browser(Role.TEAM), cup.browser(Role.PUBLIC)

    before = team.get("/contests/cup/results").status_code
    cup.at("results shown")
    cup.publish(winner="<b>Ravens</b>")

    assert before == 404
    assert "/contests/cup/results" in links(public.get("/contests/cup/scoreboard"))
    assert "/contests/cup/results" in links(team.get("/contests/cup"))
    shown, own = public.get("/contests/cup/results"), team.get("/contests/cup/results").content.decode()
    assert "Confirmed by the jury on" in words(shown)
    assert "1 <b>Ravens</b> 1 0" in words(shown)
    assert "<b>Ravens" not in shown.content.decode()
    assert "/publications/1" in own
    assert "/publications/1" not in shown.content.decode()
