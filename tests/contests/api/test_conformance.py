"""What schemathesis sends to people's addresses is answered as the OpenAPI description says."""

import re
from contextvars import copy_context

import pytest
import schemathesis
from django.contrib.auth.models import User
from drf_spectacular.generators import SchemaGenerator
from hypothesis import HealthCheck, Phase, settings
from schemathesis.checks import not_a_server_error
from schemathesis.specs.openapi.checks import response_schema_conformance

from config.wsgi import application
from contests.models import Participant
from judging import rejudging
from judging.models import Rejudging, Submission
from tests.support.apis.conformance import ids_of_their_own
from tests.support.scenes.contests import account, send

pytest_plugins = ["schemathesis.pytest.plugin"]
pytestmark = ids_of_their_own
OURS = re.compile(r"^/api/v1/(identity|activities|submissions|runners|fleets|pools|jobs|alerts|maintenance)")
CHECKS = [not_a_server_error, response_schema_conformance]

described = schemathesis.openapi.from_dict(SchemaGenerator().get_schema(request=None, public=True))
# Each request in a context of its own, as in a server: it limits how long whatever comes after it may wait for the database.
described.app = lambda environ, start_response: copy_context().run(application, environ, start_response)


@pytest.fixture
def everybody(contest, student):
    """Something to find, and the cookies of one who takes part and runs it all."""
    send(student, contest)
    User.objects.filter(username="student").update(is_staff=True, is_superuser=True)
    account("admin")
    rejudging.begin([Submission.objects.get().id], by="user:1", wanted=rejudging.Wanted("Why not", aside=True))
    return {name: morsel.value for name, morsel in student.cookies.items()}


@pytest.mark.exhaustive
@described.include(path_regex=OURS.pattern).parametrize()
@settings(
    max_examples=5,
    deadline=None,
    derandomize=True,
    database=None,
    phases=[Phase.generate],
    suppress_health_check=list(HealthCheck),
)
def test_whatever_comes_is_answered_as_described(case, everybody):
    case.path_parameters.update({name: "SPRING" for name in ("slug",) if name in case.path_parameters})
    case.path_parameters.update({name: "A" for name in ("problem",) if name in case.path_parameters})
    for name, model in (("team", Participant), ("batch", Rejudging)):
        if name in case.path_parameters:
            case.path_parameters[name] = str(model.objects.earliest("id").id)

    answer = case.call(cookies=everybody)

    case.validate_response(answer, checks=CHECKS)
