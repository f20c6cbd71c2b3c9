"""Add, list and delete webhooks."""

from http import HTTPStatus
from typing import Any
from uuid import UUID

from django.contrib.admin.models import ADDITION, DELETION
from drf_spectacular.utils import extend_schema, extend_schema_field, extend_schema_serializer
from rest_framework import serializers
from rest_framework.request import Request
from rest_framework.response import Response

from contests.features.webhooks import managing
from contests.features.webhooks.addresses import validate_url
from contests.features.webhooks.upkeep import failure_of
from contests.models import Activity, Webhook
from contests.models.webhooks import LONGEST_URL
from judging.api.base import PeopleViewSet
from judging.api.documents import Document
from judging.api.fields import Instant
from judging.api.permissions import IsOperatorOfSite
from judging.text import instant


class NewWebhookSerializer(serializers.Serializer):
    """The receiver's address. Without the slug of an `activity`, it is told of all contests."""

    url = serializers.CharField(max_length=LONGEST_URL, validators=[validate_url])
    activity = serializers.CharField(required=False, allow_null=True, max_length=200)
    scores = serializers.BooleanField(default=False, help_text="Tell each team's points too.")

    def validate_activity(self, slug: str | None) -> Activity | None:
        found = Activity.objects.filter(slug=slug).first()
        if slug is not None and found is None:
            raise serializers.ValidationError("No contest has this slug.")
        return found

    def to_internal_value(self, data: object) -> object:
        # A mistyped `activity` would send the verdicts of all contests.
        unknown = set(data) - set(self.fields) if isinstance(data, dict) else set()
        if unknown:
            words = "Unknown member. A webhook has url, activity and scores."
            raise serializers.ValidationError({min(unknown)[:100]: [words]})
        return super().to_internal_value(data)


class WebhookDocument(Document):
    """An address that is told of verdicts.

    `failingSince` and `lastFailure` are present while any message fails.
    """

    id = serializers.UUIDField()
    url = serializers.CharField()
    activity = serializers.CharField(source="activity.slug", default=None)
    createdAt = Instant(source="created_at")
    scores = serializers.BooleanField(source="tells_scores")
    pausedBecause = serializers.SerializerMethodField("get_paused_because")
    failingSince = serializers.SerializerMethodField("get_failing_since")
    lastFailure = serializers.SerializerMethodField("get_last_failure")

    def get_paused_because(self, webhook: Webhook) -> str | None:
        """Present while it waits for an administrator: `restored` or `gone`."""
        return webhook.paused_because or None

    @extend_schema_field(Instant)
    def get_failing_since(self, webhook: Webhook) -> str | None:
        failure = failure_of(webhook)
        return instant(failure.since) if failure else None

    def get_last_failure(self, webhook: Webhook) -> str | None:
        """Why the last attempt failed."""
        failure = failure_of(webhook)
        return failure.words if failure else None


class WebhookAdded(WebhookDocument):
    """A new webhook."""

    secret = serializers.SerializerMethodField()

    def get_secret(self, webhook: Webhook) -> str:
        """For the receiver's check of signatures. No other answer has it."""
        return self.context["secret"]


@extend_schema_serializer(many=False)
class WebhookList(Document):
    """All webhooks. There are too few for pages."""

    webhooks = WebhookDocument(many=True)


class WebhookViewSet(PeopleViewSet):
    """The addresses that are told of verdicts."""

    permission_classes = [IsOperatorOfSite]
    serializer_class = NewWebhookSerializer
    lookup_url_kwarg = "webhook"
    lookup_value_converter = "uuid"
    pagination_class = None
    filter_backends = ()

    def check_permissions(self, request: Request) -> None:
        verb = {"create": "add", "destroy": "delete"}.get(self.action, "view")
        self.required_permission = f"contests.{verb}_webhook"
        super().check_permissions(request)

    def contests_in(self, answer: Any) -> list[UUID]:
        contest = Webhook.objects.get(id=answer["id"]).activity_id
        return [contest] if contest else []

    @extend_schema(operation_id="webhooks_list", responses=WebhookList)
    def list(self, request: Request) -> Response:
        """All of them, the newest first."""
        return Response(WebhookList({"webhooks": Webhook.objects.select_related("activity")}).data)

    @extend_schema(responses={201: WebhookAdded})
    def create(self, request: Request) -> Response:
        """Have an address told of every verdict from now on."""
        said = self.validated(request.data)
        webhook, secret = managing.add_webhook(
            said["url"],
            said.get("activity"),
            scores=said["scores"],
        )
        self.note(webhook, "Added.", ADDITION)
        return Response(WebhookAdded(webhook, context={"secret": secret}).data, status=HTTPStatus.CREATED)

    @extend_schema(responses={204: None})
    def destroy(self, request: Request, webhook: UUID) -> Response:
        """Send it nothing more, not even the messages that wait."""
        self.note(managing.delete_webhook(webhook), "Deleted.", DELETION)
        return Response(status=HTTPStatus.NO_CONTENT)
