"""The dialog that sets a verdict by hand."""

import math
from collections.abc import Iterator
from typing import Any
from uuid import UUID

from django import forms
from django.urls import reverse
from unfold.widgets import UnfoldAdminSelectWidget, UnfoldAdminTextInputWidget

from config.shared.admin import html
from config.shared.admin.forms import ReasonForm
from config.shared.database import database_now
from contests.admin.submissions.shown_maximum import FIELD, NUMBER, OUT_OF, keep_maximum, out_of
from contests.models import ContestSubmission
from contests.registry import GRADEBOOK
from contests.scoreboard.board import board_of
from contests.scoreboard.facts import present_points, version_points
from contests.scoreboard.submissions import points_of, reported_for
from contests.site.submissions import VERDICTS
from contests.standings.compute import FREE, Scoring
from contests.standings.points import ACCEPTED, PASS_FAIL, format_points
from contests.visibility.access import EVERYTHING
from judging.models import Result, Submission
from runners.agent.rules.verdicts import SKIPPED

PARTIAL = "Partial"


def can_be_overruled(row: Submission) -> bool:
    """Return True for a team's submission to a contest, unless it was deleted."""
    return row.deleted_at is None and row.author is not None and hasattr(row.lane, "assignment")


class SetVerdictForm(ReasonForm):
    """The verdict, the points where they decide, and the reason."""

    reason_help_text = "The $team reads this beside the submission."
    verdict = forms.ChoiceField(
        choices=[("", "Choose one"), *((word, word) for word in (ACCEPTED, *VERDICTS) if word != SKIPPED)], widget=UnfoldAdminSelectWidget
    )
    points = forms.CharField(required=False, max_length=2000, widget=UnfoldAdminTextInputWidget)
    field_order = ("verdict", "points", OUT_OF, "reason")

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if not can_be_overruled(self.obj):
            del self.fields["points"]
            return
        board = board_of(self.obj.lane.assignment.round.activity, EVERYTHING, now=database_now())
        lane = str(self.obj.lane_id)
        self.problem = board.problems[lane]
        reported = None if self.problem.has_facts else reported_for([str(self.obj.id)]).get(str(self.obj.id))
        self.maximum = keep_maximum(self, self.problem, reported=reported)
        self.order_fields(self.field_order)
        self.version = present_points([self.obj.lane.assignment])[lane]
        self.subtasks = self._subtask_points() if board.scoring is Scoring.SUBTASKS else []
        self.fields["points"].help_text = self._help()
        if not board.has_points:
            del self.fields["points"]
            self.fields.pop(OUT_OF, None)

    def _way_to_grade(self) -> Iterator[object]:
        """Point to the grade by hand, which a teacher who sets points most often means."""
        if "points" not in self.fields:
            return
        yield "This is for one submission only. Another one, even of the same program, can change the points again."
        gradebook = next(iter(GRADEBOOK), None)
        if gradebook and self.obj.author and self.request.user.has_perm("contests.change_participant"):
            contest = self.obj.lane.assignment.round.activity
            address = reverse(gradebook.dialog, args=[contest.slug, self.obj.author, self.obj.lane_id])
            yield html.ask("Give a grade that stands instead", address, "link")

    def _subtask_points(self) -> list[float | None]:
        """Return the most that each subtask gives, None where that is unknown. Without facts, a report tells their number.

        A pass-fail problem has none: it gives the contest's points.
        """
        facts = self.version.facts
        if facts is not None:
            return [] if facts.is_pass_fail else [subtask.points for subtask in facts.subtasks]
        results = Result.objects.filter(submission__lane=self.obj.lane_id, job__version=self._version_id)
        newest = results.exclude(verdict__in=["", *FREE]).exclude(max_score=PASS_FAIL).order_by("-created_at")
        for props in newest.values_list("props", flat=True)[:20]:
            if scores := points_of(props):
                return [None] * len(scores)
        return []

    @property
    def _version_id(self) -> UUID | None:
        return UUID(self.version.id) if self.version.id else None

    @property
    def _with_points(self) -> list[float | None]:
        """Return the subtasks that are worth anything."""
        return [points for points in self.subtasks if points != 0]

    def _help(self) -> str:
        if self.maximum:
            total = f"{out_of(self, self.maximum)} If this is empty, Accepted gets full points and a rejection gets none."
        elif self.problem.worth is None:
            total = "This problem has no maximum score. For a rejection, you can leave this empty to give no points."
        else:
            total = f"0 to {format_points(self.problem.worth)}. If this is empty, Accepted gets full points and a rejection gets none."
        subtasks = self._with_points
        if len(subtasks) < 2:
            return total
        each = f"{total} To combine them with the team's other tries, give each of the {len(subtasks)} subtasks, joined by +"
        bounds = [format_points(points) for points in subtasks if points is not None]
        return f"{each}: at most {'+'.join(bounds)}." if len(bounds) == len(subtasks) else f"{each}."

    def get_summary(self) -> Iterator[object]:
        """Yield what is replaced, and whether it counts."""
        yield from self._way_to_grade()
        sent = ContestSubmission.objects.only("by_hand", "verdict", "version").get(id=self.obj.id)
        if sent.by_hand:
            yield f"This replaces {sent.verdict}, which was also set by hand."
        if "points" in self.fields and len(self._with_points) > 1 and self._had_other_subtasks(sent):
            yield "It was judged by an earlier package with other subtasks. The points that you give are for the present ones."
        if self.obj.excluded_at:
            yield "The submission does not count, whatever its verdict, until you choose Count again."

    def _had_other_subtasks(self, sent: ContestSubmission) -> bool:
        judged_by = str(sent.version_id)
        return judged_by != self.version.id and version_points([judged_by]).get(judged_by) != self.version.facts

    def clean_points(self) -> list[float]:
        """Return the total, or the points of each subtask; nothing for an empty field."""
        text = self.cleaned_data["points"]
        parts = [part.strip() for part in text.split("+")] if text else []
        if not all(map(NUMBER.fullmatch, parts)):
            raise forms.ValidationError("Write a number with at most two decimals, such as 40 or 12.5.")
        points = [float(part.replace(",", ".")) for part in parts]
        if len(points) > 1:
            points = self._within_subtasks(points)
        total = math.fsum(points)
        if self.maximum is None:
            total = _within(total, self.problem.worth, "This problem")
        return [total] if len(points) == 1 else points

    def _within_subtasks(self, points: list[float]) -> list[float]:
        """Return the points of each subtask. Those that give nothing, such as the samples, may be left out."""
        bounds = self.subtasks if len(points) == len(self.subtasks) else self._with_points
        if len(points) != len(bounds):
            count = len(self._with_points)
            each = f", or one for each of the {count} subtasks" if count > 1 else ""
            raise forms.ValidationError(f"Give one number{each}.")
        numbered = enumerate(zip(points, bounds, strict=True), start=1)
        return [_within(args, bound, f"Subtask {number}") for number, (args, bound) in numbered]

    def clean(self) -> dict[str, Any]:
        """Return the arguments of `set_verdict`, with the usual points where none were given."""
        cleaned_data: dict[str, Any] = super().clean() or {}
        if not can_be_overruled(self.obj):
            raise forms.ValidationError("Only a team's submission to a contest can get a verdict by hand, and not once it is deleted.")
        is_accepted = cleaned_data.get("verdict") == ACCEPTED
        if cleaned_data.get("points") == []:
            if cleaned_data.get("verdict") == PARTIAL:
                self.add_error("points", "Say how many points this partial solution gets.")
            elif is_accepted and self.maximum is None and self.problem.worth is None:
                self.add_error("points", "This problem has no highest score. Say how many points the solution gets.")
        cleaned_data.pop(FIELD, None)
        max_score, measure = cleaned_data.pop(OUT_OF, None) or self.maximum or (self.problem.worth, "")
        if max_score == 0 and not (self.maximum and any(cleaned_data.get("points") or ())):
            # No share can be kept of nothing, so a problem of 0 points counts as pass-fail.
            max_score = PASS_FAIL
        usual = max_score if is_accepted and max_score else 0.0
        points = cleaned_data.get("points") or [usual]
        if max_score and list(map(format_points, points)) == [format_points(max_score)]:
            points = [max_score]
        return cleaned_data | {"points": points, "max_score": max_score, "measure": measure, "version": self._version_id}


def _within(points: float, bound: float | None, subject: str) -> float:
    """Return the points that the jury means: the exact bound if they read the same. Raises ValidationError above it."""
    if bound is None:
        return points
    if format_points(points) == format_points(bound):
        return bound
    if points > bound:
        raise forms.ValidationError(f"{subject} gives at most {format_points(bound)} points.")
    return points
