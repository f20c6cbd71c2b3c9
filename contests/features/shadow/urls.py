"""The address of the differences to the system that is followed."""

from django.urls import include, path

from contests.features.shadow import admin

OF_THE_JURY = [
    path("<slug:slug>/shadow/", admin.page, name="jury_shadow"),
]

urlpatterns = [
    path("admin/contest/", include(OF_THE_JURY)),
]
