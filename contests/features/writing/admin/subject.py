"""Find what a request is about: a new problem or an edited one, with the operator's draft of it."""

import re
from dataclasses import dataclass, replace

from django import forms
from django.contrib.auth.models import User
from django.core.exceptions import BadRequest, PermissionDenied
from django.http import Http404, HttpRequest, QueryDict
from django.urls import reverse

from contests.features.writing.content import WrittenProblem
from contests.features.writing.drafts import Draft
from contests.features.writing.opening import OpenedProblem, can_edit, open_problem
from contests.features.writing.saving import shown_content
from contests.models import Activity, Assignment, letters
from judging.models import ProblemVersion, present_version

WRITE, EDIT = "contests.add_assignment", "judging.add_problemversion"
FORM_KEY = re.compile("[0-9a-f]{0,32}")


class StartingPoint(forms.Form):
    """The hidden fields with the state at the start of an edit. The title and the contest's time limit can change without a new version."""

    base_version = forms.IntegerField(min_value=1, max_value=2**31 - 1)
    base_title = forms.CharField(strip=False, required=False)
    base_time_limit = forms.FloatField(required=False)


@dataclass(frozen=True, slots=True)
class Subject:
    """`opened` is the content of `version`. A new problem has no version."""

    draft: Draft
    opened: OpenedProblem
    version: ProblemVersion | None = None

    def address(self, name: str = "") -> str:
        """Return the address of the form, or of one that its script uses."""
        contest, assignment = self.draft.contest, self.draft.assignment
        suffix = f"_{name}" if name else ""
        if assignment is None:
            return reverse(f"jury_write{suffix}", args=[contest.slug])
        return reverse(f"jury_edit{suffix}", args=[contest.slug, assignment.slug], query={"language": self.draft.language})

    def present_content(self) -> WrittenProblem:
        assignment = self.draft.assignment
        return shown_content(assignment, self.opened) if assignment else self.opened.content

    def starting_fields(self) -> dict[str, str]:
        """Return the hidden fields of a form that begins now."""
        if self.version is None or self.draft.assignment is None:
            return {}
        content = self.present_content()
        return {
            "problem": str(self.draft.assignment.id),
            "base_version": str(self.version.number),
            "base_title": content.title,
            "base_time_limit": "" if content.time_limit is None else str(content.time_limit),
        }

    def starting_point(self, data: QueryDict) -> tuple[ProblemVersion | None, WrittenProblem]:
        """Return the version and the content that a form began with. Raises BadRequest, PackageRefused."""
        if self.version is None:
            return None, self.opened.content
        start = StartingPoint(data)
        if not start.is_valid():
            raise BadRequest("The form does not say which version it changes.")
        said = start.cleaned_data
        # By its number, which stays when the contest gets its own copy of a shared problem.
        base = ProblemVersion.objects.filter(problem=self.version.problem_id, number=said["base_version"]).first()
        if base is None or not can_edit(base):
            raise BadRequest("The form changes a version that this problem does not have.")
        content = open_problem(base, self.draft.language).content
        return base, replace(content, title=said["base_title"], time_limit=said["base_time_limit"])


def subject_of(request: HttpRequest, contest: Activity, letter: str) -> Subject:
    """An empty letter means a new problem. Raises PermissionDenied, Http404, PackageRefused."""
    assert isinstance(request.user, User)
    if not request.user.has_perm(EDIT if letter else WRITE):
        raise PermissionDenied
    form, continues = request.POST.get("form", ""), request.POST.get("continues", "")
    if not FORM_KEY.fullmatch(form):
        raise BadRequest("This is no form's key.")
    if not letter:
        return Subject(Draft(request.user, contest, form=form, continues=continues), OpenedProblem())

    assignment = _assignment(request, contest, letter)
    version = present_version(assignment)
    if version is None or not can_edit(version):
        raise Http404
    opened = open_problem(version, request.GET.get("language", ""))
    # A posted text stays in its language, even if a new package lacks that.
    language = request.GET.get("language", "")[:64] if request.method == "POST" else ""
    if not language.isprintable():
        raise BadRequest("This is no language.")
    return Subject(Draft(request.user, contest, assignment, language or opened.language, form, continues), opened, version)


def _assignment(request: HttpRequest, contest: Activity, letter: str) -> Assignment:
    """An open form names its problem by id, since the letters may have been put in another order meanwhile."""
    problems = Assignment.objects.filter(round__activity=contest).select_related("problem", "lane", "round__activity")
    try:
        named = forms.UUIDField(required=False).clean(request.POST.get("problem"))
    except forms.ValidationError as error:
        raise BadRequest("This is no problem.") from error
    assignment = (problems.filter(id=named) if named else problems.filter(letters.named(letter))).first()
    if assignment is None:
        raise Http404
    return assignment
