"""The jury takes a power cut out of a contest's clock."""

import re
from datetime import timedelta

import pytest

from config.shared.database import database_now
from contests.models import Activity, Interruption
from contests.pools import routing
from contests.schedule.clock_changes import Interrupt, TakeBack
from contests.schedule.store import change_times
from judging.errors import NotFound
from tests import factories
from tests.factories import ActivityFactory, RoundFactory
from tests.support.pages.reading import OTHER_DAY, links, told, words

pytestmark = pytest.mark.django_db
HOUR, MINUTE = timedelta(hours=1), timedelta(minutes=1)


def cut(start, begins=60, ends=80):
    """Return what the form says of an interruption in these minutes of the contest."""
    return {
        "starts_at": f"{start + begins * MINUTE:%Y-%m-%dT%H:%M}",
        "ends_at": f"{start + ends * MINUTE:%Y-%m-%dT%H:%M}",
        "reason": "power cut",
    }


@pytest.fixture
def contest(db):
    """A contest of five hours whose last half hour has begun: its scoreboard is frozen."""
    return at(database_now() - 270 * MINUTE)


def at(start):
    start = start.replace(second=0, microsecond=0)
    times = {"opens_at": start, "closes_at": start + 5 * HOUR, "freeze_at": start + 4 * HOUR, "thaw_at": start + 6 * HOUR}
    return ActivityFactory(slug="cup", **times)


def act(client, contest, name, said):
    return client.post(f"/admin/contests/activity/{contest.id}/{name}/", said)


def test_the_clock_stands_still_and_the_contest_ends_later(client, contest):
    start = contest.opens_at

    act(client, contest, "interrupt", cut(start) | {"ends_later": "on"})

    assert told(client)[0].startswith("20 minutes do not count, and the contest ends later. The scoreboard stays frozen until")
    contest.refresh_from_db()
    assert (contest.closes_at - start, contest.thaw_at - start) == (5 * HOUR + 20 * MINUTE, 6 * HOUR + 20 * MINUTE)
    assert contest.freeze_at == start + 4 * HOUR, "a freeze that has begun stays"
    assert "power cut" in words(client.get("/admin/contest/cup/settings/"))


def taken_back(client, contest, **said):
    return act(client, contest, "take-back", {"interruption": contest.interruptions.get().id, "reason": "it was another hall"} | said)


def test_an_interruption_is_taken_back_and_the_end_with_it(client, contest):
    start, end, thaw = contest.opens_at, contest.closes_at, contest.thaw_at
    act(client, contest, "interrupt", cut(start) | {"ends_later": "on"})

    taken_back(client, contest, ends_sooner="on")

    assert told(client)[-1].startswith("Its time counts again, and the contest ends sooner.")
    assert not contest.interruptions.exists()
    contest.refresh_from_db()
    assert (contest.closes_at, contest.thaw_at) == (end, thaw)


def test_an_interruption_is_taken_back_once_by_two_directors(contest):
    begins = contest.opens_at + HOUR
    change_times(contest.id, Interrupt(begins, begins + 5 * MINUTE, "power cut", ends_later=True))
    back = TakeBack(Interruption.objects.get().id, ends_sooner=True)
    change_times(contest.id, back)

    with pytest.raises(NotFound):
        change_times(contest.id, back)

    assert Activity.objects.get().closes_at == contest.closes_at


def test_results_that_everybody_saw_are_not_hidden_when_an_interruption_is_taken_back(client):
    contest = at(database_now() - 230 * MINUTE)
    act(client, contest, "interrupt", cut(contest.opens_at))
    before = database_now()

    taken_back(client, contest, ends_sooner="on")

    frozen = Activity.objects.get().freeze_at
    assert frozen
    assert frozen >= before


def test_the_end_may_stay_when_an_interruption_is_taken_back(client, contest):
    act(client, contest, "interrupt", cut(contest.opens_at))

    taken_back(client, contest)

    assert not contest.interruptions.exists()
    assert Activity.objects.get().closes_at == contest.closes_at


def test_taking_an_interruption_back_does_not_end_a_contest_in_the_past(client, contest):
    act(client, contest, "interrupt", cut(contest.opens_at, 60, 100))

    answer = taken_back(client, contest, ends_sooner="on")

    assert "Cup would have ended already." in words(answer)
    assert contest.interruptions.exists()


@pytest.mark.parametrize(
    ("minutes", "said", "refusal"),
    [
        ((60, 60), {}, "This must be later than the first time."),
        ((-1, 20), {}, "The contest had not started then."),
        ((300, 310), {}, "The contest has ended by then."),
        ((60, 80), {"starts_at": ""}, "This field is required."),
        ((60, 80), {"reason": "x" * 201}, "at most 200 characters"),
    ],
)
def test_times_outside_of_the_contest_are_refused_in_the_form_s_own_words(client, contest, minutes, said, refusal):
    answer = act(client, contest, "interrupt", cut(contest.opens_at, *minutes) | said)

    assert refusal in words(answer)
    assert not contest.interruptions.exists()


@pytest.mark.parametrize("year", ["0001", "9999"])
def test_a_year_in_which_no_contest_is_is_refused(client, contest, year):
    start = contest.opens_at
    act(client, contest, "interrupt", cut(start, begins=260, ends=290))
    far = f"{year}-12-31T23:59"
    times = {"title": "Cup", "opens_at": far, "length": "5:00", "reason": "typo"}

    refused = [
        act(client, contest, "interrupt", cut(start) | {"ends_at": far, "ends_later": "on"}),
        act(client, contest, "go-on", {"ends_at": far, "moves_end": "on", "reason": "typo"}),
        act(client, contest, "change-times", times),
    ]

    assert all("Is this the right year?" in words(answer) for answer in refused)


def test_no_time_is_taken_out_twice(client, contest):
    for minutes in ((60, 80), (79, 90), (80, 90)):
        act(client, contest, "interrupt", cut(contest.opens_at, *minutes))

    assert contest.interruptions.count() == 2


def test_who_looks_for_other_times_finds_how_to_stop_the_clock(client, contest):
    address = f"/admin/contests/activity/{contest.id}"

    assert f"{address}/interrupt/" in links(client.get(f"{address}/change-times/"))


def test_the_overview_says_until_when_the_clock_is_stopped_and_then_for_how_long_it_was(client, contest, clock):
    start = contest.opens_at
    routing.assign(RoundFactory(activity=contest), factories.work().problem, slug="A")
    Activity.objects.update(enrolment_open=True)
    act(client, contest, "interrupt", cut(start, 260, 280) | {"ends_later": "on"})

    stopped = words(client.get("/admin/contest/cup/"))
    clock.forward(minutes=15)

    assert "0:40:00 left Contest time 4:20" in stopped
    assert re.search(rf"Clock stopped until {OTHER_DAY}{start + 280 * MINUTE:%H:%M} UTC \(power cut\)", stopped)
    assert "20 min taken out (power cut)" in words(client.get("/admin/contest/cup/"))


@pytest.mark.parametrize("minutes", [265, 300])
def test_the_clock_goes_on_earlier_or_later_than_was_thought(client, contest, minutes):
    start = contest.opens_at
    act(client, contest, "interrupt", cut(start, 260, 280) | {"ends_later": "on"})

    act(client, contest, "go-on", {"ends_at": cut(start, ends=minutes)["ends_at"], "moves_end": "on", "reason": "power is back"})

    contest.refresh_from_db()
    assert contest.interruptions.get().ends_at == start + minutes * MINUTE
    assert contest.closes_at == start + (300 + minutes - 260) * MINUTE


def test_a_clock_that_runs_cannot_go_on(client, contest):
    act(client, contest, "interrupt", cut(contest.opens_at))

    answer = act(client, contest, "go-on", {"ends_at": cut(contest.opens_at, ends=90)["ends_at"], "reason": "too late"})

    assert "The contest's clock runs again already." in words(answer)


def parts(contest, *hours):
    """Give the contest parts that begin and end so many hours after its start; None: with the contest."""
    times = [[None if hour is None else contest.opens_at + hour * HOUR for hour in pair] for pair in hours]
    for place, (opens, closes) in enumerate(times, 1):
        RoundFactory(activity=contest, title=f"Part {place}", position=place, opens_at=opens, closes_at=closes)


def ends(contest):
    return [at and at - contest.opens_at for at in contest.rounds.order_by("position").values_list("closes_at", flat=True)]


def test_parts_with_an_end_of_their_own_end_later_too_unless_they_are_over(client, contest):
    parts(contest, (None, 2), (None, 5), (2, None))

    act(client, contest, "interrupt", cut(contest.opens_at) | {"ends_later": "on"})
    assert ends(contest) == [2 * HOUR, 5 * HOUR + 20 * MINUTE, None]

    taken_back(client, contest, ends_sooner="on")
    assert ends(contest) == [2 * HOUR, 5 * HOUR, None]


def test_no_part_ends_in_the_past_or_before_its_start_when_an_interruption_is_taken_back(client, contest):
    act(client, contest, "interrupt", cut(contest.opens_at) | {"ends_later": "on"})
    for hours in ((None, 4.6), (4.8, 5)):
        contest.rounds.all().delete()
        parts(contest, hours)

        answer = taken_back(client, contest, ends_sooner="on")

        assert "Part 1 would" in words(answer)
        assert contest.interruptions.exists()


def test_a_part_that_ends_with_the_contest_still_does_when_its_times_change(client, contest):
    parts(contest, (0, 5), (1, 4))

    act(
        client,
        contest,
        "change-times",
        {"title": "Cup", "opens_at": f"{contest.opens_at:%Y-%m-%dT%H:%M}", "length": "5:30", "reason": "late"},
    )

    assert Activity.objects.get().closes_at == contest.opens_at + 5.5 * HOUR
    assert ends(contest) == [None, 4 * HOUR]
