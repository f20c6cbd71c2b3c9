"""Every document against the standard's own JSON schemas, which are not part of this project."""

import io
import json
import os
from decimal import Decimal
from functools import cache
from pathlib import Path

import pytest
from jsonschema import Draft202012Validator
from PIL import Image
from referencing import Registry, Resource

from contests.features.clarifications import questions as clarifications
from contests.models import Participant, TeamProfile
from tests import factories
from tests.support.apis.contest_api import DETAILS, Tool
from tests.support.pages.site import judged_with, pdf

SCHEMAS = os.environ.get("ASSIZE_CONTEST_API_SCHEMAS", "")

pytestmark = pytest.mark.skipif(not SCHEMAS, reason="set ASSIZE_CONTEST_API_SCHEMAS to json-schema/ of icpc/ccs-specs")


@pytest.fixture(scope="module")
def validate():
    # As a binary fraction, 0.057 is no multiple of 0.001.
    schemas = {path.stem: json.loads(path.read_text(), parse_float=Decimal) for path in Path(SCHEMAS).glob("*.json")}
    assert schemas, f"{SCHEMAS} has no schemas"
    registry = Registry().with_resources((schema["$id"], Resource.from_contents(schema)) for schema in schemas.values()).crawl()

    @cache
    def check(name, text):
        Draft202012Validator(schemas[name], registry=registry).validate(json.loads(text, parse_float=Decimal))

    return lambda name, data: check(name, json.dumps(data))


def furnish(cup):
    logo = io.BytesIO()
    Image.new("RGB", (4, 3)).save(logo, "PNG")
    Participant.objects.update(affiliation="Université de Liège", groups=["北"])
    TeamProfile.objects.create(team=cup.otters, icpc_id="77", country="BEL", logo=factories.stored_file(logo.getvalue()))
    factories.ParticipantFactory(activity=cup.activity, ranked=False)
    cup.new_version({"statement.pdf": pdf("Sum"), "attachments/tool.py": b"print(2)"})


def phases(cup, clock):
    yield "before"
    clock.forward(hours=2)
    judged_with(cup, DETAILS, props='{"timeMs":57}')
    cup.judged(cup.otters, "Accepted", score=100)
    clarifications.answer(clarifications.ask(cup.ravens, "Why?", about=None).id, "Yes.", by="user:1", to_all=True)
    clarifications.message([cup.ravens], "Quiet, please.", by="user:1")
    yield "running"
    clock.forward(hours=3.5)
    cup.judged(cup.ravens, "A word of its own", score=12.5)
    cup.sent(cup.ravens)
    factories.claimed(factories.box())
    yield "frozen"
    clock.forward(hours=1)
    yield "ended"
    cup.publish(winner="Otters")
    yield "finalized"
    clock.forward(hours=1)
    yield "thawed"


@pytest.mark.exhaustive
@pytest.mark.parametrize("scoring", ["icpc", "best"])
def test_every_document_is_valid_for_every_reader_in_every_phase(cup, clock, validate, scoring):
    cup.activity.scoring = scoring
    cup.at("before")
    furnish(cup)
    jury = Tool.with_key(cup.activity, "admin")
    tools = [Tool(cup.activity), Tool.with_key(cup.activity, "public"), Tool.of_team(cup.ravens), jury]
    validate("api_information", jury.client.get("/api/ccs/").json())
    for tool in tools[1:]:
        validate("account", tool.get("account"))

    for phase in phases(cup, clock):
        for tool in tools:
            access, documents = tool.get("access"), tool.everything() | {"scoreboard": tool.get("scoreboard")}
            validate("access", access)
            validate("contests", tool.client.get("/api/ccs/contests").json())
            promised = {endpoint["type"]: {name.partition(".")[0] for name in endpoint["properties"]} for endpoint in access["endpoints"]}
            for kind, data in documents.items():
                validate(kind, data)
                assert all(one.keys() <= promised[kind] for one in (data if isinstance(data, list) else [data])), (phase, kind)
            # The objects in the events equal those above, so one event of each type is enough.
            for event in {event["type"]: event for event in tool.follow()}.values():
                validate("event-feed", event)
            tool.assert_knows(documents)

    assert all(documents.values())
    assert all(documents["state"].values())
    for file in (*documents["organizations"][0]["logo"], *documents["problems"][0]["statement"], *documents["problems"][0]["attachments"]):
        answer = jury.client.get(f"/api/ccs/{file['href']}")
        assert (answer["Content-Type"], bool(answer.getvalue())) == (file["mime"], True)
