import pytest

from runners.models import Runner
from tests import factories
from tests.support.jobs.opinions import OpinionSite


@pytest.fixture
def opinion_site(lesson):
    Runner.objects.all().delete()
    return OpinionSite(lesson)


@pytest.fixture
def jury(opinion_site):
    return factories.logged_in(factories.UserFactory(is_staff=True, is_superuser=True))


@pytest.fixture
def few_repeats(monkeypatch):
    """test_rules.py has the real numbers."""
    monkeypatch.setattr("contests.features.opinions.rules.STEADY", 2)
    monkeypatch.setattr("contests.features.opinions.rules.UNANSWERED", 6)
    monkeypatch.setattr("contests.features.opinions.rules.MOST_RUNS", 8)
