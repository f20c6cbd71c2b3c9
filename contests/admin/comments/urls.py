"""The addresses of comments, below /admin/contest/."""

from django.urls import URLPattern, path

from contests.admin.comments import views

COMMENTS = "<slug:slug>/submissions/<uuid:submission>/comments/"
ROUTES: list[URLPattern] = [
    path(COMMENTS, views.write, name="jury_comment"),
    path(f"{COMMENTS}read", views.read, name="jury_comments_read"),
    path(f"{COMMENTS}<int:comment>/remove", views.remove, name="jury_comment_remove"),
]
