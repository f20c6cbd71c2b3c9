"""The addresses of comments, below /admin/contest/."""

from django.urls import URLPattern

ROUTES: list[URLPattern] = []
