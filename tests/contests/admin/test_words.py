"""Operators read one name for one thing: runner, pool, job, lease; approve, revoke, retag. The older words must not return."""

import ast
import re
from collections.abc import Iterator

import pytest
from django.apps import apps
from django.contrib import admin as django_admin
from django.contrib.auth.models import Permission
from django.urls import reverse

from config.launch import PROJECT
from contests.registry import CONTEST_MENU
from tests.factories import PoolFactory
from tests.support import scene as scenes
from tests.support.reading import attributes, words

OLD_WORDS = re.compile(
    r"""(?xi)
    (?<!this\ )\bmachines?\b      # "this machine" is the computer on which a command runs
    | \bjudgings\b | \b(a|the|this|every|another|\d+)\ judging\b(?!\ (of|elsewhere)) | (?-i:\bjudging\ \d)
    | \bdeliver(y|ies)\b
    | ^allow$ | \ballow\ (this|these|the\ selected)\b | not\ yet\ allowed | \bremoved?\ (it\ )?for\ ever | lost\ submissions
    """
)
FOLDERS = (
    *("contests/admin", "contests/models", "contests/pools", "contests/publishing", "config/doctor"),
    *("judging/health", "judging/management", "judging/models", "judging/queue"),
)
FILES = ("judging/ledger/history.py", "runners/models.py")
# Text that operators do not read, or that is about something else.
EXCEPTIONS = {
    " deliveries: ",  # finds the cause in a stored reason
    "machine ",  # the search still understands it
    "the run never finished: its time ran out, or its machine did not start",  # a client's virtual machine
}


def phrases_of(source: str) -> Iterator[str]:
    """Yield the strings that people could read: not docstrings, SQL, or lower-case single words, unless `many` counts those."""
    nodes = list(ast.walk(ast.parse(source)))
    docstrings = {node.value for node in nodes if isinstance(node, ast.Expr)}
    for node in nodes:
        if isinstance(node, ast.Call) and getattr(node.func, "id", "") == "many":
            yield f"2 {getattr(node.args[-1], 'value', '')}"
        if not isinstance(node, ast.Constant) or not isinstance(node.value, str) or node in docstrings:
            continue
        is_phrase = " " in node.value or node.value.istitle()
        if is_phrase and "SELECT" not in node.value:
            yield node.value


@pytest.mark.slow
def test_no_message_or_template_has_an_old_word():
    sources = [path for folder in FOLDERS for path in (PROJECT / folder).rglob("*.py")] + [PROJECT / name for name in FILES]
    phrases = [(path, phrase) for path in sources for phrase in phrases_of(path.read_text())]
    for path in (PROJECT / "templates" / "operators").rglob("*.html"):
        text = re.sub(r"\{\{.*?\}\}|\{%.*?%\}|\{#.*?#\}|<[^>]*>", " ", path.read_text(), flags=re.DOTALL)
        phrases.append((path, " ".join(text.split())))

    found = [(path.name, old[0]) for path, phrase in phrases if phrase not in EXCEPTIONS for old in OLD_WORDS.finditer(phrase)]

    assert found == []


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


@pytest.mark.slow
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


@pytest.mark.django_db
def test_stored_permissions_have_the_names_that_the_models_declare():
    """The first migration made them under the old names, as in every existing database."""
    stored = dict(Permission.objects.filter(content_type__app_label__in=("runners", "judging", "contests")).values_list("codename", "name"))
    declared = dict(apps.get_model("runners.Runner")._meta.permissions)

    assert declared.items() <= stored.items()
    assert (stored["view_delivery"], stored["view_job"], stored["add_pool"]) == ("Can view lease", "Can view job", "Can add pool")
    assert [name for name in stored.values() if OLD_WORDS.search(name)] == []
