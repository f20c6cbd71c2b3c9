"""The addresses of comments, below a contest's."""

from django.urls import URLPattern

ROUTES: list[URLPattern] = []
