"""The administrator's pages: webhooks, their messages, and each attempt."""

from datetime import datetime
from typing import Any

from django import forms
from django.contrib import admin
from django.db.models import Count, QuerySet
from django.http import HttpRequest
from django.urls import reverse
from unfold.contrib.filters.admin import ChoicesCheckboxFilter
from unfold.enums import ActionVariant
from unfold.widgets import (
    UnfoldAdminSelectWidget,
    UnfoldAdminTextInputWidget,
    UnfoldBooleanSwitchWidget,
)

from config.shared.admin import html
from config.shared.admin.action_views import Secret
from config.shared.admin.decorators import column, dialog_action
from config.shared.admin.forms import NoteForm
from config.shared.admin.options import ReadOnlyAdmin
from config.shared.admin.search import SearchByIdMixin
from contests.features.webhooks import managing
from contests.features.webhooks.addresses import validate_url
from contests.features.webhooks.sending import body_of
from contests.features.webhooks.upkeep import FAILING, UNDELIVERED, failure_of
from contests.models import Activity, MessageState, Webhook, WebhookMessage
from contests.models.webhooks import LONGEST_URL
from judging.admin.sent_once import OneTransactionMixin
from judging.text import many

CHANGE = "contests.change_webhook"
MOST_SHOWN = 30
TONES = {
    MessageState.WAITING: "warn",
    MessageState.DELIVERED: "good",
    MessageState.FAILED: "bad",
    MessageState.GIVEN_UP: "warn",
}


class AddWebhookForm(OneTransactionMixin, NoteForm):
    """Ask for the receiver's address, and whose verdicts it gets."""

    url = forms.CharField(
        label="Address",
        max_length=LONGEST_URL,
        validators=[validate_url],
        widget=UnfoldAdminTextInputWidget({"placeholder": "https://course.example.org/verdicts", "inputmode": "url"}),
    )
    activity = forms.ModelChoiceField(
        Activity.objects.order_by("-created_at"),
        label="Contest",
        required=False,
        empty_label="All contests",
        widget=UnfoldAdminSelectWidget,
    )
    scores = forms.BooleanField(
        label="Tell points too",
        help_text="Sends each team's points for each problem: first the current points, and then every change.",
        required=False,
        widget=UnfoldBooleanSwitchWidget,
    )


def _health(webhook: Webhook) -> object:
    if webhook.paused_because:
        return html.badge("paused", "bad")
    return html.badge("failing", "bad") if failure_of(webhook) else html.badge("no failure", "good")


def _state(message: WebhookMessage) -> object:
    return html.badge(message.get_state_display(), TONES[MessageState(message.state)])


def _answer(attempt: dict[str, Any]) -> str:
    return attempt["failure"] or f"The receiver answered {attempt['status']}."


def _last_answer(message: WebhookMessage) -> object:
    return _answer(message.attempts[-1]) if message.attempts else html.NOTHING


@admin.register(Webhook)
class WebhookAdmin(ReadOnlyAdmin):
    """The addresses that are told of verdicts."""

    change_form_template = "webhooks/webhook.html"
    list_display: Any = ["receiver", "contest", "health", "added"]
    list_select_related = ["activity"]
    when_empty = "A webhook tells another program of each verdict. Choose Add a webhook."
    actions_list: Any = ["register"]
    actions_detail: Any = ["resume", "send_again", "give_up", "new_secret", "remove"]

    receiver = column("Receiver", str)
    contest = column("Contest", lambda row: row.activity or "All contests")
    health = column("State", _health)
    added = column("Added", lambda row: html.moment(row.created_at))

    def get_object_context(self, request: HttpRequest, obj: Webhook) -> dict[str, Any]:
        undelivered = obj.messages.filter(UNDELIVERED).values_list("state").annotate(Count("id"))
        newest = obj.messages.order_by("-id")[:MOST_SHOWN]
        return {
            "title": f"Webhook {obj}",
            "webhook": obj,
            "health": _health(obj),
            "failure": failure_of(obj),
            "undelivered": dict(undelivered),
            "rows": [(message, _state(message), _last_answer(message)) for message in newest],
        }

    @dialog_action(
        description="Add a webhook",
        permissions=["contests.add_webhook"],
        help_text="The address is told of each verdict from now on, also during a freeze or an exam.",
        form_submit_text="Add it and make its secret",
        form_class=AddWebhookForm,
        icon="webhook",
    )
    def register(self, request: HttpRequest, obj: None, form: AddWebhookForm) -> Secret:
        webhook, secret = managing.add_webhook(
            form.cleaned_data["url"],
            form.cleaned_data["activity"],
            scores=form.cleaned_data["scores"],
        )
        self.log_addition(request, webhook, f"Added. {form.cleaned_data['reason']}".strip())
        renewal = reverse("admin:contests_webhook_new_secret", args=[webhook.pk])
        return Secret(f"The webhook {webhook} is added. Its receiver checks signatures with this secret.", secret, renewal=renewal)

    @dialog_action(
        description="Resume",
        permissions=[CHANGE],
        help_text="The receiver gets all messages that wait. Do not resume in a copy of the site.",
        form_submit_text="Resume the webhook",
        form_class=NoteForm,
        icon="play_arrow",
        is_available=lambda row: bool(row.paused_because),
    )
    def resume(self, request: HttpRequest, webhook: Webhook, form: NoteForm) -> str:
        managing.resume(webhook.id)
        return f"The webhook {webhook} sends again."

    @dialog_action(
        description="Send again",
        permissions=[CHANGE],
        help_text="Every message that has not been delivered is sent now, with the same id, and is retried for another day.",
        form_submit_text="Send them again",
        form_class=NoteForm,
        icon="send",
        is_available=lambda row: row.messages.filter(UNDELIVERED).exists(),
    )
    def send_again(self, request: HttpRequest, webhook: Webhook, form: NoteForm) -> str:
        count = managing.send_again(webhook.id, webhook.messages.filter(UNDELIVERED))
        return f"{many(count, 'message')} will be sent again."

    @dialog_action(
        description="Give up",
        permissions=[CHANGE],
        help_text="Every message that has failed is no longer tried, and raises no alert.",
        form_submit_text="Give them up",
        form_class=NoteForm,
        icon="block",
        is_available=lambda row: row.messages.filter(FAILING).exists(),
    )
    def give_up(self, request: HttpRequest, webhook: Webhook, form: NoteForm) -> str:
        count = managing.give_up(webhook.id, webhook.messages.all())
        return f"Gave up {many(count, 'message')}."

    @dialog_action(
        description="New secret",
        permissions=[CHANGE],
        help_text="For a day, each message is signed with both the present and the new secret.",
        form_submit_text="Make a new secret",
        form_class=NoteForm,
        icon="key",
    )
    def new_secret(self, request: HttpRequest, webhook: Webhook, form: NoteForm) -> Secret:
        return Secret(f"The webhook {webhook} has a new secret.", managing.replace_secret(webhook.id))

    @dialog_action(
        description="Delete",
        permissions=["contests.delete_webhook"],
        help_text="The address gets nothing more, not even the messages that wait. This cannot be undone.",
        form_submit_text="Delete the webhook",
        form_class=NoteForm,
        icon="delete",
        variant=ActionVariant.DANGER,
        redirect_to="changelist",
    )
    def remove(self, request: HttpRequest, webhook: Webhook, form: NoteForm) -> str:
        managing.delete_webhook(webhook.id)
        return f"The webhook {webhook} is deleted."


@admin.register(WebhookMessage)
class WebhookMessageAdmin(SearchByIdMixin, ReadOnlyAdmin):
    """What was sent to webhooks, the newest first."""

    change_form_template = "webhooks/message.html"
    list_display: Any = ["message", "receiver", "written", "standing", "answer"]
    list_filter: Any = [("state", ChoicesCheckboxFilter), "webhook"]
    also_found_by = ("submission",)
    search_help_text = "The id of a message or of a submission"
    when_empty = "A message is written when a verdict begins to count or changes."
    actions_detail: Any = ["send_again", "give_up"]

    message = column("Message", lambda row: row.type)
    receiver = column("Receiver", lambda row: str(row.webhook))
    written = column("Written", lambda row: html.moment(row.created_at))
    standing = column("State", _state)
    answer = column("Last attempt", _last_answer)

    def get_queryset(self, request: HttpRequest) -> QuerySet[WebhookMessage]:
        return super().get_queryset(request).select_related("webhook")

    def get_object_context(self, request: HttpRequest, obj: WebhookMessage) -> dict[str, Any]:
        attempts = [(datetime.fromisoformat(attempt["at"]), _answer(attempt)) for attempt in reversed(obj.attempts)]
        return {"title": str(obj), "sent": obj, "state": _state(obj), "body": body_of(obj), "attempts": attempts}

    @dialog_action(
        description="Send again",
        permissions=[CHANGE],
        help_text="The message is sent now, with the same id and payload. If that fails, it is retried for a day.",
        form_submit_text="Send it again",
        form_class=NoteForm,
        icon="send",
    )
    def send_again(self, request: HttpRequest, message: WebhookMessage, form: NoteForm) -> str:
        managing.send_again(message.webhook_id, WebhookMessage.objects.filter(id=message.id))
        return "The message will be sent again."

    @dialog_action(
        description="Give up",
        permissions=[CHANGE],
        help_text="The message is no longer tried, and raises no alert.",
        form_submit_text="Give it up",
        form_class=NoteForm,
        icon="block",
        is_available=lambda row: WebhookMessage.objects.filter(FAILING, id=row.id).exists(),
    )
    def give_up(self, request: HttpRequest, message: WebhookMessage, form: NoteForm) -> str:
        count = managing.give_up(message.webhook_id, WebhookMessage.objects.filter(id=message.id))
        return f"Gave up {many(count, 'message')}."
