"""Downloads for a new judging machine. It has no account yet, and nothing here is secret."""

import functools
import io
import tarfile
from pathlib import Path

from django.http import HttpRequest, HttpResponse
from django.urls import path
from django.views.decorators.http import require_safe

from runners import agent

DATA_FILES = ("pyproject.toml", "languages.yaml", "assize-runner.service")


@require_safe
def installer(request: HttpRequest) -> HttpResponse:
    return HttpResponse(Path(__file__).with_name("install-runner.sh").read_bytes(), content_type="text/plain; charset=utf-8")


@require_safe
def source(request: HttpRequest) -> HttpResponse:
    return HttpResponse(_archive(), content_type="application/gzip")


@functools.cache
def _archive() -> bytes:
    """Pack the runner for pip. Other files in its folder, such as a key, stay out."""
    folder = Path(agent.__file__).parent
    modules = [file for file in folder.rglob("*.py") if _is_module(file, folder)]
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w:gz") as archive:
        for file in sorted([*modules, *(folder / name for name in DATA_FILES)]):
            content = file.read_bytes()
            member = tarfile.TarInfo(f"assize-runner/{file.relative_to(folder)}")
            member.size, member.mtime = len(content), int(file.stat().st_mtime)
            archive.addfile(member, io.BytesIO(content))
    return packed.getvalue()


def _is_module(file: Path, top: Path) -> bool:
    return all((top / parent / "__init__.py").exists() for parent in file.relative_to(top).parents)


urlpatterns = [
    path("install.sh", installer, name="runner_installer"),
    path("source.tar.gz", source),
]
