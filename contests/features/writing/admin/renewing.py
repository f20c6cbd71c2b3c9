"""Mark the function exercises that have the driver of an earlier release, and renew them."""

import secrets
from collections.abc import Iterator
from dataclasses import replace
from datetime import datetime
from typing import Any

from django.contrib.auth.models import User
from django.http import HttpRequest
from django.urls import reverse

from config.shared.admin.decorators import dialog_action
from config.shared.admin.extensions import AdminExtension, register_extension
from config.shared.admin.forms import ActionForm
from config.shared.signing import actor
from contests.admin.shared.one_path import asking_in
from contests.admin.shared.page import limit_in
from contests.errors import PackageRefused
from contests.features.writing.admin.subject import EDIT
from contests.features.writing.drafts import Draft
from contests.features.writing.opening import open_problem
from contests.features.writing.saving import Edit, save_edit, shown_content
from contests.models import Activity, Assignment
from contests.notices import WARNING, Button, Notice
from contests.problems import trials
from contests.problems.review import OLD_DRIVER_FAULTS
from contests.problems.sharing import contests_with
from contests.problems.statements import statement_of
from contests.scoreboard.board import assignments_of
from judging.errors import StorageUnavailable
from judging.files.blobs import storage
from judging.models import ProblemVersion, present_version, present_versions
from runners.agent.packages.features import FUNCTION_CALLS


def needs_renewal(assignment: Assignment) -> bool:
    return _has_old_driver(present_version(assignment))


def _has_old_driver(version: ProblemVersion | None) -> bool:
    facts = getattr(version, "facts", None)
    if version is None or facts is None or FUNCTION_CALLS not in facts.features:
        return False
    try:
        with storage():
            return statement_of(version).has_old_driver
    except StorageUnavailable:  # The overview must open while the storage is away.
        return False


def renewal_notices(contest: Activity, now: datetime) -> Iterator[Notice]:
    """Yield a line for each exercise that needs a renewal."""
    exercises = list(assignments_of(contest).filter(problem__versions__facts__features__contains=[FUNCTION_CALLS]).distinct())
    versions = present_versions(exercises) if exercises else {}
    for exercise in exercises:
        if _has_old_driver(versions.get(exercise.id)):
            title = f"Problem {exercise.slug} still tests function calls the way an earlier release of Assize did."
            address = reverse("admin:contests_assignment_renew", args=[exercise.id])
            button = Button.dialog(f"Renew {exercise.slug}", address, EDIT)
            yield Notice(WARNING, title, OLD_DRIVER_FAULTS, button, for_setup=True)


class RenewalForm(ActionForm):
    """It asks for no reason, since the old driver is the reason."""

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.version = present_version(self.obj)

    def get_summary(self) -> Iterator[object]:
        """Yield what is corrected, and the other contests that have this problem."""
        yield f"Wrong until now: {OLD_DRIVER_FAULTS}"
        yield "The values of the model solution are computed again. Submissions wait for that."
        for other in contests_with(self.obj.problem_id, only=limit_in(self.request)):
            if other.id != self.obj.round.activity_id:
                yield f"{other.title} keeps the old version of the problem until you renew it there too."

    def get_refusal(self) -> str:
        return _why_not(self.obj, self.version)


def _why_not(assignment: Assignment, version: ProblemVersion | None) -> str:
    if version is None or not _has_old_driver(version):
        return f"Problem {assignment.slug} needs no renewal."
    if why := open_problem(version, "").why_no_tests:
        return f"Problem {assignment.slug} cannot be renewed, because {why}. Write it again with Write a problem."
    return ""


@register_extension(Assignment)
class RenewalExtension(AdminExtension):
    actions_detail = ["renew"]

    @dialog_action(
        description="Renew",
        permissions=[EDIT],
        help_text="Assize makes a new version of the problem with the same function calls. That version judges all new submissions. "
        "Earlier submissions are judged again, on hold.",
        form_submit_text="Renew it",
        form_class=RenewalForm,
        is_available=needs_renewal,
        atomic=False,
    )
    def renew(self, request: HttpRequest, assignment: Assignment, form: RenewalForm) -> str:
        version = present_version(assignment)
        if refusal := _why_not(assignment, version):
            raise PackageRefused(refusal)
        assert version is not None
        assert isinstance(request.user, User)
        opened = open_problem(version, "")
        shown = shown_content(assignment, opened)
        assert shown.tests is not None
        renewed = replace(shown, tests=replace(shown.tests, has_old_driver=False))
        # A form of its own, so that no draft of the operator's ends.
        draft = Draft(request.user, assignment.round.activity, assignment, opened.language, form=secrets.token_hex(8))
        with asking_in(request) as confirmed:
            save_edit(draft, Edit(version, shown, renewed), confirmed=confirmed)
        trials.prove(assignment, by=actor(request))
        return f"Problem {assignment.slug} was renewed."
