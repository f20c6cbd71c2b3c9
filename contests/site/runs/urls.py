"""The addresses of runs, below a contest's."""

from django.urls import URLPattern

ROUTES: list[URLPattern] = []
