"""The addresses of balloons and printing."""

from django.urls import include, path

from contests.features.onsite import admin, site

OF_A_CONTEST = [
    path("/printing", site.page, name="printing"),
]
OF_THE_JURY = [
    path("<slug:slug>/balloons/", admin.page, name="jury_balloons"),
    path("<slug:slug>/balloons/<uuid:team>/<slug:letter>/", admin.deliver, name="jury_balloon"),
    path("<slug:slug>/printouts/<uuid:printout>/", admin.printout, name="jury_printout"),
]

urlpatterns = [
    path("contests/<slug:slug>", include(OF_A_CONTEST)),
    path("admin/contest/", include(OF_THE_JURY)),
]
