"""The addresses of the report on similar programs."""

from django.urls import include, path

from contests.features.similarity.admin import list_view, pair_view

OF_THE_JURY = [
    path("<slug:slug>/similar/", list_view.page, name="jury_similar"),
    path("<slug:slug>/similar/compare", list_view.compare, name="jury_compare_programs"),
    path("<slug:slug>/similar/<uuid:first>/<uuid:second>/", pair_view.page, name="jury_similar_pair"),
]

urlpatterns = [
    path("admin/contest/", include(OF_THE_JURY)),
]
