"""Tell how the server is, at every level of maintenance and with any part broken."""

from drf_spectacular.utils import OpenApiParameter, extend_schema
from rest_framework.decorators import action
from rest_framework.request import Request
from rest_framework.response import Response

from config.db_backend import availability
from config.db_backend.call import limited
from judging import files
from judging.alerts.current import RECENT_ALERTS
from judging.api.base import ApiViewSet
from judging.api.serializers import HealthSerializer, ReadySerializer
from judging.errors import JudgingStopped, StorageUnavailable
from judging.models import Installation, Maintenance

DATABASE_SECONDS, STORAGE_SECONDS = 0.5, 0.4
"""The time limit of each check: together below the second in which health answers."""

PROOF_SECONDS = 1.5

PURPOSE = OpenApiParameter("for", str, enum=["reading"], description="Also answer 200 while the database takes only reads.")


@extend_schema(tags=["runner"])
class HealthViewSet(ApiViewSet):
    permission_classes = []
    shut_at = frozenset()

    @extend_schema(operation_id="readHealth", responses=HealthSerializer)
    def list(self, request: Request) -> Response:
        """Return whether files can be kept and the database answers, and what maintenance is under way. Answers within a second."""
        if availability.is_full(within=DATABASE_SECONDS):
            raise StorageUnavailable(availability.FULL.sentence)
        if trouble := availability.trouble():
            raise StorageUnavailable(trouble.sentence)
        with limited(DATABASE_SECONDS):
            site = Installation.read()
            sentence = files.storage_trouble(within=STORAGE_SECONDS)
        if sentence:
            raise StorageUnavailable(sentence)
        health: dict[str, object] = {"status": "ok", "storage": "ok"}
        if site.level != Maintenance.OPEN:
            health["maintenance"] = {"level": site.level, "since": site.since, "reason": site.reason or None}
        return Response(HealthSerializer(health).data)

    @extend_schema(operation_id="readReadiness", parameters=[PURPOSE], responses=ReadySerializer)
    @action(detail=False)
    def ready(self, request: Request) -> Response:
        """For load balancers: whether the database has just taken a write. Answers within two seconds, 503 when it has not."""
        trouble = availability.ask(within=PROOF_SECONDS)
        are_reads_enough = request.query_params.get("for") == "reading"
        if trouble and not (trouble.reading and are_reads_enough):
            raise StorageUnavailable(trouble.sentence)
        return Response(ReadySerializer({"status": "ok"}).data)

    @extend_schema(operation_id="readJudgingHealth", responses=ReadySerializer)
    @action(detail=False)
    def judging(self, request: Request) -> Response:
        """For uptime checks: 503 while teams cannot submit, or a running contest cannot be judged. The page Health says why."""
        if any(alert.stops_contest for alert in RECENT_ALERTS.get(is_polled=True)):
            raise JudgingStopped
        return Response(ReadySerializer({"status": "ok"}).data)
