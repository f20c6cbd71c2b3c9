"""The addresses of the report, below /admin/contest/."""

from django.urls import path

from contests.admin.similarity import list_view, pair_view

ROUTES = [
    path("<slug:slug>/similar/", list_view.page, name="jury_similar"),
    path("<slug:slug>/similar/compare", list_view.compare, name="jury_compare_programs"),
    path("<slug:slug>/similar/<uuid:first>/<uuid:second>/", pair_view.page, name="jury_similar_pair"),
]
