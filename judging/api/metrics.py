"""`GET /metrics`, for a Prometheus that has the token."""

from collections.abc import Iterable

from django.conf import settings
from django.http import HttpRequest, HttpResponse
from django.utils.crypto import constant_time_compare
from django.views.decorators.cache import never_cache
from django.views.decorators.http import require_safe
from prometheus_client import CONTENT_TYPE_PLAIN_0_0_4, generate_latest
from prometheus_client.registry import Collector

from config.db_backend.call import limited
from judging.alerts.metrics import InstallationCollector
from judging.api.errors import problem, refusal_of

TEXT = "text/plain; charset=utf-8"


@never_cache
@require_safe
def metrics(request: HttpRequest, collectors: Iterable[Collector] = ()) -> HttpResponse:
    """Answer with the judging's metrics, and with those that other parts collect."""
    if not settings.METRICS_TOKEN:
        return HttpResponse("Metrics are off. Set ASSIZE_METRICS_TOKEN.\n", TEXT, status=404)
    scheme, _, token = request.headers.get("Authorization", "").partition(" ")
    if scheme.lower() != "bearer" or not constant_time_compare(token.strip(), settings.METRICS_TOKEN):
        return HttpResponse("Send ASSIZE_METRICS_TOKEN as a bearer token.\n", TEXT, status=401, headers={"WWW-Authenticate": "Bearer"})
    try:
        with limited(settings.DATABASE_CALL_SECONDS):
            texts = [generate_latest(collector) for collector in (InstallationCollector(), *collectors)]
    except Exception as error:
        return problem(refusal_of(error, path=request.path))
    return HttpResponse(b"".join(texts), CONTENT_TYPE_PLAIN_0_0_4)
