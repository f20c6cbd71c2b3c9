"""The shape of the admin's classes, and what an author of an action or an extension can rely on."""

import sys

import pytest
from django.contrib import admin
from django.core.exceptions import ImproperlyConfigured

from config.shared.admin.decorators import dialog_action
from config.shared.admin.extensions import AdminExtension, register_extension
from config.shared.admin.merging import MergingForm
from config.shared.admin.options import BaseAdmin, ReadOnlyAdmin
from runners.models import Runner
from tests import factories
from tests.support.pages.reading import told

pytestmark = pytest.mark.quick


def test_each_model_has_one_class_on_one_of_two_bases():
    for model, model_admin in admin.site._registry.items():
        own, *above = type(model_admin).__mro__
        ours = [one for one in above if one.__module__.startswith(("config.", "contests.", "judging.", "runners."))]

        assert getattr(sys.modules[own.__module__], f"{model.__name__}Admin") is own
        assert [one for one in ours if not one.__name__.endswith("Mixin")] in ([BaseAdmin], [ReadOnlyAdmin, BaseAdmin])
        assert issubclass(model_admin.form, MergingForm)


def test_an_extension_cannot_take_the_name_of_another_action():
    class Extension(AdminExtension):
        actions_detail = ["approve"]

        @dialog_action(description="Approve", help_text="Again.", permissions=["change"])
        def approve(self, request, runner, form):
            return "Approved."

    with pytest.raises(ImproperlyConfigured, match="has approve already"):
        register_extension(Runner)(Extension)


@pytest.mark.django_db
def test_each_message_of_a_selection_names_its_row_once(client):
    box = factories.pending_box(name="hall-1")
    job = factories.submission().job
    confirmed = {"confirmed": "1", "compared": "on", "reason": "It was decided so"}

    client.post("/admin/runners/runner/", {"action": "approve_many", "_selected_action": box.id} | confirmed)
    assert told(client) == ["hall-1 is approved and may judge now."]

    client.post("/admin/judging/job/", {"action": "cancel_many", "_selected_action": job} | confirmed)
    [message] = told(client)
    assert str(job)[-8:] in message
    assert message.endswith(": The job was cancelled.")
