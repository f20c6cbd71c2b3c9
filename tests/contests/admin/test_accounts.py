"""Accounts of people who help with a contest: a name, a password and a role are enough."""

import re

import pytest
from django.contrib.auth.models import Group, User

from tests.factories import StaffFactory
from tests.support.pages.reading import words

pytestmark = [pytest.mark.django_db, pytest.mark.quick]
PASSWORD = "a-long-password"


def test_a_helper_with_a_role_can_work_at_once(client):
    role = Group.objects.get(name="balloons")
    client.post("/admin/auth/user/add/", {"username": "bella", "password1": PASSWORD, "password2": PASSWORD, "groups": [role.id]})

    bella = User.objects.get(username="bella")

    assert (bella.is_staff, bella.check_password(PASSWORD), list(bella.groups.all())) == (True, True, [role])
    assert re.search(r"bella \S* ?balloons", words(client.get("/admin/auth/user/")))


def test_who_loses_the_last_role_is_let_in_no_longer(client):
    bella = StaffFactory(username="bella", role="balloons")

    client.post(f"/admin/auth/user/{bella.id}/change/", {"username": "bella", "is_active": "on", "is_staff": "on"})

    assert not User.objects.get(username="bella").is_staff
