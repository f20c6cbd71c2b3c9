"""Make a large ZIP in the background, while its page shows the progress.

A download's address answers with the ZIP itself, as programs expect. With `?background=start`, a large one leads to that page instead.
The page and the finished file have the same address too, so the download's own view checks the permissions for all three.
"""

import hashlib
import shutil
import time
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from datetime import timedelta
from pathlib import Path
from typing import Any

from django.contrib import admin
from django.core.files import File
from django.core.files.storage import default_storage
from django.http import FileResponse, HttpRequest, HttpResponseRedirect
from django.template.defaultfilters import filesizeformat
from django.template.response import TemplateResponse
from django.utils import timezone, translation
from django.utils.module_loading import import_string

from contests.admin.shared.page import Answer
from contests.admin.submissions.download_zip import Member, as_zip_download, streamed_zip, zip_pieces
from contests.models import Activity
from contests.submissions.export_files import FOLDER, KEPT_FOR, remove_old_exports
from contests.tasks import Queue, scratch, task, why_tasks_wait
from judging.errors import NotFound
from judging.files.blobs import local_path, storage
from judging.text import many

STEP = "background"
"""The query parameter. Its values are start, show and download."""
DIRECT_SUBMISSIONS = 1000
DIRECT_BYTES = 50 * 1024 * 1024
"""An export within both limits is sent at once. The bytes are those of its packages."""
PROGRESS_SECONDS = 1


@dataclass(frozen=True, slots=True)
class Export:
    """A ZIP that a person asks for. `members` is a module's function, and `arguments` are the JSON values that it takes."""

    title: str
    name: str
    members: Callable[..., Iterable[Member]]
    arguments: dict[str, Any]
    submissions: int
    package_bytes: int = 0

    @property
    def is_large(self) -> bool:
        return self.submissions > DIRECT_SUBMISSIONS or self.package_bytes > DIRECT_BYTES


def answer(request: HttpRequest, export: Export, *, step: str | None) -> Answer:
    """Answer a download's address. The caller has checked the permissions."""
    key = _key_of(request)
    if step == "start" and export.is_large:
        _start(export, key)
        return HttpResponseRedirect(_address(request, "show"))
    if step == "download" and _is_ready(key):
        with storage():
            content = default_storage.open(_path_of(key))
        return as_zip_download(FileResponse(content, content_type="application/zip"), name=export.name)
    if step in ("show", "download"):
        return _page(request, export, key)
    return streamed_zip(export.members(**export.arguments), name=export.name)


def exported_contest(contest_id: str) -> Activity:
    contest = Activity.objects.filter(id=contest_id).first()
    if contest is None:
        raise NotFound("The contest was deleted.")
    return contest


def _address(request: HttpRequest, step: str) -> str:
    query = request.GET.copy()
    query[STEP] = step
    return f"{request.path}?{query.urlencode()}"


def _key_of(request: HttpRequest) -> str:
    """Name this person's export of this address. Nobody else gets it, and a new one replaces it."""
    return hashlib.sha256(f"{request.user.pk} {_address(request, '')}".encode()).hexdigest()


def _path_of(key: str) -> str:
    return f"{FOLDER}/{key}.zip"


def _is_pending(key: str) -> bool:
    state = make_export.state(key=key)
    return state is not None and not state.failure


def _is_ready(key: str) -> bool:
    # In this order: while the task exists, the file may be incomplete.
    if _is_pending(key):
        return False
    with storage():
        return default_storage.exists(_path_of(key))


def _start(export: Export, key: str) -> None:
    if _is_pending(key):
        return
    remove_old_exports()
    _remove(key=key)
    make_export.defer(
        key=key,
        members=f"{export.members.__module__}.{export.members.__name__}",
        arguments=export.arguments,
        time_zone=timezone.get_current_timezone_name(),
        language=translation.get_language(),
    )


def _page(request: HttpRequest, export: Export, key: str) -> TemplateResponse:
    facts: dict[str, Any] = {"title": export.title, "start": _address(request, "start"), "hours": KEPT_FOR // timedelta(hours=1)}
    state = make_export.state(key=key)
    if state and not state.failure:
        facts |= {"is_pending": True, "progress": state.progress, "obstacle": why_tasks_wait()}
    elif _is_ready(key):
        with storage():
            facts["size"] = default_storage.size(_path_of(key))
            facts["made_at"] = default_storage.get_modified_time(_path_of(key))
        facts["download"] = _address(request, "download")
    elif state:
        facts["failure"] = state.failure
    return TemplateResponse(request, "operators/results/export.html", admin.site.each_context(request) | facts)


def _remove(_reason: str = "", *, key: str, **_: Any) -> None:
    with storage():
        default_storage.delete(_path_of(key))


@task(Queue.EXPORTS, on_failure=_remove)
def make_export(*, key: str, members: str, arguments: dict[str, Any], time_zone: str, language: str) -> None:
    """Write the ZIP to the storage. No row refers to it, so backups leave it out."""
    make_export.note_progress("Its files are being collected.", key=key)
    with scratch() as folder, timezone.override(time_zone), translation.override(language):
        draft = folder / "export.zip"
        with draft.open("wb") as file:
            contents = import_string(members)(**arguments)
            file.writelines(zip_pieces(_with_progress(contents, key=key, bytes_written=file.tell)))
        _remove(key=key)
        _keep(draft, _path_of(key))


def _with_progress(members: Iterable[Member], *, key: str, bytes_written: Callable[[], int]) -> Iterator[Member]:
    noted_at = -float("inf")
    for count, member in enumerate(members, 1):
        yield member
        if time.monotonic() - noted_at >= PROGRESS_SECONDS:
            make_export.note_progress(f"{many(count, 'file')} packed so far, {filesizeformat(bytes_written())}.", key=key)
            noted_at = time.monotonic()


def _keep(draft: Path, path: str) -> None:
    local = local_path(path)
    with storage():
        if local is None:
            with draft.open("rb") as content:
                default_storage.save(path, File(content))
            return
        draft.chmod(0o600)  # it can hold the secret tests
        local.parent.mkdir(parents=True, exist_ok=True)
        shutil.move(draft, local)
