"""Replace the package of one problem by an uploaded ZIP, which is read like any drop."""

from collections.abc import Iterable
from typing import Any

from django import forms
from django.contrib.auth.models import User
from django.core.files.uploadedfile import UploadedFile
from django.http import HttpRequest
from unfold.widgets import (
    UnfoldAdminFileFieldWidget,
    UnfoldBooleanWidget,
)

from config.shared.admin.confirmation import agrees_to_all
from config.shared.admin.forms import ReasonForm
from contests.admin.shared.page import limit_in
from contests.errors import PackageRefused
from contests.importing.admin.drop_reports import replacement_result
from contests.importing.drops import receiving
from contests.importing.drops.running import import_now
from contests.models import Assignment, CandidateState, Drop, DropPurpose, DropState
from contests.problems.own_types import is_own_type
from contests.problems.sharing import contests_with
from contests.problems.statements import statement_of
from judging.models import present_version


class ReplacePackageForm(ReasonForm):
    """Another package for a problem. The page sends `background`; without it, the request waits until the package is read."""

    package = forms.FileField(label="ZIP file", widget=UnfoldAdminFileFieldWidget)
    background = forms.BooleanField(required=False, initial=True, widget=forms.HiddenInput)
    asks_again = forms.BooleanField(label="Ask again what each file is", required=False, widget=UnfoldBooleanWidget)
    field_order = ("package", "asks_again", "reason")

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if is_own_type(self.obj.problem.problem_type):
            self.fields["package"].label = "File"
        version = present_version(self.obj)
        if version is None or not statement_of(version).runs_unit_tests:
            del self.fields["asks_again"]

    def get_summary(self) -> Iterable[object]:
        """Yield the other contests that have this problem."""
        for other in contests_with(self.obj.problem_id, only=limit_in(self.request)):
            if other.id != self.obj.round.activity_id:
                yield f"{other.title} keeps the old package. To change both, publish a new version in the library."


def replace_package(request: HttpRequest, problem: Assignment, file: UploadedFile, *, in_background: bool, asks_again: bool = False) -> str:
    """Return a sentence on what was done, or on what happens next. Raises PackageRefused with a fault that is known by then."""
    assert isinstance(request.user, User)
    assert file.file is not None
    name = file.name or "package.zip"
    drop = Drop(contest=problem.round.activity, user=request.user, purpose=DropPurpose.REPLACEMENT, replaces_id=problem.id, name=name)
    drop.asks_again = asks_again
    receiving.receive(drop, [receiving.Upload(name, file.file)], in_background=in_background)
    if not in_background:
        import_now(drop, is_agreed=agrees_to_all(request.POST))

    if drop.state == DropState.WAITING:
        return f"{name} was uploaded as the next package of problem {problem.slug}."
    if drop.state == DropState.ASKING:
        is_guess = any(one.is_guess for one in drop.candidates.filter(state=CandidateState.UNCONFIRMED))
        why = f"Assize had to guess what {name} holds." if is_guess else f"{name} would change more than the package."
        question = f"{why} Problem {problem.slug} keeps its package until you confirm on its page."
        if not in_background:
            raise PackageRefused(question)
        return question
    # The dialog tells the result, so the pages need not.
    result = drop.candidates.last()
    drop.delete()
    if result is None or result.state not in {CandidateState.REPLACED, CandidateState.UNCHANGED}:
        raise PackageRefused(result.reason if result and result.reason else "The import was cancelled.")
    problem.refresh_from_db()
    return replacement_result(problem, result.state)
