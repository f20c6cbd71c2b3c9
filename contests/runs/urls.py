"""The addresses of runs."""

from django.urls import include, path

from contests.runs.site import views

OF_A_CONTEST = [
    path("/runs", views.start, name="start_run"),
    path("/runs/<uuid:run>", views.result, name="run"),
]

urlpatterns = [
    path("contests/<slug:slug>", include(OF_A_CONTEST)),
]
