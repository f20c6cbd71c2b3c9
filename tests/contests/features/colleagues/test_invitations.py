"""A link makes one account a teacher of one class, and she gets no account that belongs elsewhere."""

import pytest
from django.contrib.auth.models import Group, Permission, User
from django.test import Client

from config.shared.limit import Limit
from contests.accounts.ownership import owned, set_owner
from contests.models import Assignment, Colleague, ContestOptions, Invitation, Participant, PracticeCopy
from contests.pools.routing import assign
from contests.schedule import practice, prepare
from contests.visibility.lookups import limit_of
from tests.factories import ActivityFactory, OrganizationFactory, ParticipantFactory, RoundFactory, StaffFactory, UserFactory, logged_in
from tests.support.pages.open_forms import OpenForm, form_with, values_in
from tests.support.pages.reading import attributes, links, texts, words
from tests.support.problems.writing import Form
from tests.support.scenes.classes import as_class
from tests.support.scenes.colleagues import PASSWORD, accepting, invite

SETTINGS = "/admin/contest/cup/settings/"


@pytest.fixture
def lesson(cup):
    return as_class(cup).activity


def other_class(slug="other"):
    other = ActivityFactory(slug=slug, title="Other class")
    ContestOptions.objects.create(activity=other, kind="class")
    return other


def press(teacher, label):
    [address] = links(teacher.get(SETTINGS), label)
    OpenForm(teacher, address).save()


@pytest.mark.quick
def test_a_link_works_once_and_is_kept_nowhere(lesson, client):
    link = invite(client, lesson)
    token = link.rpartition("/")[2]
    assert token not in str(Invitation.objects.values().get())
    assert token not in client.get(f"/admin/contests/activity/{lesson.id}/history/").content.decode()

    taken = Client().post(link, {"username": "RAVENS", "password1": PASSWORD, "password2": PASSWORD})
    colleague = accepting(link)

    assert "already exists" in words(taken)
    assert "Second teacher logs in as second" in words(colleague.get(SETTINGS))
    again = Client().post(link, {"username": "third", "password1": PASSWORD, "password2": PASSWORD})
    assert again.status_code == 404
    assert not User.objects.filter(username="third").exists()


def test_a_link_that_was_withdrawn_or_has_expired_opens_nothing(lesson, client, clock):
    withdrawn = invite(client, lesson)
    press(client, "Withdraw the link")
    old = invite(client, lesson)
    assert [Client().get(link).status_code for link in (withdrawn, old)] == [404, 200]

    clock.forward(days=7, seconds=1)

    assert "Ask the teacher for a new one" in words(Client().get(old))


def test_one_account_teaches_two_classes_and_loses_each_with_her_links(lesson, client):
    colleague = accepting(invite(client, lesson))
    assert colleague.post(invite(client, other_class()))["Location"] == "/admin/contest/other/"
    other_class("third")
    assert [link.split("/")[3] for link in attributes(colleague.get(SETTINGS), ".az-switch a", "href")] == ["other", "cup"]
    spare = invite(colleague, lesson, "Spare")

    press(client, "Remove")

    assert [colleague.get(address).status_code for address in (SETTINGS, "/admin/contest/other/", spare)] == [404, 200, 404]
    last = Colleague.objects.get()
    OpenForm(client, f"/admin/contests/activity/{last.activity_id}/remove-teacher/?which={last.id}").save()
    assert not User.objects.get(username="second").is_staff


def test_an_account_with_a_role_or_a_place_cannot_accept_and_a_later_role_does_not_widen_the_class(cup, lesson, client):
    link = invite(client, lesson)
    for account in (StaffFactory(role="observer"), cup.ravens.user):
        assert "cannot accept" in words(logged_in(account).post(link))
    ordinary = UserFactory(password=PASSWORD)
    colleague = logged_in(ordinary)
    assert colleague.post(link).status_code == 302

    ordinary.groups.add(Group.objects.get(name="observer"))

    assert colleague.post(f"/admin/contest/{other_class().slug}/settings/", {"title": "Mine"}).status_code == 403


def test_she_gives_passwords_only_to_accounts_that_belong_to_her_classes_alone(cup, lesson, client):
    colleague = accepting(invite(client, lesson))
    ParticipantFactory(activity=other_class(), user=cup.otters.user)
    staff = ParticipantFactory(activity=lesson, user=StaffFactory(role="observer"))
    handed = ParticipantFactory(activity=lesson)
    set_owner([cup.otters.user, cup.ravens.user], lesson.organization_id)
    set_owner([handed.user], OrganizationFactory().id)
    before = dict(User.objects.values_list("username", "password"))

    for pupil in (cup.otters, staff, handed):
        assert colleague.post(f"/admin/contests/participant/{pupil.id}/new-password/").status_code == 422
    assert colleague.post(f"/admin/contests/activity/{lesson.id}/print-passwords/").status_code == 200

    assert [login for login, password in User.objects.values_list("username", "password") if before[login] != password] == ["ravens"]


def test_she_adds_and_erases_her_own_pupils_but_adds_no_strangers_account(cup, lesson, client):
    colleague = accepting(invite(client, lesson))
    UserFactory(username="stranger")
    address = f"/admin/contests/activity/{lesson.id}/take-in/"

    def add(table):
        preview = colleague.post(address, {"table": table})
        return colleague.post(address, values_in(form_with(preview.content.decode())) | {"table": table})

    assert "outside your classes has this login" in words(add("name,login\nSomebody,Stranger"))
    assert texts(add("name,login\nRavens,ravens\nHerons,herons"), ".az-slips h2") != []
    herons = Participant.objects.get(name="Herons")
    OpenForm(colleague, f"/admin/contests/participant/{herons.id}/erase/").save(password=PASSWORD)

    assert sorted(Participant.objects.values_list("user__username", flat=True)) == ["otters", "ravens"]
    assert not User.objects.filter(username="herons").exists()


@pytest.mark.exhaustive
def test_she_writes_a_function_exercise_grades_it_and_exports_the_grade(cup, lesson, client):
    colleague = accepting(invite(client, lesson))
    form = Form(colleague, "/admin/contest/cup/problems/write").fill(title="Warmest day", text="Write `warmest`.", written="function")
    form.row(1, input="warmest([3, 8, 5])", output="8").row(2, input="warmest([1])", output="1").save()
    written = Assignment.objects.get(problem__title="Warmest day")

    OpenForm(colleague, f"/admin/contest/cup/grades/{cup.ravens.id}/{written.lane_id}/").save(points="73", note="Read.", confirms=True)

    assert "73" in colleague.get("/admin/contest/cup/grades.csv").content.decode()


def test_in_an_organizers_class_she_owns_only_the_organizers_accounts(cup, lesson):
    set_owner([cup.otters.user], lesson.organization_id)

    mine = owned([cup.otters.user, cup.ravens.user], Limit(contests=frozenset({lesson.id})))

    assert mine == {cup.otters.user_id}, "the organizer's operator can add any login, and invite herself"


def test_an_operator_cannot_give_rights_that_she_lacks(lesson):
    weak = UserFactory(is_staff=True)
    weak.user_permissions.set(Permission.objects.filter(codename__in=["change_activity", "view_activity"]))

    answer = logged_in(weak).post(f"/admin/contests/activity/{lesson.id}/add-teacher/", {"name": "Myself"})

    assert not Invitation.objects.exists()
    assert "lacks some" in words(answer)
    assert invite(logged_in(StaffFactory(role="administrator")), lesson)


def test_a_shared_problem_tells_her_nothing_of_the_other_class(lesson, client):
    mine = Assignment.objects.get()
    theirs = assign(RoundFactory(activity=other_class()), mine.problem, slug="A", config='{"timeLimitMs":4321}')
    colleague = accepting(invite(client, lesson))
    replace = f"/admin/contests/assignment/{mine.id}/replace/"
    verify = f"/admin/judging/problemversion/{theirs.problem.versions.get().id}/verify/"

    assert "Other class" in words(client.get(replace))
    assert "Other class" not in words(colleague.get(replace))
    assert b"4321" in client.get(verify).content
    dialog = colleague.get(verify)
    assert dialog.status_code == 200
    assert b"4321" not in dialog.content
    assert "connected runner" not in words(dialog)


def test_practice_neither_takes_a_pupil_from_her_nor_gives_her_a_stranger(cup, lesson, client):
    colleague = accepting(invite(client, lesson))
    session = practice.enter(cup.ravens)
    copy = PracticeCopy.objects.create(original=lesson, copy=other_class()).copy
    ParticipantFactory(activity=copy, user=cup.ravens.user)
    accounts = [cup.ravens.user, ParticipantFactory(activity=copy).user]
    set_owner(accounts, lesson.organization_id)

    assert owned(accounts, limit_of(User.objects.get(username="second"))) == {cup.ravens.user_id}
    assert colleague.post(f"/admin/contests/participant/{cup.ravens.id}/new-password/").status_code == 200
    assert [colleague.get(f"/admin/contest/{one.slug}/").status_code for one in (session, copy)] == [200, 404]
    # Or she could invite herself there, and stay after she has left the class.
    assert colleague.post(f"/admin/contests/activity/{session.id}/add-teacher/", {"name": "Me"}).status_code == 422


def test_her_account_is_an_ordinary_one_when_her_last_class_is_deleted(client):
    first, last = other_class("first"), other_class("last")
    accepting(invite(client, first)).post(invite(client, last))

    prepare.remove(first.id)
    assert User.objects.get(username="second").is_staff
    prepare.remove(last.id)
    assert not User.objects.get(username="second").is_staff
