"""The address of an invitation."""

from django.urls import path

from contests.features.colleagues import site

urlpatterns = [path("invitation/<slug:token>", site.Accept.as_view(), name="invitation")]
