"""The addresses of the gradebook."""

from django.urls import include, path

from contests.features.gradebook.admin import dialogs, export

CELL = "<slug:slug>/grades/<uuid:team>/<uuid:lane>/"

OF_THE_JURY = [
    path(CELL, dialogs.grade, name="jury_grade"),
    path(f"{CELL}take-back/", dialogs.take_back, name="jury_grade_back"),
    path("<slug:slug>/grades.csv", export.download, {"ending": "csv"}, name="jury_grades_csv"),
    path("<slug:slug>/grades.xlsx", export.download, {"ending": "xlsx"}, name="jury_grades_xlsx"),
]

urlpatterns = [path("admin/contest/", include(OF_THE_JURY))]
