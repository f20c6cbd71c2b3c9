"""The addresses of drops, and the calls that add teams."""

from django.urls import include, path

from contests.importing.admin import dropping, example, first_verdict
from contests.importing.api.drops import DropViewSet
from contests.importing.api.teams import TeamViewSet
from judging.api.base import Router

router = Router()
router.register("activities/<slug:slug>/drops", DropViewSet, basename="drop")
router.register("activities/<slug:slug>/teams", TeamViewSet, basename="team")

OF_THE_JURY = [
    path("<slug:slug>/problems/add", dropping.add, name="jury_add"),
    path("<slug:slug>/problems/example.zip", example.download, name="jury_example_problem"),
    path("<slug:slug>/problems/leave-out", dropping.leave_out, name="jury_leave_out"),
    path("<slug:slug>/drops/<uuid:drop>/confirm", dropping.confirm, name="jury_drop_confirm"),
    path("<slug:slug>/drops/<uuid:drop>/cancel", dropping.cancel, name="jury_drop_cancel"),
    path("<slug:slug>/drops/<uuid:drop>/hide", dropping.hide, name="jury_drop_hide"),
]

urlpatterns = [
    path("admin/example/", first_verdict.judge_example, name="judge_example"),
    path("admin/contest/", include(OF_THE_JURY)),
    path("api/v1/", include(router.urls)),
]
