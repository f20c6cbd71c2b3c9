"""The addresses of the report, below /admin/contest/."""

from django.urls import URLPattern

ROUTES: list[URLPattern] = []
