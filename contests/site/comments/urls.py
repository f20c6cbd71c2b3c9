"""The addresses of comments, below a contest's."""

from django.urls import URLPattern, path

from contests.site.comments import views

ROUTES: list[URLPattern] = [
    path("/submissions/<uuid:submission>/comments", views.answer, name="answer_comment"),
    path("/submissions/<uuid:submission>/comments/read", views.read, name="read_comments"),
]
