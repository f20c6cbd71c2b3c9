"""A contest to follow or export, and an empty one with the same problem."""

from datetime import timedelta

import pytest
from django.utils import timezone

from contests.pools.routing import assign
from contests.visibility.access import Role
from judging.models import Problem
from tests.factories import ActivityFactory, RoundFactory


@pytest.fixture(autouse=True)
def _files_apart(settings, tmp_path):
    settings.STORAGES = settings.STORAGES | {"default": settings.STORAGES["default"] | {"OPTIONS": {"location": tmp_path / "files"}}}


@pytest.fixture
def second(cup):
    contest = ActivityFactory(slug="second", organization=cup.activity.organization, opens_at=timezone.now() + timedelta(days=1))
    assign(RoundFactory(activity=contest), Problem.objects.get(), slug="A")
    return contest


@pytest.fixture
def jury(cup):
    return cup.browser(Role.JURY)
