"""The addresses of runs, below a contest's."""

from django.urls import URLPattern, path

from contests.site.runs import views

ROUTES: list[URLPattern] = [
    path("/runs", views.start, name="start_run"),
    path("/runs/<uuid:run>", views.result, name="run"),
]
