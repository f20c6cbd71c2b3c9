"""A running contest, made without any feature."""

from datetime import timedelta

from config.shared.database import database_now
from contests.demo.packages import package
from contests.models import ContestOptions, Participant
from contests.pools.routing import assign
from tests import factories


def team_in_a_contest() -> Participant:
    now, hour = database_now(), timedelta(hours=1)
    contest = factories.ActivityFactory(slug="cup", public=True, demo=True, printing=True, opens_at=now - hour, closes_at=now + hour)
    ContestOptions.objects.create(activity=contest, runs=True)
    problem = factories.ProblemFactory(organization=contest.organization_id, title="Zebra crossing")
    factories.ProblemVersionFactory(problem=problem, package=factories.package(package("A")))
    assign(factories.RoundFactory(activity=contest), problem, slug="A")
    return factories.ParticipantFactory(activity=contest, name="Ravens")
