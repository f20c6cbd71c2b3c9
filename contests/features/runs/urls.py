"""The addresses of runs."""

from django.urls import include, path

from contests.features.runs.api import RunViewSet, TeamsRunViewSet
from contests.features.runs.site import views
from judging.api.base import Router

router = Router()
router.register("activities/<slug:slug>/runs", RunViewSet, basename="api-run")
router.register(
    "activities/<slug:slug>/teams/<uuid:team>/runs",
    TeamsRunViewSet,
    basename="teams-run",
)

OF_A_CONTEST = [
    path("/runs", views.start, name="start_run"),
    path("/runs/<uuid:run>", views.result, name="run"),
]

urlpatterns = [
    path("contests/<slug:slug>", include(OF_A_CONTEST)),
    path("api/v1/", include(router.urls)),
]
