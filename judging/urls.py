"""The addresses of the runners' channel, and of the pages on the health of judging."""

from django.urls import include, path

from judging.admin import dashboard

urlpatterns = [
    path("", include("judging.channel.urls")),
    path("admin/", include(dashboard.urls())),
]
