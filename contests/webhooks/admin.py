"""The administrator's pages: webhooks, their messages, and each attempt."""

from datetime import datetime
from typing import Any

from django import forms
from django.contrib import admin
from django.db.models import Count, Q, QuerySet
from django.http import HttpRequest
from unfold.contrib.filters.admin import ChoicesCheckboxFilter
from unfold.enums import ActionVariant
from unfold.widgets import UnfoldAdminSelectWidget, UnfoldAdminTextInputWidget

from config.shared.admin import html
from config.shared.admin.actions import Note, Said, Secret, act
from config.shared.admin.base import FoundById, Watched, column
from contests.models import Activity, MessageState, Webhook, WebhookMessage
from contests.models.webhooks import LONGEST_URL
from contests.webhooks import managing
from contests.webhooks.addresses import validate_url
from contests.webhooks.sending import body_of
from judging.text import many

CHANGE = "contests.change_webhook"
MOST_SHOWN = 30
UNDELIVERED = ~Q(state=MessageState.DELIVERED)
TONES = {MessageState.WAITING: "warn", MessageState.DELIVERED: "good", MessageState.FAILED: "bad"}


class NewWebhook(Note):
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


def _health(webhook: Webhook) -> object:
    return html.badge("failing", "bad") if webhook.failing_since else html.badge("no failure", "good")


def _state(message: WebhookMessage) -> object:
    return html.badge(message.state, TONES[MessageState(message.state)])


def _answer(attempt: dict[str, Any]) -> str:
    return attempt["failure"] or f"The receiver answered {attempt['status']}."


def _last_answer(message: WebhookMessage) -> object:
    return _answer(message.attempts[-1]) if message.attempts else html.NOTHING


@admin.register(Webhook)
class WebhookPages(Watched):
    """The addresses that are told of verdicts."""

    change_form_template = "webhooks/webhook.html"
    list_display: Any = ["receiver", "contest", "health", "added"]
    list_select_related = ["activity"]
    when_empty = "A webhook tells another program of each verdict. Choose Add a webhook."
    actions_list: Any = ["register"]
    actions_detail: Any = ["send_again", "new_secret", "remove"]

    receiver = column("Receiver", str)
    contest = column("Contest", lambda row: row.activity or "All contests")
    health = column("State", _health)
    added = column("Added", lambda row: html.moment(row.created_at))

    def get_actions_list(self, request: HttpRequest) -> list[Any]:
        """Offer *Add a webhook* only to those who may."""
        return super().get_actions_list(request) if request.user.has_perm("contests.add_webhook") else []

    def shown(self, request: HttpRequest, row: Webhook) -> dict[str, Any]:
        undelivered = row.messages.filter(UNDELIVERED).values_list("state").annotate(Count("id"))
        newest = row.messages.order_by("-id")[:MOST_SHOWN]
        return {
            "title": f"Webhook {row}",
            "webhook": row,
            "health": _health(row),
            "undelivered": dict(undelivered),
            "rows": [(message, _state(message), _last_answer(message)) for message in newest],
        }

    @act(
        "Add a webhook",
        permission="contests.add_webhook",
        text="The address is told of each verdict from now on, also during a freeze or an exam.",
        submit="Add it and make its secret",
        form=NewWebhook,
        icon="webhook",
        then="changelist",
    )
    def register(self, request: HttpRequest, row: None, said: Said) -> Secret:
        webhook, secret = managing.add_webhook(said["url"], said["activity"])
        self.log_addition(request, webhook, f"Added. {said['reason']}".strip())
        return Secret(f"The webhook {webhook} is added. Its receiver checks signatures with this secret.", secret)

    @act(
        "Send again",
        permission=CHANGE,
        text="Every message that has not been delivered is sent now, with the same id, and is retried for another day.",
        submit="Send them again",
        form=Note,
        icon="send",
        fits=lambda row: row.messages.filter(UNDELIVERED).exists(),
    )
    def send_again(self, request: HttpRequest, row: Webhook, said: Said) -> str:
        count = managing.send_again(row.id, row.messages.filter(UNDELIVERED))
        return f"{many(count, 'message')} will be sent again."

    @act(
        "New secret",
        permission=CHANGE,
        text="The present secret stops at once. Messages that the receiver refuses until it has the new one are retried.",
        submit="Make a new secret",
        form=Note,
        icon="key",
    )
    def new_secret(self, request: HttpRequest, row: Webhook, said: Said) -> Secret:
        return Secret(f"The webhook {row} has a new secret.", managing.replace_secret(row.id))

    @act(
        "Delete",
        permission="contests.delete_webhook",
        text="The address gets nothing more, not even the messages that wait. This cannot be undone.",
        submit="Delete the webhook",
        form=Note,
        icon="delete",
        variant=ActionVariant.DANGER,
        then="changelist",
    )
    def remove(self, request: HttpRequest, row: Webhook, said: Said) -> str:
        managing.delete_webhook(row.id)
        return f"The webhook {row} is deleted."


@admin.register(WebhookMessage)
class MessagePages(FoundById):
    """What was sent to webhooks, the newest first."""

    change_form_template = "webhooks/message.html"
    list_display: Any = ["message", "receiver", "written", "standing", "answer"]
    list_filter: Any = [("state", ChoicesCheckboxFilter), "webhook"]
    list_filter_submit = True
    also_found_by = ("submission",)
    search_help_text = "The id of a message or of a submission"
    when_empty = "A message is written when a verdict begins to count or changes."
    actions_detail: Any = ["send_again"]

    message = column("Message", lambda row: row.type)
    receiver = column("Receiver", lambda row: str(row.webhook))
    written = column("Written", lambda row: html.moment(row.created_at))
    standing = column("State", _state)
    answer = column("Last attempt", _last_answer)

    def get_queryset(self, request: HttpRequest) -> QuerySet[WebhookMessage]:
        return super().get_queryset(request).select_related("webhook")

    def shown(self, request: HttpRequest, row: WebhookMessage) -> dict[str, Any]:
        attempts = [(datetime.fromisoformat(attempt["at"]), _answer(attempt)) for attempt in reversed(row.attempts)]
        return {"title": str(row), "sent": row, "state": _state(row), "body": body_of(row), "attempts": attempts}

    @act(
        "Send again",
        permission=CHANGE,
        text="The message is sent now, with the same id and payload. If that fails, it is retried for a day.",
        submit="Send it again",
        form=Note,
        icon="send",
    )
    def send_again(self, request: HttpRequest, row: WebhookMessage, said: Said) -> str:
        managing.send_again(row.webhook_id, WebhookMessage.objects.filter(id=row.id))
        return "The message will be sent again."
