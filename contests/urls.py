"""The addresses of the core of contests."""

from django.urls import include, path

urlpatterns = [
    path("admin/contest/", include("contests.admin.urls")),
    path("api/v1/", include("contests.api.urls")),
    path("", include("contests.site.urls")),
]
