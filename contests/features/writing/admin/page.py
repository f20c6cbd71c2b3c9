"""The page on which a problem is written or edited."""

import secrets
from collections.abc import Iterator
from http import HTTPStatus
from pathlib import PurePosixPath

from django.conf import settings
from django.contrib import messages
from django.http import Http404, HttpRequest, HttpResponse, HttpResponseRedirect, QueryDict
from django.shortcuts import render
from django.urls import reverse
from django.views.decorators.http import require_http_methods

from config.shared.admin.merging import FORM_TOKEN
from config.shared.pages.not_done import SHOWS_QUESTIONS, complain, with_form_status
from config.shared.pages.refusals import typed_in
from config.shared.signing import actor
from contests.admin.shared.one_path import ALLOW_TWINS, asking_in
from contests.admin.shared.page import contest_page, note, shown
from contests.errors import PackageRefused
from contests.features.writing.admin.form import ProblemForm, data_of
from contests.features.writing.admin.rows import TestRow
from contests.features.writing.admin.subject import EDIT, WRITE, Subject, subject_of
from contests.features.writing.content import MAX_TESTS, Comparison, EditedMeanwhile, WrittenProblem
from contests.features.writing.drafts import KeptForm
from contests.features.writing.saving import Edit, save_edit, save_new
from contests.importing.generating.status import generating_of
from contests.problems import trials
from contests.problems.sharing import contests_with
from contests.site.viewer import Viewer
from contests.visibility.access import has_started
from judging.errors import Refusal
from judging.models import ProblemVersion

HIDDEN_FIELDS = ("form", "continues", "problem", "base_version", "base_title", "base_time_limit")
NOT_IN_DRAFT = frozenset({"csrfmiddlewaretoken", "overwrite", "confirm", "anyway", FORM_TOKEN, ALLOW_TWINS, SHOWS_QUESTIONS})
NO_DRAFT = "none"
"""In an address, in the place of the form whose draft is to be shown."""
NEW_ROW_KEY = "__key__"
"""The page's script replaces it in a copy of the empty row."""


@require_http_methods(["GET", "HEAD", "POST"])
@contest_page(WRITE, EDIT)
def page(request: HttpRequest, viewer: Viewer, letter: str = "") -> HttpResponse:
    """Show the form with the operator's draft, if there is one, or save it."""
    try:
        subject = subject_of(request, viewer.contest, letter)
    except Http404:
        if request.method != "POST" or not typed_in(request):
            raise
        facts = {"detail": "Nothing was saved, because this problem is no longer there. This is what you typed:", "text": typed_in(request)}
        return render(request, "refused.html", facts, status=HTTPStatus.NOT_FOUND)
    except PackageRefused as refusal:
        back = HttpResponseRedirect(reverse("jury_problems", args=[viewer.contest.slug]))
        return complain(request, [f"Problem {letter} cannot be edited. {refusal.detail}"], then=back)
    if request.method != "POST":
        return _open(request, viewer, subject)
    if "discard" in request.POST:
        subject.draft.discard()
        return HttpResponseRedirect(subject.address())
    return _save(request, viewer, subject)


def keep_draft(request: HttpRequest, subject: Subject) -> None:
    """Raises BadRequest for a form that could not be opened again."""
    subject.starting_point(request.POST)
    subject.draft.keep({name: values for name, values in request.POST.lists() if name not in NOT_IN_DRAFT})


def _open(request: HttpRequest, viewer: Viewer, subject: Subject) -> HttpResponse:
    drafts = subject.draft.kept_forms()
    drafted = _chosen(drafts, request.GET.get("draft"))
    if drafted:
        data = QueryDict(mutable=True)
        for name, values in drafted.fields.items():
            data.setlist(name, values)
    else:
        data = data_of(subject.present_content(), viewer.contest)
        data.update(subject.starting_fields())
    # The button of a week names it. A draft that the address names has its own.
    if "part" in request.GET and not (drafted and drafted.form == request.GET.get("draft")):
        data["part"] = request.GET["part"]
    # The warning about decimals links to the allowed error, which only this choice shows.
    if request.GET.get("comparison") == Comparison.NUMBERS and "comparison" in data:
        data["comparison"] = Comparison.NUMBERS
    data["form"] = secrets.token_hex(8)
    data["continues"] = drafted.digest if drafted else ""
    base, start = subject.starting_point(data)
    form = ProblemForm(data, contest=viewer.contest, shown=start, is_new=subject.version is None)
    form.hide_errors()
    others = [draft for draft in drafts if draft is not drafted]
    return _show(request, viewer, subject, form, has_draft=bool(drafted), other_drafts=others, is_outdated=base != subject.version)


def _chosen(drafts: list[KeptForm], wanted: str | None) -> KeptForm | None:
    """Return the draft that the address names, else the latest. So a tab that is loaded again gets its own."""
    if wanted == NO_DRAFT or not drafts:
        return None
    return next((draft for draft in drafts if draft.form == wanted), drafts[0])


def _save(request: HttpRequest, viewer: Viewer, subject: Subject) -> HttpResponse:
    # The draft comes first, so that a refusal or a crash loses no typing.
    keep_draft(request, subject)
    base, start = subject.starting_point(request.POST)
    form = ProblemForm(request.POST, contest=viewer.contest, shown=start, is_new=base is None)
    content = form.content()
    if content is None:
        return _show(request, viewer, subject, form, is_checked=True)
    try:
        if base is None:
            _add(request, subject, content, form)
        else:
            _change(request, subject, content, base=base, start=start)
    except Refusal as refusal:
        is_clash = isinstance(refusal, EditedMeanwhile)
        return _show(request, viewer, subject, form, is_checked=True, refusal=refusal.detail, is_clash=is_clash)
    return HttpResponseRedirect(_list_address(request, viewer))


def _list_address(request: HttpRequest, viewer: Viewer) -> str:
    """Return the list of problems, or the step of a new contest that led here."""
    if request.GET.get("back") == "steps":
        return reverse("jury_overview", args=[viewer.contest.slug], query={"step": "problems"})
    return reverse("jury_problems", args=[viewer.contest.slug])


def _add(request: HttpRequest, subject: Subject, content: WrittenProblem, form: ProblemForm) -> None:
    with asking_in(request) as confirmed:
        assignment = save_new(subject.draft, content, part=form.cleaned_data.get("part"), confirmed=confirmed)
    trials.prove(assignment, by=actor(request))
    note(request, subject.draft.contest, f"Problem {assignment.slug} was written")
    messages.success(request, f"Problem {assignment.slug}, {content.title}, was saved.")


def _change(request: HttpRequest, subject: Subject, content: WrittenProblem, *, base: ProblemVersion, start: WrittenProblem) -> None:
    assignment, present = subject.draft.assignment, subject.version
    assert assignment is not None
    assert present is not None
    # The button names the version that the operator was warned of. A still later one warns again.
    overwrites = present.number if request.POST.get("overwrite") == str(present.number) else None
    with asking_in(request) as confirmed:
        saved = save_edit(subject.draft, Edit(base, start, content, overwrites), confirmed=confirmed)
    if not saved.is_changed:
        messages.info(request, f"Problem {assignment.slug} is unchanged.")
        return

    sentences = [f"Problem {assignment.slug} was saved."]
    if saved.was_combined:
        sentences.append("Somebody else had changed another part of it meanwhile, and that change is kept.")
    if not saved.changes_judging:
        sentences.append("Its tests are the same, so all verdicts hold.")
    elif assignment.submissions.existing().exclude(team=None).exists():
        sentences.append("Earlier submissions are judged again, on hold.")
    note(request, assignment, " ".join(sentences))
    messages.success(request, " ".join(sentences))
    if saved.changes_judging:
        trials.prove(assignment, by=actor(request))


def _show(request: HttpRequest, viewer: Viewer, subject: Subject, form: ProblemForm, **state: object) -> HttpResponse:
    """`state` tells the template of a restored draft, and of why the form was not saved."""
    assignment = subject.draft.assignment
    facts = {
        "form": form,
        "hidden": {name: form.data[name] for name in HIDDEN_FIELDS if name in form.data},
        # An answer to the question about the effects must not lose the answer about the other operator's version.
        "overwrite": "" if state.get("is_clash") else request.POST.get("overwrite", ""),
        "assignment": assignment,
        "version": subject.version,
        "opened": subject.opened,
        "kind": PurePosixPath(subject.opened.text_file).suffix.lower().removeprefix("."),
        "addresses": {name: subject.address(name) for name in ("draft", "preview", "upload")},
        "list_address": _list_address(request, viewer),
        "notes": list(_notes(subject)),
        "failure": _failure(subject.version),
        "is_visible_at_once": has_started(assignment.round if assignment else viewer.contest, at=viewer.now),
        "empty_row": TestRow(QueryDict(), prefix=NEW_ROW_KEY),
        "max_tests": MAX_TESTS,
        "max_files": settings.DATA_UPLOAD_MAX_NUMBER_FILES,
    }
    title = f"Edit {assignment.slug} {assignment.problem.title}" if assignment else "Write a problem"
    return with_form_status(request, shown(request, "writing/page.html", viewer, title, **facts, **state))


def _failure(version: ProblemVersion | None) -> str:
    """Return why a runner could not compute this version's outputs; empty if nothing failed."""
    state = generating_of([version]).get(version.id) if version else None
    return state.output if state else ""


def _notes(subject: Subject) -> Iterator[str]:
    """Yield what an operator would not expect of an edit."""
    assignment, opened = subject.draft.assignment, subject.opened
    if assignment is None:
        return
    contest = subject.draft.contest
    others = [other for other in contests_with(assignment.problem_id) if other != contest]
    if any(other.organization_id == contest.organization_id for other in others):
        yield "Other contests have this problem too. They keep it as it is."
    if assignment.statement_pdfs.filter(language__in=["", opened.language]).exists():
        yield "An uploaded PDF is shown in place of this text. To remove it, choose Upload statement on the problem's page."
    elif opened.has_pdf:
        yield "The package also has this statement as a PDF, which does not change with the text."
    if opened.content.text is None:
        yield f"{opened.text_file} is too large for this form, or it is not a text. Download the package to change it."
