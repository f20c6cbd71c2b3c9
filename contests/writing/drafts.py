"""Keep an operator's unsaved form and its uploaded files, until it is saved or discarded."""

import json
import shutil
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from django.contrib.auth.models import User
from django.db.models import QuerySet

from contests.models import Activity, Assignment
from contests.models.writing import DraftFile, ProblemDraft
from judging.files import open_file, store
from judging.models import StoredFile
from judging.transactions import one_transaction

PICTURE_PREFIX = "picture-"
"""Begins the name of an uploaded picture. Without it, problem.pdf would be taken for the statement."""


@dataclass(frozen=True, slots=True)
class Draft:
    """The place of one operator's draft of a problem's text in one language. `assignment` is None for a new problem."""

    user: User
    contest: Activity
    assignment: Assignment | None = None
    language: str = ""

    def fields(self) -> dict[str, list[str]]:
        """Return the form as it was last sent; empty if there is no draft."""
        stored = self._rows().values_list("fields", flat=True).first()
        fields: dict[str, list[str]] = json.loads(stored or "{}")
        return fields

    def keep(self, fields: Mapping[str, list[str]]) -> None:
        ProblemDraft.objects.update_or_create(**self._key(), defaults={"fields": json.dumps(fields)})

    def discard(self) -> None:
        """Its files are collected later."""
        self._rows().delete()

    def add_file(self, content: bytes, *, name: str) -> StoredFile:
        """Raises what storing a file raises."""
        file = store([content], name=name, most_bytes=len(content))
        with one_transaction():
            draft, _ = ProblemDraft.objects.select_for_update().get_or_create(**self._key())
            DraftFile.objects.create(draft=draft, file=file)
        return file

    def test_files(self, wanted: set[str], folder: Path) -> dict[str, Path]:
        """Copy those of these digests that were uploaded into a folder, and return them by digest."""
        return {file.sha256: _copy(file, folder) for file in self._files() if file.sha256 in wanted}

    def pictures(self, text: str, folder: Path) -> dict[str, Path]:
        """Copy the uploaded pictures that a text names into a folder, and return them by name."""
        pictures = [file for file in self._files() if file.name.startswith(PICTURE_PREFIX)]
        return {file.name: _copy(file, folder) for file in pictures if file.name in text}

    def _files(self) -> list[StoredFile]:
        return [row.file for row in DraftFile.objects.filter(draft__in=self._rows()).select_related("file")]

    def _rows(self) -> QuerySet[ProblemDraft]:
        return ProblemDraft.objects.filter(**self._key())

    def _key(self) -> dict[str, Any]:
        return {"user": self.user, "contest": self.contest, "assignment": self.assignment, "language": self.language}


def _copy(file: StoredFile, folder: Path) -> Path:
    folder.mkdir(exist_ok=True)
    path = folder / file.sha256
    with open_file(file) as content, path.open("wb") as copy:
        shutil.copyfileobj(content, copy)
    return path
