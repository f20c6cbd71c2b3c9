"""Keep an operator's unsaved form and its uploaded files, until it is saved or discarded."""

import hashlib
import json
import shutil
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import timedelta
from pathlib import Path
from typing import Any, NamedTuple

from django.contrib.auth.models import User
from django.db import transaction
from django.db.models import Exists, OuterRef, QuerySet
from django.db.models.functions import Now

from contests.models import Activity, Assignment
from contests.models.writing import DraftFile, ProblemDraft
from judging.files import open_file, store
from judging.models import StoredFile
from judging.transactions import one_transaction

PICTURE_PREFIX = "picture-"
"""Begins the name of an uploaded picture. Without it, problem.pdf would be taken for the statement."""

FILES_KEPT_FOR = timedelta(days=7)
"""After a draft has ended, a form in another tab can still name its files."""


class KeptForm(NamedTuple):
    """A form as it was last sent. `digest` changes with it."""

    form: str
    fields: dict[str, list[str]]
    digest: str

    @property
    def title(self) -> str:
        return "".join(self.fields.get("title", [])[-1:])


@dataclass(frozen=True, slots=True)
class Draft:
    """The place of one operator's draft of a problem's text in one language. `assignment` is None for a new problem.

    Each opening of the page is another `form`. One that began with an earlier form's draft `continues` it, and names its digest.
    """

    user: User
    contest: Activity
    assignment: Assignment | None = None
    language: str = ""
    form: str = ""
    continues: str = ""

    def kept_forms(self) -> list[KeptForm]:
        """Return the drafts of all forms for this problem and language, the latest first."""
        rows = self._of_all_forms().exclude(fields="").order_by("-kept_at", "-id").values_list("form", "fields")
        return [KeptForm(form, json.loads(fields), hashlib.sha256(fields.encode()).hexdigest()) for form, fields in rows]

    def keep(self, fields: Mapping[str, list[str]]) -> None:
        with one_transaction():
            ProblemDraft.objects.update_or_create(**self._key(), defaults={"fields": json.dumps(fields), "kept_at": Now()})
            _end(self._continued())

    def discard(self) -> None:
        """End this form's draft, and the one that it continues."""
        _end(self._continued() | self._of_all_forms().filter(form=self.form))

    def _continued(self) -> QuerySet[ProblemDraft]:
        """Return the draft that this form began with, unless its own form has changed it since."""
        forms = [kept.form for kept in self.kept_forms() if kept.digest == self.continues] if self.continues else []
        return self._of_all_forms().filter(form__in=forms)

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
        """Return the files of all forms. A form names its own by their digests, and may have begun with another's draft."""
        return [row.file for row in DraftFile.objects.filter(draft__in=self._of_all_forms()).select_related("file")]

    def _of_all_forms(self) -> QuerySet[ProblemDraft]:
        return ProblemDraft.objects.filter(user=self.user, contest=self.contest, assignment=self.assignment, language=self.language)

    def _key(self) -> dict[str, Any]:
        return {"user": self.user, "contest": self.contest, "assignment": self.assignment, "language": self.language, "form": self.form}


def _end(drafts: QuerySet[ProblemDraft]) -> None:
    with transaction.atomic():
        drafts.update(fields="", kept_at=Now())
        drafts.filter(files=None).delete()


def forget_ended_drafts() -> None:
    """Delete the ended drafts whose files no draft can need any more. The files are then collected like any unused one."""
    beside = ProblemDraft.objects.filter(user=OuterRef("user"), contest=OuterRef("contest")).exclude(fields="")
    with one_transaction():
        ProblemDraft.objects.filter(~Exists(beside), fields="", kept_at__lt=Now() - FILES_KEPT_FOR).delete()


def _copy(file: StoredFile, folder: Path) -> Path:
    folder.mkdir(exist_ok=True)
    path = folder / file.sha256
    with open_file(file) as content, path.open("wb") as copy:
        shutil.copyfileobj(content, copy)
    return path
