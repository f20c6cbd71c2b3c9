"""The addresses of both runner protocols, and of the pages on the health of judging."""

from django.urls import include, path

from judging.admin import dashboard

urlpatterns = [
    path("api/v1/", include("judging.api.urls")),
    path("", include("judging.channel.urls")),
    path("admin/", include(dashboard.urls())),
]
