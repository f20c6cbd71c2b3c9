"""The addresses for writing problems."""

from django.urls import include, path

from contests.features.writing.admin import page, script_views

# No slash follows `write`: with one, it would be the page of a problem with that label.
NEW = "<slug:slug>/problems/write"
EDITED = "<slug:slug>/problems/<slug:letter>/edit"

OF_THE_JURY = [
    path(NEW, page.page, name="jury_write"),
    path(f"{NEW}/draft", script_views.draft, name="jury_write_draft"),
    path(f"{NEW}/preview", script_views.previewed, name="jury_write_preview"),
    path(f"{NEW}/upload", script_views.upload, name="jury_write_upload"),
    path(f"{NEW}/pictures/<str:name>", script_views.picture, name="jury_write_picture"),
    path(EDITED, page.page, name="jury_edit"),
    path(f"{EDITED}/draft", script_views.draft, name="jury_edit_draft"),
    path(f"{EDITED}/preview", script_views.previewed, name="jury_edit_preview"),
    path(f"{EDITED}/upload", script_views.upload, name="jury_edit_upload"),
]

urlpatterns = [
    path("admin/contest/", include(OF_THE_JURY)),
]
