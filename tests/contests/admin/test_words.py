"""Operators read one name for one thing: runner, pool, job, lease; approve, revoke, retag. The older words must not return."""

import re
from collections.abc import Iterator

import pytest
from django.apps import apps
from django.contrib import admin as django_admin
from django.contrib.auth.models import Permission
from django.urls import reverse

from contests.registry import CONTEST_MENU
from tests.factories import PoolFactory
from tests.support.pages.reading import attributes, words
from tests.support.scenes import scene as scenes

OLD_WORDS = re.compile(
    r"""(?xi)
    (?<!this\ )\bmachines?\b      # "this machine" is the computer on which a command runs
    | \bjudgings\b | \b(a|the|this|every|another|\d+)\ judging\b(?!\ (of|elsewhere)) | (?-i:\bjudging\ \d)
    | \bdeliver(y|ies)\b
    | ^allow$ | \ballow\ (this|these|the\ selected)\b | not\ yet\ allowed | \bremoved?\ (it\ )?for\ ever | lost\ submissions
    """
)


def pages_of(scene) -> Iterator[str]:
    """Yield the address of every list, of one row of each, and of the contest's pages."""
    yield from (reverse("health"), reverse("reaper"), reverse("admin:runners_runner_new"), reverse("admin:auth_group_add"))
    yield from (reverse(page.route, args=[scene.activity.slug]) for page in CONTEST_MENU if page.route != "jury_shadow")
    yield reverse("admin:judging_job_change", args=[scene.held.id])
    for model in django_admin.site._registry:
        route = f"admin:{model._meta.app_label}_{model._meta.model_name}"
        yield reverse(f"{route}_changelist")
        if row := model._default_manager.first():
            yield reverse(f"{route}_change", args=[row.pk])


@pytest.mark.exhaustive
@pytest.mark.django_db(transaction=True)
def test_no_page_shows_an_old_word(client):
    """Django makes headings and labels of identifiers too, which keep the old words."""
    scene = scenes.play()
    PoolFactory(name="hall-a")
    found = {}

    for address in pages_of(scene):
        page = client.get(address, follow=True)
        assert page.status_code == 200, address
        hints = attributes(page, "[placeholder]", "placeholder") + attributes(page, "[title]", "title")
        if old := OLD_WORDS.search(" | ".join([words(page), *hints])):
            found[address] = old.string[max(0, old.start() - 40) : old.end() + 20]

    assert not found, "\n".join(f"{address}: {text}" for address, text in found.items())


@pytest.mark.quick
@pytest.mark.django_db
def test_stored_permissions_have_the_names_that_the_models_declare():
    """The first migration made them under the old names, as in every existing database."""
    stored = dict(Permission.objects.filter(content_type__app_label__in=("runners", "judging", "contests")).values_list("codename", "name"))
    declared = dict(apps.get_model("runners.Runner")._meta.permissions)

    assert declared.items() <= stored.items()
    assert (stored["view_leasetoken"], stored["view_job"], stored["add_pool"]) == ("Can view lease", "Can view job", "Can add pool")
    assert [name for name in stored.values() if OLD_WORDS.search(name)] == []
