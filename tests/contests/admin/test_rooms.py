"""Reserving a room for one contest in one dialog, and giving it back."""

from datetime import timedelta

import pytest
from django.utils import timezone

from contests.errors import RoomTaken
from contests.models import Reservation
from contests.pools import reservation, routing, usage
from judging import queue
from judging.errors import NotFound
from judging.models import Lane
from runners.models import Pool, Runner, reserved_loans
from tests import factories
from tests.factories import ActivityFactory, PoolFactory, RoundFactory
from tests.support.pages.reading import told, words

pytestmark = pytest.mark.django_db


@pytest.fixture
def finals(db):
    """An activity with one assignment."""
    activity = ActivityFactory(slug="finals", pools=["hall-a"])
    round_ = RoundFactory(activity=activity)
    routing.assign(round_, factories.work().problem, slug="A")
    return activity


@pytest.fixture
def boxes(db):
    """Machines of three kinds of tags: hall-a, none, and two."""
    return [factories.box(name="one", tags=("hall-a",)), factories.box(name="two"), factories.box(name="three", tags=("hall-a", "gpu"))]


def tags(boxes):
    return [sorted(Runner.objects.get(id=box.id).tags) for box in boxes]


def pools(activity):
    activity.refresh_from_db()
    return (activity.pools, [lane.pools for lane in Lane.objects.filter(assignment__round__activity=activity)])


def reserve(client, activity, boxes, **more):
    said = {"pool": "room-1", "runners": [box.id for box in boxes], "reason": "finals"} | more
    return client.post(f"/admin/contests/activity/{activity.id}/reserve/", said)


@pytest.mark.exhaustive
def test_a_room_is_reserved_in_one_dialog_and_given_back_as_it_was(client, finals, boxes):
    asked = words(client.get(f"/admin/contests/activity/{finals.id}/reserve/"))
    reserve(client, finals, boxes[:2])
    reserved = (tags(boxes), pools(finals))
    said = told(client)

    client.post(f"/admin/contests/activity/{finals.id}/give-back/", {"reason": "over"})

    assert "three: gpu, hall-a" in asked
    assert said == ["2 runners judge only Finals now, as room-1."]
    assert reserved == ([["room-1"], ["room-1"], ["gpu", "hall-a"]], (["room-1"], [["room-1"]]))
    assert (tags(boxes), pools(finals)) == ([["hall-a"], [], ["gpu", "hall-a"]], (["hall-a"], [["hall-a"]]))
    assert not Reservation.objects.exists()
    assert not Pool.objects.filter(name="room-1").exists()


@pytest.mark.parametrize("name", ["room\t2", "room,2"])
def test_a_group_whose_name_cannot_be_typed_as_a_tag_is_refused_at_every_door(client, finals, boxes, name):
    reason = {"reason": "a new room"}
    client.post("/admin/runners/pool/add/", {"name": name, "architecture": "x86_64", "cpu": 1, "memory_mib": 1, "disk_mib": 1})
    asked_again = words(reserve(client, finals, boxes[:1], pool=name))
    if "," not in name:
        client.post(f"/admin/runners/runner/{boxes[0].id}/retag/", {"more": name, "anyway": "on"} | reason)
        client.post(f"/admin/contests/activity/{finals.id}/retag/", {"more": name, "anyway": "on"} | reason)
        client.post(f"/api/v1/activities/{finals.slug}/tags", {"tags": [name]}, content_type="application/json")
    PoolFactory(name="hall-a")
    client.post(f"/admin/runners/pool/{Pool.objects.get(name='hall-a').pk}/rename/", {"name": name} | reason)

    assert "cannot contain" in asked_again
    assert set(Pool.objects.values_list("name", flat=True)) <= {"hall-a", "gpu", "default"}
    assert (tags(boxes), pools(finals)) == ([["hall-a"], [], ["gpu", "hall-a"]], (["hall-a"], [["hall-a"]]))


def test_machines_of_a_room_judge_nothing_else(finals, boxes):
    factories.submission(factories.work(pools=("hall-a",)))
    reservation.reserve(finals.id, runners=[boxes[0].id], pool="room-1")

    assert isinstance(queue.claim(boxes[0].id), queue.Nothing)


def test_who_else_would_wait_for_ever_is_told_first(client, finals, boxes):
    factories.submission(factories.work(pools=("gpu",)))

    answer = reserve(client, finals, boxes)

    assert "No runner would be left for the waiting jobs of the type standard-io@1 in gpu" in words(answer)
    assert not Reservation.objects.exists()
    reserve(client, finals, boxes, anyway="on")
    assert reserved_loans().count() == 3


def test_every_contest_that_would_have_no_machine_is_named_first(client, finals, boxes):
    for slug, minutes in (("mirror", 60), ("over", -60)):
        contest = ActivityFactory(slug=slug, closes_at=timezone.now() + timedelta(minutes=minutes))
        routing.assign(RoundFactory(activity=contest), factories.work().problem, slug="A")

    answer = words(reserve(client, finals, boxes))

    assert "No runner would be left to judge Mirror." in answer
    assert "judge Over" not in answer
    assert not Reservation.objects.exists()


def test_a_room_in_which_the_activity_cannot_be_judged_is_told_first(client, finals):
    other = factories.box(problem_types=("output-only@1",))

    assert "No runner would be left to judge Finals." in words(reserve(client, finals, [other]))


def test_a_crash_reserves_nothing_and_it_can_be_said_again(finals, boxes, monkeypatch):
    monkeypatch.setattr(reservation, "retag_activity", lambda *_, **__: (_ for _ in ()).throw(SystemExit))
    with pytest.raises(SystemExit):
        reservation.reserve(finals.id, runners=[boxes[0].id], pool="room-1")
    monkeypatch.undo()
    assert (tags(boxes[:1]), Reservation.objects.count()) == ([["hall-a"]], 0)

    reservation.reserve(finals.id, runners=[boxes[0].id], pool="room-1")
    reservation.give_back(finals.id)

    assert (tags(boxes[:1]), pools(finals)) == ([["hall-a"]], (["hall-a"], [["hall-a"]]))


def test_what_was_retagged_meanwhile_keeps_its_new_pools_and_regains_its_own(finals, boxes):
    reservation.reserve(finals.id, runners=[boxes[0].id, boxes[1].id], pool="room-1")
    queue.retag(boxes[0].id, tags=["room-1", "new"])
    routing.retag_activity(finals.id, pools=["room-1", "default"])

    reservation.give_back(finals.id)

    assert tags(boxes[:2]) == [["hall-a", "new"], []]
    assert pools(finals) == (["default", "hall-a"], [["default", "hall-a"]])


def test_a_machine_is_in_one_room_only(finals, boxes):
    other = ActivityFactory()
    reservation.reserve(finals.id, runners=[boxes[0].id], pool="room-1")

    with pytest.raises(RoomTaken):
        reservation.reserve(other.id, runners=[boxes[0].id], pool="room-2")
    with pytest.raises(RoomTaken):
        reservation.reserve(other.id, runners=[boxes[1].id], pool="room-1")
    with pytest.raises(RoomTaken):
        reservation.reserve(other.id, runners=[boxes[1].id], pool="hall-a")
    with pytest.raises(RoomTaken):
        reservation.reserve(other.id, runners=[factories.pending_box().id], pool="room-2")
    assert Reservation.objects.count() == 1


def test_a_revoked_machine_goes_back_too_so_that_its_successor_finds_its_pools(finals, boxes):
    reservation.reserve(finals.id, runners=[boxes[0].id], pool="room-1")
    queue.revoke(boxes[0].id, by="user:1", reason="lost")

    reservation.give_back(finals.id)

    assert tags(boxes[:1]) == [["hall-a"]]


def test_nothing_is_given_back_twice(client, finals):
    with pytest.raises(NotFound):
        reservation.give_back(finals.id)
    answer = client.post(f"/admin/contests/activity/{finals.id}/give-back/", {"reason": "again"})

    assert "no runners that you can give back" in words(answer)


def test_reserving_needs_its_permission(staff, finals, boxes):
    assert reserve(staff("contests.view_activity", "contests.retag_activity"), finals, boxes).status_code == 403
    assert not Reservation.objects.exists()


@pytest.fixture
def room(finals, boxes):
    """The first two machines, reserved as room-1."""
    return reservation.reserve(finals.id, runners=[box.id for box in boxes[:2]], pool="room-1")


def test_a_reserved_room_keeps_its_reservation_under_another_name(finals, boxes, room):
    usage.rename("room-1", to="aula")
    renamed = (tags(boxes), pools(finals), Reservation.objects.get().pool)

    assert reservation.give_back(finals.id) == "aula"
    assert renamed == ([["aula"], ["aula"], ["gpu", "hall-a"]], (["aula"], [["aula"]]), "aula")
    assert (tags(boxes), pools(finals)) == ([["hall-a"], [], ["gpu", "hall-a"]], (["hall-a"], [["hall-a"]]))


def test_what_is_to_be_given_back_follows_a_pool_to_its_new_name(finals, boxes, room):
    usage.rename("hall-a", to="hall-z")

    reservation.give_back(finals.id)

    assert (tags(boxes), pools(finals)) == ([["hall-z"], [], ["gpu", "hall-z"]], (["hall-z"], [["hall-z"]]))
    assert not Pool.objects.filter(name="hall-a").exists()


@pytest.mark.parametrize(("old", "new"), [("hall-a", "room-1"), ("room-1", "hall-a"), ("room-1", "default")])
def test_a_reserved_room_never_becomes_one_with_another_pool(client, room, boxes, old, new):
    pool = PoolFactory(name=old)
    before = (tags(boxes), pools(room.activity))

    asked = words(client.get(f"/admin/runners/pool/{pool.id}/rename/"))
    refused = words(client.post(f"/admin/runners/pool/{pool.id}/rename/", {"name": new, "reason": "new signs"}))

    assert ("reserved for Finals" in asked) is (old == "room-1")
    assert "reserved" in refused
    assert (tags(boxes), pools(room.activity)) == before
    assert Reservation.objects.get().pool == "room-1"


def test_a_rename_that_was_cut_off_is_finished_by_saying_it_again(finals, boxes, room, monkeypatch):
    def cut(*_):
        raise ConnectionError

    with monkeypatch.context() as patched:
        patched.setattr(usage, "_rename_reserved", cut)
        with pytest.raises(ConnectionError):
            usage.rename("room-1", to="aula")

    usage.rename("room-1", to="aula")

    assert Reservation.objects.get().pool == "aula"
    assert reservation.give_back(finals.id) == "aula"
    assert pools(finals) == (["hall-a"], [["hall-a"]])


def test_a_pool_that_runners_will_return_to_cannot_be_reserved(finals, boxes):
    reservation.reserve(finals.id, runners=[boxes[2].id], pool="room-1")

    with pytest.raises(RoomTaken):
        reservation.reserve(ActivityFactory().id, runners=[boxes[1].id], pool="gpu")


def test_a_runner_and_a_part_that_joined_by_hand_leave_with_the_others(client, finals, boxes, room):
    queue.retag(boxes[2].id, tags=["room-1"])
    routing.retag_round(finals.rounds.get().id, pools=["room-1"])
    page = words(client.get(f"/admin/runners/runner/{boxes[2].id}/change/"))

    reservation.give_back(finals.id)

    assert "Reserved for Finals. It goes back to gpu, hall-a." in page
    assert (tags(boxes[2:]), pools(finals)) == ([["gpu", "hall-a"]], (["hall-a"], [["hall-a"]]))


@pytest.mark.parametrize("door", ["page", "api"])
def test_no_key_joins_a_reserved_pool_by_its_own_choice(client, room, door):
    key = factories.pending_box(tags=("room-1", "gpu"))

    if door == "page":
        client.post(f"/admin/runners/runner/{key.id}/approve/", {"compared": "on"})
    else:
        client.post(f"/api/v1/runners/{key.id}/approve")

    assert Runner.objects.values_list("state", "tags").get(id=key.id) == ("approved", ["gpu"])


def test_an_operator_can_put_a_pending_key_into_a_reserved_pool(room):
    key = factories.pending_box()
    queue.retag(key.id, tags=["room-1"])

    queue.approve(key.id)

    assert tags([key]) == [["room-1"]]


def test_approve_names_the_pools_that_a_key_asks_for_and_their_contests(client, finals):
    key = factories.pending_box(tags=("hall-a",))

    asked = words(client.get(f"/admin/runners/runner/{key.id}/approve/"))

    assert "It asks for hall-a. There it can read the tests of Finals." in asked
