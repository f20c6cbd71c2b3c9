"""The addresses for writing problems, below /admin/contest/."""

from django.urls import URLPattern

ROUTES: list[URLPattern] = []
