"""The addresses of comments."""

from django.urls import include, path

from contests.features.comments.admin import views as jury
from contests.features.comments.site import views

COMMENTS = "<slug:slug>/submissions/<uuid:submission>/comments/"

OF_A_CONTEST = [
    path("/submissions/<uuid:submission>/comments", views.answer, name="answer_comment"),
    path("/submissions/<uuid:submission>/comments/read", views.read, name="read_comments"),
]
OF_THE_JURY = [
    path(COMMENTS, jury.write, name="jury_comment"),
    path(f"{COMMENTS}read", jury.read, name="jury_comments_read"),
    path(f"{COMMENTS}<int:comment>/remove", jury.remove, name="jury_comment_remove"),
]

urlpatterns = [
    path("contests/<slug:slug>", include(OF_A_CONTEST)),
    path("admin/contest/", include(OF_THE_JURY)),
]
