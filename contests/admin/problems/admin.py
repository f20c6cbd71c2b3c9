"""Problems of contests: a problem of the library under a letter, with what a director may change of it."""

import json
from typing import Any

from django import forms
from django.contrib import admin
from django.http import HttpRequest
from django.urls import reverse
from django.utils.html import format_html
from unfold.enums import ActionVariant

from config.shared.admin import html
from config.shared.admin.actions import Note, Said, act
from config.shared.admin.base import column
from config.shared.admin.filters import SeenSelectFilter
from contests.admin.problems.adjusting import Adjusting, FirstLimitForm, already
from contests.admin.problems.moving import MoveForm
from contests.admin.problems.statement_pdf import StatementPdfForm, save_pdf
from contests.admin.runners.pool_fields import ability
from contests.admin.shared.with_jury_page import WithJuryPage
from contests.models import Assignment
from contests.pools import routing
from contests.problems import hidden_output
from contests.problems import packages as problem_packages
from contests.problems.limits import limits_of
from judging.health import queries
from judging.markup.json_preview import JsonField
from judging.models import ProblemVersion, present_version
from judging.transactions import one_transaction

ROUND, PROBLEM = "round", "problem"


class AssignmentForm(forms.ModelForm):
    """Everything about a problem of a contest, with its configuration as JSON."""

    config = JsonField(label="Configuration", help_text="A JSON object laid over the package's own configuration, or nothing.", rows=12)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if self.instance.lane_id:
            self.initial["config"] = indented(self.instance.lane.config)

    def clean(self) -> dict[str, Any]:
        """A pinned version must be one of this problem, and the letter must be free in all parts of the contest."""
        said: dict[str, Any] = super().clean() or {}
        part = said.get(ROUND) or getattr(self.instance, ROUND, None)
        if part is not None and (taken := already(said.get("slug", ""), part, but=self.instance.id)):
            self.add_error("slug", taken)
        problem = said.get(PROBLEM) or getattr(self.instance, PROBLEM, None)
        version: ProblemVersion | None = said.get("version")
        if version is not None and problem is not None and version.problem_id != problem.id:
            self.add_error("version", "This version belongs to another problem.")
        return said


def indented(config: str) -> str:
    """A stored configuration as one edits it."""
    try:
        return json.dumps(json.loads(config), indent=2, ensure_ascii=False) if config else ""
    except (ValueError, RecursionError):
        return config


@admin.register(Assignment)
class AssignmentPages(WithJuryPage):
    """The problems of all contests."""

    form = AssignmentForm
    list_display: Any = ["name", "of_problem", "in_round", "pinned", "judged_by"]
    list_filter: Any = [
        ("round__activity", SeenSelectFilter),
        ("round", SeenSelectFilter),
        ("problem", SeenSelectFilter),
    ]
    list_filter_submit = True
    list_select_related = ["round__activity", "problem", "version", "lane"]
    autocomplete_fields = [ROUND, PROBLEM, "version"]
    contest_path = "round__activity"
    search_fields = ("slug", "problem__slug", "round__activity__slug")
    fields: Any = [ROUND, PROBLEM, ("slug", "position"), ("version", "submission_limit"), "config"]
    when_empty = "Drop the problems' ZIP files on the contest's page Problems."
    actions_detail = [
        "adjust",
        "set_limit",
        "move",
        "upload_pdf",
        "hide_output",
        "show_output",
        "remove",
    ]

    def jury_page(self, row: Assignment) -> str:
        return reverse("jury_problem", args=[row.round.activity.slug, row.slug])

    def complete(self, rows: list[Any]) -> None:
        fleet = queries.squads()
        for row in rows:
            row.fleet = fleet

    def get_readonly_fields(self, request: HttpRequest, obj: Any = None) -> Any:
        return [ROUND, PROBLEM] if obj else []

    def save_model(self, request: HttpRequest, obj: Any, form: Any, change: Any) -> None:
        """Make a new one with its lane, or write what was edited; both by routing."""
        said = form.cleaned_data
        if change:
            obj.save(update_fields=[name for name in form.changed_data if name not in {"config", "version"}])
            routing.pin(obj.id, said["version"])
            routing.configure(obj, config=said["config"])
            return
        more = {name: said[name] for name in ("slug", "position", "version", "submission_limit", "config")}
        made = routing.assign(said[ROUND], said[PROBLEM], **more)
        obj.__dict__.update(made.__dict__)

    name = column("Letter", lambda row: format_html("<strong>{}</strong>", row.slug))
    of_problem = column("Problem", lambda row: html.link(row.problem, row.problem.slug))
    in_round = column("Part", lambda row: html.link(row.round, str(row.round)))
    pinned = column("Version", lambda row: html.badge(f"pinned to v{row.version.number}", "info") if row.version else html.badge("newest"))
    judged_by = column("Judged by", lambda row: ability([row.lane], row.fleet))

    @act(
        "Change",
        permission="contests.change_assignment",
        text="$Teams see it at once. Another time limit holds for what is judged from now on.",
        submit="Save",
        form=Adjusting,
        icon="edit",
    )
    def adjust(self, request: HttpRequest, row: Assignment, said: Said) -> str:
        problem_packages.adjust(row, said)
        return f"Problem {said['letter']} was changed."

    @act(
        "Set the limit",
        permission="contests.change_assignment",
        text="A program gets this much time for each test. Submissions wait until it is set.",
        submit="Save",
        form=FirstLimitForm,
        icon="timer",
        fits=lambda row: limits_of(present_version(row), row.lane.config).needs_time_limit,
    )
    def set_limit(self, request: HttpRequest, row: Assignment, said: Said) -> str:
        seconds = float(said["seconds"])
        with one_transaction():
            problem_packages.set_time_limit(row, seconds)
        return f"Problem {row.slug} has a time limit of {seconds:g} s."

    @act(
        "Hide output",
        permission="contests.change_assignment",
        text="$Teams no longer read what their programs print, in submissions or in runs. "
        "Of the compiler's messages they learn only the line of the first error.",
        submit="Hide it",
        form=Note,
        icon="visibility_off",
        fits=lambda row: not hidden_output.hides_output(row.id, present_version(row)),
    )
    def hide_output(self, request: HttpRequest, row: Assignment, said: Said) -> str:
        hidden_output.mark(row)
        return f"Problem {row.slug} hides the output of programs."

    @act(
        "Show output",
        permission="contests.change_assignment",
        text="$Teams read what their programs print, also in earlier submissions. That can be the problem's included files.",
        submit="Show it",
        icon="visibility",
        fits=lambda row: hidden_output.is_marked(row.id),
    )
    def show_output(self, request: HttpRequest, row: Assignment, said: Said) -> str:
        hidden_output.unmark(row)
        if hidden_output.hides_output(row.id, present_version(row)):
            return f"Problem {row.slug} still hides the output of programs, because its grader prints a secret token."
        return f"Problem {row.slug} shows the output of programs."

    @act(
        "Move to another $part",
        permission="contests.change_assignment",
        text="The problem gets that $part's start and deadline. If the $part has begun, $teams see it at once.",
        submit="Move it",
        form=MoveForm,
        icon="drive_file_move",
        fits=lambda row: row.round.activity.rounds.count() > 1,
    )
    def move(self, request: HttpRequest, row: Assignment, said: Said) -> str:
        saved = said["save"]()
        message: str = saved.message(f"Problem {row.slug} is in {said['part'].title} now.")
        return message

    @act(
        "Upload statement",
        permission="contests.change_assignment",
        text="$Teams of this $contest read this PDF in place of the package's statement, also after you replace the ZIP.",
        submit="Save",
        form=StatementPdfForm,
        icon="picture_as_pdf",
        is_long=True,
    )
    def upload_pdf(self, request: HttpRequest, row: Assignment, said: Said) -> str:
        save_pdf(row, said)
        return f"The statement of problem {row.slug} was changed."

    @act(
        "Remove from the $contest",
        permission="contests.add_assignment",
        text="The problem stays in the library. A problem with submissions cannot be removed.",
        submit="Remove it",
        icon="delete",
        variant=ActionVariant.DANGER,
        then="changelist",
    )
    def remove(self, request: HttpRequest, row: Assignment, said: Said) -> str:
        problem_packages.remove(row)
        return f"Problem {row.slug}, {row.problem.title}, was removed from the contest."
