"""Problems of contests: a problem of the library under a letter, with what a director may change of it."""

import json
from typing import Any

from django.contrib import admin
from django.db import transaction
from django.http import HttpRequest
from django.urls import reverse
from django.utils.html import format_html
from unfold.enums import ActionVariant

from config.shared.admin import html
from config.shared.admin.action_views import Redirect
from config.shared.admin.decorators import column, dialog_action
from config.shared.admin.filters import SeenSelectFilter
from config.shared.admin.forms import NoteForm, ReasonForm
from config.shared.admin.merging import MergingModelForm
from config.shared.admin.options import BaseAdmin
from config.shared.signing import actor
from contests.admin.problems.adjusting import AdjustProblemForm, FirstLimitForm, already
from contests.admin.problems.doubts import DoubtsForm, WaiveTrialForm
from contests.admin.problems.fitting import FitPointsForm
from contests.admin.problems.missed import LET_STAND, MissedForm
from contests.admin.problems.moving import MoveForm
from contests.admin.problems.statement_pdf import StatementPdfForm, save_pdf
from contests.admin.problems.trying import TrySolutionForm, can_try_solution
from contests.admin.runners.pool_fields import ability
from contests.admin.shared.page import sight_of
from contests.admin.shared.with_jury_page import JuryPageMixin
from contests.models import Assignment
from contests.pools import routing
from contests.problems import contest_settings, hidden_output, removal, trials
from contests.problems.hold_alerts import WAIVE
from contests.problems.holds import answer, waive_trial
from contests.problems.limits import limits_of
from contests.problems.metric_bounds import validate_bounds
from contests.problems.own_types import validate_limits, validate_own_members
from contests.problems.time_factors import refuse_factors
from contests.problems.trials import prove_later
from judging.capacity import squads
from judging.markup.json_preview import JsonField
from judging.models import ProblemVersion, present_version
from judging.transactions import one_transaction

ROUND, PROBLEM = "round", "problem"


class AssignmentForm(MergingModelForm):
    """Everything about a problem of a contest, with its configuration as JSON."""

    config = JsonField(
        label="Configuration",
        help_text="Optional. A JSON object that overrides settings in the package's own configuration. It becomes public with the results.",
        rows=12,
        validators=[validate_bounds, refuse_factors, validate_own_members],
    )

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if self.instance.lane_id:
            self.initial["config"] = indented(routing.with_factors(self.instance.lane.config, {}))

    def clean(self) -> dict[str, Any]:
        """A pinned version must be one of this problem, and the letter must be free in all parts of the contest."""
        cleaned_data: dict[str, Any] = super().clean() or {}
        part = cleaned_data.get(ROUND) or getattr(self.instance, ROUND, None)
        if part is not None and (taken := already(cleaned_data.get("slug", ""), part, but=self.instance.id)):
            self.add_error("slug", taken)
        problem = cleaned_data.get(PROBLEM) or getattr(self.instance, PROBLEM, None)
        version: ProblemVersion | None = cleaned_data.get("version")
        if version is not None and problem is not None and version.problem_id != problem.id:
            self.add_error("version", "This version belongs to another problem.")
        if problem is not None and "config" in self.changed_data:
            validate_limits(cleaned_data.get("config", ""), problem.problem_type)
        return cleaned_data


def indented(config: str) -> str:
    """A stored configuration as one edits it."""
    try:
        return json.dumps(json.loads(config), indent=2, ensure_ascii=False) if config else ""
    except ValueError, RecursionError:
        return config


@admin.register(Assignment)
class AssignmentAdmin(JuryPageMixin, BaseAdmin):
    """The problems of all contests."""

    form = AssignmentForm
    list_display: Any = ["name", "of_problem", "in_round", "pinned", "judged_by"]
    list_filter: Any = [
        ("round__activity", SeenSelectFilter),
        ("round", SeenSelectFilter),
        ("problem", SeenSelectFilter),
    ]
    list_select_related = ["round__activity", "problem", "version", "lane"]
    autocomplete_fields = [ROUND, PROBLEM, "version"]
    contest_path = "round__activity"
    search_fields = ("slug", "problem__slug", "round__activity__slug")
    fields: Any = [ROUND, PROBLEM, ("slug", "position"), ("version", "submission_limit"), "config"]
    when_empty = "Drop the problems' ZIP files on the contest's page Problems."
    actions_detail = [
        "fit_points",
        "answer_doubts",
        "judge_without_trial",
        "let_points_stand",
        "adjust",
        "set_limit",
        "try_solution",
        {"title": "More", "items": ["move", "upload_pdf", "hide_output", "show_output", "remove"]},
    ]

    def get_jury_url(self, obj: Assignment) -> str:
        return reverse("jury_problem", args=[obj.round.activity.slug, obj.slug])

    def get_list_display(self, request: HttpRequest) -> Any:
        return [name for name in self.list_display if name != "judged_by" or sight_of(request).sees_the_site]

    def prepare_objects(self, request: HttpRequest, objects: list[Any]) -> None:
        super().prepare_objects(request, objects)
        runners = squads()
        for row in objects:
            row.squads = runners

    def get_readonly_fields(self, request: HttpRequest, obj: Any = None) -> Any:
        return [ROUND, PROBLEM] if obj else []

    def save_model(self, request: HttpRequest, obj: Any, form: Any, change: Any) -> None:
        """Make a new one with its lane, or write what was edited; both by routing."""
        cleaned_data = form.cleaned_data
        if change:
            obj.save(update_fields=[name for name in form.changed_data if name not in {"config", "version"}])
            routing.pin(obj.id, cleaned_data["version"])
            routing.configure(obj, config=cleaned_data["config"])
            return
        more = {name: cleaned_data[name] for name in ("slug", "position", "version", "submission_limit", "config")}
        made = routing.assign(cleaned_data[ROUND], cleaned_data[PROBLEM], **more)
        hidden_output.guard(made)
        prove_later.defer(assignment=str(made.id))
        obj.__dict__.update(made.__dict__)

    name = column("Letter", lambda row: format_html("<strong>{}</strong>", row.slug))
    of_problem = column("Problem", lambda row: html.link(row.problem, row.problem.slug))
    in_round = column("Part", lambda row: html.link(row.round, str(row.round)))
    pinned = column("Version", lambda row: html.badge(f"pinned to v{row.version.number}", "info") if row.version else html.badge("newest"))
    judged_by = column("Judged by", lambda row: ability([row.lane], row.squads))

    @dialog_action(
        description="Limits, letter and points",
        permissions=["contests.change_assignment"],
        help_text="$Teams see the changes at once. A new time limit applies to submissions that are judged from now on.",
        form_class=AdjustProblemForm,
    )
    def adjust(self, request: HttpRequest, assignment: Assignment, form: AdjustProblemForm) -> str:
        contest_settings.adjust(assignment, form.cleaned_data)
        if "seconds" in form.changed_data:
            _try_new_limit(request, assignment)
        return f"Problem {form.cleaned_data['letter']} was changed."

    @dialog_action(
        description="Decide how it counts",
        permissions=["contests.change_assignment", "judging.view_submission"],
        help_text="Your answer holds for earlier results too.",
        form_submit_text="Save",
        form_class=FitPointsForm,
        is_available=lambda row: False,  # The question has the button.
    )
    def fit_points(self, request: HttpRequest, assignment: Assignment, form: FitPointsForm) -> str:
        return form.save()

    @dialog_action(
        description="Answer the doubts",
        permissions=["contests.change_assignment"],
        help_text="Correct the problem, or say that it is right as it is. Your answer also holds for later versions.",
        form_submit_text="It is right",
        form_class=DoubtsForm,
        is_available=lambda row: False,  # The doubt has the button.
    )
    def answer_doubts(self, request: HttpRequest, assignment: Assignment, form: DoubtsForm) -> str:
        answer(assignment, form.review.open_findings)
        return f"Problem {assignment.slug} is right as it is."

    @dialog_action(
        description=LET_STAND,
        permissions=["contests.change_assignment"],
        help_text="Their points then go into the grades as they are. You can give them extra time or an excuse instead.",
        form_submit_text=LET_STAND,
        form_class=MissedForm,
        is_available=lambda row: False,  # The overview has the button.
    )
    def let_points_stand(self, request: HttpRequest, assignment: Assignment, form: MissedForm) -> str:
        return form.save()

    @dialog_action(
        description=WAIVE,
        permissions=["contests.change_assignment"],
        help_text="If its tests or its checker are wrong, $teams get wrong verdicts. The trial goes on, and you are asked if it fails.",
        form_submit_text=WAIVE,
        form_class=WaiveTrialForm,
        is_available=lambda row: False,  # The alert has the button.
    )
    def judge_without_trial(self, request: HttpRequest, assignment: Assignment, form: WaiveTrialForm) -> str:
        waive_trial(form.review)
        return f"Problem {assignment.slug} no longer waits for its trial."

    @dialog_action(
        description="Set the limit",
        permissions=["contests.change_assignment"],
        help_text="A program gets this much time for each test. Submissions wait until it is set.",
        form_class=FirstLimitForm,
        is_available=lambda row: limits_of(present_version(row), row.lane.config).needs_time_limit,
    )
    def set_limit(self, request: HttpRequest, assignment: Assignment, form: FirstLimitForm) -> str:
        seconds = float(form.cleaned_data["seconds"])
        with one_transaction():
            contest_settings.set_time_limit(assignment, seconds)
        _try_new_limit(request, assignment)
        return f"Problem {assignment.slug} has a time limit of {seconds:g} s."

    @dialog_action(
        description="Try a solution",
        permissions=["judging.verify_problemversion", "judging.view_submission"],
        help_text="These files are judged as if a $team had submitted them. The result does not count for anyone.",
        form_submit_text="Send",
        form_class=TrySolutionForm,
        is_available=can_try_solution,
        atomic=False,
    )
    def try_solution(self, request: HttpRequest, assignment: Assignment, form: TrySolutionForm) -> Redirect:
        sent = form.save(by=actor(request))
        page = reverse("jury_submission", args=[assignment.round.activity.slug, sent])
        return Redirect("The files were sent.", page)

    @dialog_action(
        description="Hide output",
        permissions=["contests.change_assignment"],
        help_text="$Teams no longer read what their programs print, in submissions or in runs. "
        "Of the compiler's messages they learn only the line of the first error.",
        form_submit_text="Hide it",
        form_class=NoteForm,
        is_available=lambda row: not hidden_output.hides_output(row.id, present_version(row)),
    )
    def hide_output(self, request: HttpRequest, assignment: Assignment, form: NoteForm) -> str:
        hidden_output.mark(assignment)
        return f"Problem {assignment.slug} hides the output of programs."

    @dialog_action(
        description="Show output",
        permissions=["contests.change_assignment"],
        help_text="$Teams can read what their programs print, even in earlier submissions. "
        "A program could print the problem's included files and so reveal them.",
        form_submit_text="Show it",
        is_available=lambda row: hidden_output.is_marked(row.id) or bool(hidden_output.unguarded_files(row, present_version(row))),
    )
    def show_output(self, request: HttpRequest, assignment: Assignment, form: ReasonForm) -> str:
        hidden_output.unmark(assignment)
        if hidden_output.hides_output(assignment.id, present_version(assignment)):
            return f"Problem {assignment.slug} still hides the output of programs, because its grader prints a secret token."
        return f"Problem {assignment.slug} shows the output of programs."

    @dialog_action(
        description="Move to another $part",
        permissions=["contests.change_assignment"],
        help_text="The problem gets that $part's start and deadline. If the $part has begun, $teams see it at once.",
        form_submit_text="Move it",
        form_class=MoveForm,
        is_available=lambda row: row.round.activity.rounds.count() > 1,
    )
    def move(self, request: HttpRequest, assignment: Assignment, form: MoveForm) -> str:
        saved = form.save()
        message: str = saved.message(f"Problem {assignment.slug} is in {form.cleaned_data['part'].title} now.")
        return message

    @dialog_action(
        description="Upload statement",
        permissions=["contests.change_assignment"],
        help_text="$Teams of this $contest read this in place of the package's statement, also after you replace the ZIP.",
        form_class=StatementPdfForm,
        atomic=False,
    )
    def upload_pdf(self, request: HttpRequest, assignment: Assignment, form: StatementPdfForm) -> str:
        save_pdf(assignment, form.cleaned_data)
        return f"The statement of problem {assignment.slug} was changed."

    @dialog_action(
        description="Remove from the $contest",
        permissions=["contests.add_assignment"],
        help_text="The problem stays in the library. A problem with submissions cannot be removed.",
        form_submit_text="Remove it",
        variant=ActionVariant.DANGER,
        redirect_to="changelist",
    )
    def remove(self, request: HttpRequest, assignment: Assignment, form: ReasonForm) -> str:
        removal.remove(assignment)
        return f"Problem {assignment.slug}, {assignment.problem.title}, was removed from the contest."


def _try_new_limit(request: HttpRequest, assignment: Assignment) -> None:
    """The limit decides which Python is the default. A trial stores files, so it begins only once the change is saved."""
    saved = Assignment.objects.select_related("lane", "round__activity").filter(id=assignment.id)
    transaction.on_commit(lambda: trials.prove(saved.get(), by=actor(request)), robust=True)
