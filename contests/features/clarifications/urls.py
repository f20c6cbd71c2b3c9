"""The addresses of clarifications."""

from django.urls import include, path

from contests.features.clarifications import site
from contests.features.clarifications.admin import views

OF_A_CONTEST = [
    path("/clarifications", site.page, name="clarifications"),
    path("/clarifications/<uuid:clarification>/read", site.read, name="read"),
]
OF_THE_JURY = [
    path("<slug:slug>/clarifications/", views.page, name="jury_clarifications"),
]

urlpatterns = [
    path("contests/<slug:slug>", include(OF_A_CONTEST)),
    path("admin/contest/", include(OF_THE_JURY)),
]
