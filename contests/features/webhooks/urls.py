"""The addresses of the webhooks' API."""

from django.urls import include, path

from contests.features.webhooks.api import WebhookViewSet
from judging.api.base import Router

router = Router()
router.register("webhooks", WebhookViewSet, basename="webhook")

urlpatterns = [path("api/v1/", include(router.urls))]
