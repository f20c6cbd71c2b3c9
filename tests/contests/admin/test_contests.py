"""Operators make and change contests."""

import pytest

from contests.models import Activity, Assignment
from contests.pools import routing, usage
from judging.models import Lane
from runners.models import Pool, Runner
from tests import factories
from tests.factories import ActivityFactory, ParticipantFactory, PoolFactory, RoundFactory
from tests.support.pages.reading import told, words

pytestmark = pytest.mark.django_db
ACTIVITIES, ROUNDS, ASSIGNMENTS = "/admin/contests/activity/", "/admin/contests/round/", "/admin/contests/assignment/"


@pytest.fixture
def contest():
    """An activity with one round and one assignment: (activity, round, assignment)."""
    activity = ActivityFactory(slug="finals", pools=["hall-a"])
    main = RoundFactory(activity=activity)
    return activity, main, routing.assign(main, factories.work(slug="sum").problem, slug="A")


def pools_of(assignment):
    return Lane.objects.get(assignment=assignment).pools


def no_rounds(**more):
    return {"rounds-TOTAL_FORMS": 0, "rounds-INITIAL_FORMS": 0} | more


@pytest.mark.quick
def test_a_new_contest_needs_a_name_and_a_time_and_can_be_given_machine_groups_until_it_has_problems(client):
    made = client.post(f"{ACTIVITIES}add/", {"title": "Finals", "opens_at": "2027-01-02T10:00", "length": "5:00", "freeze": "60"})
    contest = Activity.objects.get()
    said = {"slug": "final", "title": "Finals", "pools": " Hall-A , hall-b", "priority": 1, "grain": "submission"}
    times = {"opens_at": "2027-01-02T10:00", "closes_at": "2027-01-02T15:00"}
    client.post(f"{ACTIVITIES}{contest.id}/change/", no_rounds(**said, **times))

    assert made.headers["Location"] == "/admin/contest/finals/"
    assert (str(contest.closes_at), str(contest.freeze_at)) == ("2027-01-02 15:00:00+00:00", "2027-01-02 14:00:00+00:00")
    contest.refresh_from_db()
    assert (contest.slug, contest.pools) == ("final", ["hall-a", "hall-b"])


@pytest.mark.parametrize(
    ("said", "words_"),
    [
        ({"length": "0"}, "Write hours and minutes, such as 5:00."),
        ({"length": "half a day"}, "Write hours and minutes, such as 5:00."),
        ({"length": "90"}, "Write 1:30 for 90 minutes, or 90:00 for 90 hours."),
        ({"length": "1:00", "freeze": "60"}, "The freeze must be shorter than the contest."),
        ({"opens_at": ""}, "This field is required."),
    ],
)
def test_times_that_cannot_be_are_refused_in_the_form_s_own_words(client, said, words_):
    answer = client.post(f"{ACTIVITIES}add/", {"title": "Finals", "opens_at": "2027-01-02T10:00", "length": "5:00"} | said)

    assert words_ in words(answer)
    assert not Activity.objects.exists()


def test_a_contest_made_by_mistake_is_deleted_until_something_was_sent(client, contest):
    activity, _, assignment = contest
    lane = Lane.objects.get(assignment=assignment)
    team = factories.ParticipantFactory(activity=activity)
    factories.submission(factories.Work(assignment.problem, assignment.problem.versions.get(), lane), author=team.id)
    empty = ActivityFactory(slug="typo", title="Fnials")
    routing.assign(RoundFactory(activity=empty), assignment.problem, slug="A")

    answers = [client.post(f"{ACTIVITIES}{one.id}/remove/", {"reason": "made twice"}, follow=True) for one in (activity, empty)]

    assert list(Activity.objects.values_list("slug", flat=True)) == ["finals"]
    assert "Finals stays: teams sent submissions to it" in words(answers[0])


def test_other_pools_reach_the_lanes_at_once(client, contest):
    activity, _, assignment = contest

    client.post(f"{ACTIVITIES}{activity.id}/retag/", {"more": "hall-b", "reason": "power cut", "anyway": "on"})

    assert pools_of(assignment) == ["hall-b"]
    assert told(client) == ["Finals is judged in hall-b now."]


def test_a_round_s_own_pools_win(client, contest):
    _, main, assignment = contest

    client.post(f"{ROUNDS}{main.id}/retag/", {"more": "hall-c", "reason": "its own room", "anyway": "on"})
    own = pools_of(assignment)
    client.post(f"{ROUNDS}{main.id}/retag/", {"reason": "back", "anyway": "on"})

    assert own == ["hall-c"]
    assert pools_of(assignment) == ["hall-a"]


def test_pools_that_strand_waiting_work_have_to_be_confirmed(client, contest):
    activity, _, assignment = contest
    lane = Lane.objects.get(assignment=assignment)
    factories.submission(factories.Work(assignment.problem, assignment.problem.versions.get(), lane))

    asked = client.post(f"{ACTIVITIES}{activity.id}/retag/", {"more": "attic", "reason": "try"})

    assert "No runner would be left to judge Finals." in words(asked)
    assert pools_of(assignment) == ["hall-a"]


def test_two_parts_cannot_have_a_problem_with_the_same_letter(client, contest):
    activity, _, first = contest
    second = RoundFactory(activity=activity, position=2, title="Afternoon")
    elsewhere = RoundFactory()
    new = {"problem": factories.work(slug="product").problem.id, "position": 1}

    refused = client.post(f"{ASSIGNMENTS}add/", new | {"round": second.id, "slug": "a"})
    for part, letter in ((second, "B"), (elsewhere, "A")):
        client.post(f"{ASSIGNMENTS}add/", new | {"round": part.id, "slug": letter})
    renamed = client.post(f"{ASSIGNMENTS}{second.assignments.get().id}/change/", {"slug": "A", "position": 1})
    client.post(f"{ASSIGNMENTS}{first.id}/change/", {"slug": "A", "position": 3})

    assert f"{first.problem.title} is problem A already." in words(refused)
    assert f"{first.problem.title} is problem A already." in words(renamed)
    assert list(second.assignments.values_list("slug", flat=True)) == ["B"]
    assert list(elsewhere.assignments.values_list("slug", flat=True)) == ["A"]
    assert Assignment.objects.get(id=first.id).position == 3


def test_editing_an_activity_leaves_its_pools_alone(client, contest):
    activity, main, _ = contest
    form: dict[str, object] = {"title": "World finals", "pools": "attic", "slug": "other"}
    form |= {"rounds-TOTAL_FORMS": 1, "rounds-INITIAL_FORMS": 1, "rounds-0-id": main.id, "rounds-0-activity": activity.id}

    client.post(f"{ACTIVITIES}{activity.id}/change/", form | {"rounds-0-position": 1, "rounds-0-title": "Morning"})

    activity.refresh_from_db()
    main.refresh_from_db()
    assert (activity.title, activity.slug, activity.pools, main.title) == ("World finals", "finals", ["hall-a"], "Morning")


def test_assigning_a_problem_makes_its_lane(client, contest):
    _, main, _ = contest
    problem = factories.work(slug="paths").problem
    config = '{ "limits": {"timeMs": 1000} }'

    client.post(f"{ASSIGNMENTS}add/", {"round": main.id, "problem": problem.id, "slug": "B", "position": 2, "config": config})

    made = Assignment.objects.get(slug="B")
    assert (made.lane.pools, made.lane.config) == (["hall-a"], '{"limits":{"timeMs":1000}}')


@pytest.mark.parametrize(
    ("config", "refusal"), [("{", "is not JSON"), ("[1]", "is not a JSON object"), ('{"a":"' + "x" * 300_000 + '"}', "compact UTF-8 JSON")]
)
def test_a_configuration_is_refused_in_words(client, contest, config, refusal):
    _, main, _ = contest
    problem = factories.work().problem

    answer = client.post(f"{ASSIGNMENTS}add/", {"round": main.id, "problem": problem.id, "slug": "B", "position": 2, "config": config})

    assert refusal in words(answer)
    assert not Assignment.objects.filter(slug="B").exists()


def test_another_configuration_is_what_the_next_claim_carries(client, contest):
    *_, assignment = contest

    client.post(f"{ASSIGNMENTS}{assignment.id}/change/", {"slug": "A", "position": 1, "config": '{"x":1}'})

    assert Lane.objects.get(assignment=assignment).config == '{"x":1}'


def test_a_version_of_another_problem_is_not_pinned(client, contest):
    *_, assignment = contest
    other = factories.work().version

    answer = client.post(f"{ASSIGNMENTS}{assignment.id}/change/", {"slug": "A", "position": 1, "version": other.id})

    assert "This version belongs to another problem." in words(answer)


def test_jobs_and_submissions_are_filtered_by_activity(client, contest):
    activity, _, assignment = contest
    inside = factories.submission(factories.Work(assignment.problem, assignment.problem.versions.get(), assignment.lane))
    outside = factories.submission()

    for address, ids in (("job", (inside.job, outside.job)), ("submission", (inside.submission, outside.submission))):
        page = client.get(f"/admin/judging/{address}/?lane__assignment__round__activity__id__exact={activity.id}")
        assert [row.id for row in page.context["cl"].result_list] == [ids[0]]


def test_a_list_says_who_sent_what_where(client, contest):
    activity, _, assignment = contest
    ada = ParticipantFactory(activity=activity, name="<b>Ada</b>")
    factories.submission(factories.Work(assignment.problem, assignment.problem.versions.get(), assignment.lane), author=ada.id)

    for address in ("job", "submission"):
        page = client.get(f"/admin/judging/{address}/")
        assert "<b>Ada</b> finals / A" in words(page)
        assert "<b>Ada</b>" not in page.content.decode()


def test_an_activity_shows_how_many_runners_judge_it(client, contest):
    activity, *_ = contest
    factories.box(tags=("hall-a",))

    assert "1 runner, 0 connected" in words(client.get(f"{ACTIVITIES}{activity.id}/change/"))


def test_a_pool_shows_what_uses_it(client, contest):
    activity, *_ = contest
    box = factories.box(tags=("hall-a",))
    pool = PoolFactory(name="hall-a")

    page = words(client.get(f"/admin/runners/pool/{pool.id}/change/"))

    assert box.runner.name in page
    assert activity.title in page
    assert "1 contest " in words(client.get("/admin/runners/pool/"))


def test_renaming_a_pool_renames_it_everywhere(client, contest):
    activity, _, assignment = contest
    box = factories.box(tags=("hall-a", "fast"))
    pool = PoolFactory(name="hall-a")

    client.post(f"/admin/runners/pool/{pool.id}/rename/", {"name": "Hall-Z", "reason": "new signs"})

    activity.refresh_from_db()
    assert Runner.objects.get(id=box.id).tags == ["hall-z", "fast"]
    assert (activity.pools, pools_of(assignment)) == (["hall-z"], ["hall-z"])
    assert not Pool.objects.filter(name="hall-a").exists()


def test_renaming_to_a_name_in_use_merges_the_two(contest):
    box = factories.box(tags=("hall-a", "hall-b"))

    usage.rename("hall-a", to="hall-b")

    assert Runner.objects.get(id=box.id).tags == ["hall-b"]


def test_a_pool_is_not_renamed_to_nothing(client):
    pool = PoolFactory(name="hall-a")

    answer = client.post(f"/admin/runners/pool/{pool.id}/rename/", {"name": " hall-A ", "reason": "x"})

    assert "The new name must be another one." in words(answer)
    assert Pool.objects.filter(name="hall-a").exists()
