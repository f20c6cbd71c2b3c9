"""Every page of the admin site with an id in it answers of another organization's as of what was made up."""

import itertools
from typing import Any
from uuid import UUID, uuid4

import pytest
from django.contrib import admin as django_admin
from django.contrib.contenttypes.models import ContentType
from django.urls import reverse
from django_otp.plugins.otp_totp.models import TOTPDevice

from judging.models import Installation, Toolchain
from tests import factories
from tests.factories import OperatorFactory, PoolFactory
from tests.support.harness.levels import first_in_gate
from tests.support.pages.doors import NAMES
from tests.support.pages.routes import bulk_action_names, filled, jury_routes_of, parameters_of, routes_below
from tests.support.scenes.houses import OWNED, ROLES, said
from tests.support.services.webhooks import some_message

pytestmark = pytest.mark.django_db
BODY = {"reason": "because", "mode": "ordinary", "password": "secret", "priority": "0", "post": "yes", "repeats": "1"}
"""The form values of any act."""


def place_of(model) -> str:
    """Return the address of a model's list, below the admin's own."""
    return reverse(f"admin:{model._meta.app_label}_{model._meta.model_name}_changelist").removeprefix("/admin/")


def addresses() -> list[tuple[str, str]]:
    """Each address with ids of one kind of thing, and which kind."""
    found = []
    for model, page in django_admin.site._registry.items():
        label, place = model._meta.label, place_of(model)
        found += [(label, place + str(entry.pattern)) for entry in page.get_urls() if "<" in str(entry.pattern)]
    return found


def existing(label: str, theirs: Any) -> Any:
    """One of theirs, or of what belongs to all."""
    if label in OWNED:
        return getattr(theirs, OWNED[label])
    model = next(model for model in django_admin.site._registry if model._meta.label == label)
    return model._default_manager.order_by("-pk").first()


@pytest.fixture
def world(houses):
    """Two organizations, and one of everything that belongs to none."""
    ours, theirs = houses
    factories.box()
    PoolFactory(name="hall")
    Installation.objects.get_or_create(id=1)
    TOTPDevice.objects.create(user=theirs.participant.user, name="phone")
    OperatorFactory(user=theirs.participant.user, organization=theirs.organization)
    some_message(theirs.participant)
    Toolchain.objects.create(title="Python 3.15")
    return ours, theirs


def made_up(row: Any) -> object:
    """Return an unknown id of the same form."""
    if isinstance(row, Toolchain):
        return Toolchain().key
    return uuid4() if isinstance(row.pk, UUID) else row.pk + 1_000_000


def post(client: Any, place: str, body: dict[str, Any]) -> Any:
    answer = client.post(f"/admin/{place}", body)
    client.cookies.pop("messages", None)  # what the next page would say of this one
    return answer


def asked(client: Any, method: str, place: str, ids: dict[str, object]) -> Any:
    address = filled(place, ids)
    answer = client.get(f"/admin/{address}") if method == "GET" else post(client, address, BODY)
    client.cookies.pop("messages", None)  # what the next page would say of this one
    return answer


@pytest.mark.quick
def test_there_are_addresses_and_each_is_of_the_site():
    listed = {place for _, place in addresses()}

    assert len(listed) > 80
    with_ids = {page for page in routes_below("admin/") if "<" in page and "(?P" not in page}
    known = {page for page in with_ids if not page.startswith("contest/")}
    assert known - listed == {"r/<path:content_type_id>/<path:object_id>/"}


@first_in_gate("role", ROLES)
def test_theirs_and_a_made_up_one_are_one_answer(world, role):
    ours, theirs = world
    client = ours.account(role)
    file = theirs.source.id

    for method, (label, place) in itertools.product(("GET", "POST"), addresses()):
        if label not in OWNED and role != ROLES[0]:
            continue
        row = existing(label, theirs)
        names = parameters_of(place)
        there = {name: file if name == "file" else row.pk for name in names}
        nothing = {name: uuid4() if name == "file" else made_up(row) for name in names}
        of_theirs, of_nothing = (asked(client, method, place, ids) for ids in (there, nothing))

        assert said(of_theirs, *there.values(), row) == said(of_nothing, *nothing.values()), (method, place)
        assert of_theirs.status_code in {302, 403, 404, 405, 422}, (method, place)


@pytest.mark.parametrize("role", ROLES)
def test_where_a_thing_is_shown_on_the_site_is_not_told(world, role):
    ours, theirs = world
    client = ours.account(role)

    for name in OWNED.values():
        row = getattr(theirs, name)
        kind = ContentType.objects.get_for_model(type(row)).pk
        nothing = made_up(row)
        answers = [client.get(f"/admin/r/{kind}/{id_}/") for id_ in (row.pk, nothing)]
        assert said(answers[0], row.pk) == said(answers[1], nothing)


def test_writing_comments_and_reports_tell_nothing_of_their_contest_or_of_their_rows(world):
    ours, theirs = world
    client = ours.account("administrator")
    client.get(f"/admin/contest/{ours.activity.slug}/colors.css")  # the first page of a contest changes the session's cookie
    rows = {"submission": theirs.submission.id, "first": theirs.submission.id, "team": theirs.participant.id}
    routes = jury_routes_of("writing", "comments", "gradebook", "similarity")
    assert len(routes) > 10

    for method, pattern in itertools.product(("GET", "POST"), routes):
        place = f"contest/{pattern}"
        names = parameters_of(place)
        nothing = {name: NAMES.get(name, uuid4()) for name in names}
        their_rows = {name: rows[name] for name in names if name in rows}
        pairs = [({**their_rows, "slug": theirs.activity.slug}, {"slug": "none-cup"})]
        if their_rows:
            pairs.append(({**their_rows, "slug": ours.activity.slug}, {"slug": ours.activity.slug}))
        for there, absent in pairs:
            of_theirs, of_nothing = (asked(client, method, place, nothing | ids) for ids in (there, absent))
            ids = [value for value in (*there.values(), *nothing.values()) if isinstance(value, UUID)]

            assert said(of_theirs, there["slug"], *ids) == said(of_nothing, absent["slug"], *ids), (method, place)
            assert of_theirs.status_code in {403, 404, 405}, (method, place)


FORMS = {
    "contests/assignment/add/": {"round": "round", "problem": "problem", "version": "version"},
    "contests/round/add/": {"activity": "activity"},
    "contests/participant/add/": {"activity": "activity"},
    "contests/activity/add/": {"organization": "organization"},
    "judging/problemversion/add/": {"problem": "problem"},
}


@pytest.mark.parametrize("place", FORMS)
def test_a_form_takes_theirs_as_it_takes_what_is_made_up(world, place):
    ours, theirs = world
    client = ours.account("contest operator")
    base = {"slug": "B", "title": "B", "name": "B", "position": "2", "number": "2", "rounds-TOTAL_FORMS": "0", "rounds-INITIAL_FORMS": "0"}

    for field, name in FORMS[place].items():
        there, nothing = getattr(theirs, name).pk, made_up(getattr(theirs, name))
        answers = [post(client, place, base | {field: str(id_)}) for id_ in (there, nothing)]
        assert said(answers[0], there) == said(answers[1], nothing), field


@first_in_gate("role", ["administrator", "contest operator"])
def test_acts_on_many_take_theirs_as_what_is_made_up(world, role):
    ours, theirs = world
    client = ours.account(role)

    for model, page in django_admin.site._registry.items():
        if model._meta.label not in OWNED:
            continue
        row = getattr(theirs, OWNED[model._meta.label])
        new = made_up(row)
        for act in ["delete_selected", *bulk_action_names(page)]:
            ticked = {"action": act, **BODY}
            place = place_of(model)
            answers = [post(client, place, ticked | {"_selected_action": [str(id_)]}) for id_ in (row.pk, new)]
            assert said(answers[0], row.pk) == said(answers[1], new), (place, act)
