"""The roles clarifications and balloons read no problem before teams do."""

import re
from datetime import timedelta

import pytest
from django.contrib import admin
from django.contrib.contenttypes.models import ContentType
from django.utils import timezone

from contests.models import Activity, Clarification, Round
from tests.factories import StaffFactory, logged_in
from tests.support.harness.levels import first_in_gate
from tests.support.pages.reading import texts, told, words
from tests.support.pages.routes import filled, parameters_of, routes_below, walk
from tests.support.scenes.houses import OWNED

pytestmark = pytest.mark.django_db

TITLE = "ours sum"


@pytest.fixture(params=[Activity, pytest.param(Round, marks=pytest.mark.exhaustive)])
def ours(request, houses):
    """A contest that has not begun, or whose part has not."""
    request.param.objects.update(opens_at=timezone.now() + timedelta(hours=1))
    Clarification.objects.filter(id=houses[0].clarification.id).update(about=houses[0].assignment)
    return houses[0]


def dialog(ours):
    return f"/admin/contests/clarification/{ours.clarification.id}/change-category/"


def test_the_categories_are_letters_for_a_helper_and_titles_for_the_jury(ours):
    assert "A" in texts(ours.account("clarifications").get(dialog(ours)), "option")
    assert f"A {TITLE}" in texts(ours.account("judge").get(dialog(ours)), "option")


def test_neither_the_message_nor_the_history_has_the_title(ours):
    helper = ours.account("clarifications")
    for client in (ours.account("judge"), helper):
        client.post(dialog(ours), {"category": "A"})

    assert told(helper) == ["The category is now A."]
    history = words(helper.get(f"/admin/contests/clarification/{ours.clarification.id}/history/"))
    assert history.count("The category is now A.") == 2


def addresses(ours):
    """Yield every address of the site, filled in with this contest's rows."""
    known = {"slug": ours.activity.slug, "letter": "A", "problem": "A", "number": 1, "submission": ours.submission.id}
    known |= {"team": ours.participant.id, "batch": ours.rejudging.id}
    rows = {f"admin/{label.lower().replace('.', '/')}": getattr(ours, name) for label, name in OWNED.items()}
    for route in routes_below(""):
        row = rows.get("/".join(route.split("/")[:3]))
        ids = known | {"object_id": row.pk} if row else known
        if not re.search("schema|manual", route) and set(parameters_of(route)) <= set(ids):
            yield f"/{filled(route, ids)}"
    for row in rows.values():
        yield f"/admin/r/{ContentType.objects.get_for_model(row).pk}/{row.pk}/"
    for model in admin.site._registry:
        for field in model._meta.fields:
            if field.is_relation:
                yield f"/admin/autocomplete/?app_label={model._meta.app_label}&model_name={model._meta.model_name}&field_name={field.name}"
    yield "/admin/search/?s=ours&extended=1"


@first_in_gate("role", ["clarifications", "balloons"])
def test_no_address_gives_a_helper_the_problem_or_a_program(ours, role):
    client = logged_in(StaffFactory(role=role))
    visits = list(walk(client, addresses(ours)))
    secret = re.compile(b"ours[ -](sum|source|verdict|tests)")

    assert sum(answer.status_code == 200 for _, answer, _ in visits) > 10
    assert [address for address, _, body in visits if secret.search(body)] == []


def test_a_helper_cannot_ask_a_list_how_a_title_begins(ours):
    helper = ours.account("clarifications")

    for lookup in ("about__problem__title__startswith", "activity__rounds__assignments__problem__title__startswith"):
        assert helper.get("/admin/contests/clarification/", {lookup: "ours"}).status_code == 400
