"""The actions of importing and copying on a contest."""

from functools import partial

from django.http import HttpRequest
from django.urls import reverse

from config.shared.admin.action_views import ActionResult, Redirect
from config.shared.admin.decorators import dialog_action
from config.shared.admin.extensions import AdminExtension, register_extension
from config.shared.atomic import after_commit
from config.shared.database import database_now
from contests.importing import contest_copy, copying, import_contest, participant_import
from contests.importing.admin.contest_package import ImportPackageForm
from contests.importing.admin.copy_dialog import CopyContestForm
from contests.importing.admin.own_type import OwnTypeForm
from contests.importing.admin.participant_import import ImportTeamsForm, after_import
from contests.importing.admin.source import CopyProblemsForm, SourceContestForm, takes_parts
from contests.importing.drops import contest_reading
from contests.models import Activity
from contests.models.teams import CodeState
from contests.site.wording import worded
from contests.visibility.access import has_started
from judging.text import many
from judging.transactions import slow_transaction


@register_extension(Activity)
class ContestImportExtension(AdminExtension):
    actions_detail = ["import_package", "take_in", "copy_teams", "copy_problems", "add_own_type", "copy_contest"]

    @dialog_action(
        description="Add $teams",
        permissions=["contests.add_participant"],
        help_text="Paste a table or choose a file. A list of names is enough, one per line. Missing logins and passwords are generated. "
        "Nothing is saved before you have seen every line.",
        form_submit_text="Go on",
        form_class=ImportTeamsForm,
        atomic=False,
    )
    def take_in(self, request: HttpRequest, contest: Activity, form: ImportTeamsForm) -> ActionResult:
        lines = form.cleaned_data["lines"]
        participant_import.hash_passwords(lines)
        # The sheet is made before the commit, so that no failure can come between new passwords and their operator.
        with slow_transaction():
            taken, generated = participant_import.take_in(contest.id, lines, only=self.model_admin.limit(request))
            words = f"{many(taken, worded('$team', contest))} joined {contest.title}."
            return after_import(request, contest, words, lines=lines, generated=generated)

    @dialog_action(
        description="Import $contest package",
        permissions=["contests.add_activity"],
        help_text="The ZIP of another contest system: contest.json or contest.yaml with problems, $teams, organizations and groups, "
        "and the problems' packages beside them. Nothing is saved before you have seen what is in it.",
        form_submit_text="Go on",
        form_class=ImportPackageForm,
        is_available=lambda row: not has_started(row, at=database_now()),
        atomic=False,
    )
    def import_package(self, request: HttpRequest, contest: Activity, form: ImportPackageForm) -> ActionResult:
        """Import a contest of another contest system."""
        package, problems = form.cleaned_data["reading"].package, form.cleaned_data["reading"].problems
        only = self.model_admin.limit(request)
        lines, past_start = form.cleaned_data["lines"], form.cleaned_data["past_start"]
        participant_import.hash_passwords(lines)
        with slow_transaction():
            generated = import_contest.take_over(contest, package, problems, lines, only=only, past_start=past_start)
            after_commit(partial(contest_reading.finish, form.cleaned_data["drop"]))
            contest.refresh_from_db()
            words = f"{contest.title} has the times, problems and teams of the package."
            return after_import(request, contest, words, lines=lines, generated=generated)

    @dialog_action(
        description="Copy $teams from another $contest",
        permissions=["contests.add_participant"],
        help_text="Its $teams take part in this $contest too, with their numbers, logins, passwords and all other details.",
        form_submit_text="Copy its $teams",
        form_class=SourceContestForm,
    )
    def copy_teams(self, request: HttpRequest, contest: Activity, form: SourceContestForm) -> str:
        """Let the teams of an earlier contest take part."""
        joined = copying.copy_teams(contest.id, source=form.cleaned_data["source"])
        words = f"{many(joined, worded('$team', contest))} joined {contest.title}."
        if lacking := contest.participants.filter(profile__code_state=CodeState.AWAITED, profile__code_digest="").count():
            words += f" {lacking} of them had not entered a personal code there. Choose New code beside each of those names."
        return words

    @dialog_action(
        description="Copy problems from another $contest",
        permissions=["contests.add_assignment"],
        help_text="Its problems are used in this $contest too, with their limits and colours.",
        form_submit_text="Copy its problems",
        form_class=CopyProblemsForm,
    )
    def copy_problems(self, request: HttpRequest, contest: Activity, form: CopyProblemsForm) -> str:
        """Use the problems of an earlier contest."""
        if takes_parts(form.cleaned_data):
            copy = partial(copying.copy_parts, contest.id, source=form.cleaned_data["source"])
        else:
            copy = partial(copying.copy_problems, contest.id, source=form.cleaned_data["source"], part=form.cleaned_data.get("part"))
        saved = form.save(copy)
        added = len(saved.plan.after.problems) - len(saved.plan.before.problems)
        return saved.message(f"{many(added, 'problem')} added to {contest.title}.")

    @dialog_action(
        description="Add a problem of your own type",
        permissions=["contests.add_assignment"],
        help_text="Assize does not read the file, and $teams cannot. Your judge gets it with each submission.",
        form_submit_text="Add it",
        form_class=OwnTypeForm,
        atomic=False,
    )
    def add_own_type(self, request: HttpRequest, contest: Activity, form: OwnTypeForm) -> ActionResult:
        drop = form.save()
        return Redirect(f"{drop.name} was uploaded.", reverse("jury_problems", args=[contest.slug]))

    @dialog_action(
        description="Copy this $contest",
        permissions=["contests.add_activity"],
        help_text="The copy has the same settings, $parts and problems, and its times count from its own start. "
        "It has no $teams and no submissions. A joining code is replaced by a new one.",
        form_submit_text="Copy it",
        form_class=CopyContestForm,
    )
    def copy_contest(self, request: HttpRequest, contest: Activity, form: CopyContestForm) -> ActionResult:
        copy = contest_copy.copy_contest(
            contest, title=form.cleaned_data["title"], start=form.cleaned_data["opens_at"], with_pools=form.cleaned_data["with_pools"]
        )
        self.model_admin.log_addition(request, copy, f"Copied from {contest.title}")
        words = f"{contest.title} was copied as {copy.title}. Check the times of its parts."
        return Redirect(words, reverse("jury_problems", args=[copy.slug]))
