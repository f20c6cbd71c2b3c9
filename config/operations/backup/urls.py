"""The addresses of the pages that download and restore a backup."""

from django.contrib import admin
from django.urls import path

from config.operations.backup import download_page, restore_page

urlpatterns = [
    path("admin/backups/", admin.site.admin_view(download_page.page), name="backups"),
    path("admin/setup/restore/", restore_page.page, name="restore_backup"),
]
