"""Downloads for a new judging machine. It has no account yet, and nothing here is secret."""

from pathlib import Path

from django.http import HttpRequest, HttpResponse
from django.urls import path
from django.views.decorators.http import require_safe

from runners.source_package import source_archive


@require_safe
def installer(request: HttpRequest) -> HttpResponse:
    return HttpResponse(Path(__file__).with_name("install-runner.sh").read_bytes(), content_type="text/plain; charset=utf-8")


@require_safe
def source(request: HttpRequest) -> HttpResponse:
    return HttpResponse(source_archive(), content_type="application/gzip")


urlpatterns = [
    path("install.sh", installer, name="runner_installer"),
    path("source.tar.gz", source),
]
