"""Answer the form's script: keep the draft, convert the preview, and take uploads."""

import re
from collections.abc import Callable
from functools import wraps
from typing import IO

from django.core.files.storage import default_storage
from django.http import FileResponse, Http404, HttpRequest, HttpResponse, JsonResponse, QueryDict
from django.template.loader import render_to_string
from django.urls import reverse
from django.views.decorators.http import require_POST, require_safe

from contests.admin.shared.page import Answer, contest_page
from contests.errors import PackageRefused
from contests.features.writing import uploads
from contests.features.writing.admin.page import keep_draft
from contests.features.writing.admin.rows import add_row, rows_in
from contests.features.writing.admin.subject import EDIT, WRITE, Subject, subject_of
from contests.features.writing.content import TestFile, as_file_content, as_typed
from contests.features.writing.preview import pictures_folder, preview
from contests.site.problem import FILE_POLICY, PICTURE_TYPES
from contests.site.viewer import Viewer
from judging.errors import Refusal

PICTURE_NAME = re.compile(r"(?P<digest>[0-9a-f]{64})\.(?P<ending>png|jpg|gif|webp|svg)")


def for_script(view: Callable[[HttpRequest, Subject], HttpResponse]) -> Callable[..., Answer]:
    """Hand a view the subject of its address, and answer a refusal with its sentence."""

    @wraps(view)
    def answer(request: HttpRequest, viewer: Viewer, letter: str = "") -> HttpResponse:
        try:
            return view(request, subject_of(request, viewer.contest, letter))
        except Refusal as refusal:
            return JsonResponse({"refusal": refusal.detail}, status=422)

    return require_POST(contest_page(WRITE, EDIT)(answer))


@for_script
def draft(request: HttpRequest, subject: Subject) -> HttpResponse:
    """Keep the whole form, whether or not it could be saved."""
    keep_draft(request, subject)
    return JsonResponse({})


@for_script
def previewed(request: HttpRequest, subject: Subject) -> HttpResponse:
    """Return the page that the converter makes of `text`, and what it left out."""
    page = preview(as_file_content(request.POST.get("text", "")), subject.draft, subject.opened, subject.version)
    pictures = reverse("jury_write_picture", args=[subject.draft.contest.slug, "-"]).removesuffix("-")
    html = page.html.replace('<img src="', f'<img src="{pictures}')
    return JsonResponse({"html": html, "notes": [*page.losses, *page.notes]})


@for_script
def upload(request: HttpRequest, subject: Subject) -> HttpResponse:
    """Take a `picture`, one input or output as `data`, or the files of several `tests`."""
    if pictures := _files(request, "picture"):
        return JsonResponse({"name": uploads.add_picture(subject.draft, *pictures[0])})
    if files := _files(request, "data"):
        data = uploads.add_data(subject.draft, *files[0])
        if isinstance(data, TestFile):
            return JsonResponse({"file": str(data), "html": render_to_string("writing/file.html", {"file": data})})
        return JsonResponse({"text": as_typed(data)})
    if files := _files(request, "tests"):
        added = uploads.add_tests(subject.draft, files, first_input=request.POST.get("first_input", ""))
        fields = QueryDict(mutable=True)
        for test in added.rows:
            add_row(fields, test)
        rows = [render_to_string("writing/row.html", {"row": row}) for row in rows_in(fields, {})]
        return JsonResponse({"rows": rows, "notes": added.notes, "choices": added.choices})
    raise PackageRefused("No file arrived. Choose it again.")


def _files(request: HttpRequest, field: str) -> list[tuple[str, IO[bytes]]]:
    return [(file.name or field, file.file) for file in request.FILES.getlist(field) if file.file]


@require_safe
@contest_page(WRITE, EDIT)
def picture(request: HttpRequest, viewer: Viewer, name: str) -> FileResponse:
    """Return a picture of one of this operator's previews."""
    found = PICTURE_NAME.fullmatch(name)
    if found is None:
        raise Http404
    path = f"{pictures_folder(viewer.contest, request.user.pk)}/{found['digest']}"
    if not default_storage.exists(path):
        raise Http404
    content_type = f"image/{PICTURE_TYPES.get(found['ending'], found['ending'])}"
    headers = {"Content-Security-Policy": FILE_POLICY}
    return FileResponse(default_storage.open(path), filename=name, content_type=content_type, headers=headers)
