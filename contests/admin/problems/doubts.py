"""The dialogs in which the jury answers a problem's warnings or does without its trial."""

from collections.abc import Iterable, Iterator
from typing import Any

from django.urls import reverse
from django.utils.html import format_html, format_html_join

from config.shared.admin.confirmation import ConfirmSummaryMixin
from config.shared.admin.forms import NoteForm
from config.shared.confirmation import digest_of
from contests.models import Assignment
from contests.problems.doubts import ProblemState, review_of
from contests.problems.hold_alerts import why_untried
from contests.problems.holds import teams_jobs
from contests.site.wording import worded
from judging.capacity import obstacles_of
from runners.agent.rules.finding_kinds import Effect

MOST_ASKED = 20
LINK = '<a class="az-link" href="{}">{}</a>'


class DoubtsForm(ConfirmSummaryMixin, NoteForm):
    """Shows the open warnings, and where to correct them. It answers only those that it showed."""

    def __init__(self, *args: Any, obj: Assignment, **kwargs: Any) -> None:
        self.review = review_of(obj.id)
        super().__init__(*args, obj=obj, **kwargs)

    def get_digest(self) -> str:
        return digest_of([one.sentence for one in self.review.open_findings])

    def get_refusal(self) -> str:
        return "" if self.review.open_findings else f"Nothing is doubtful about problem {self.obj.slug}."

    def get_summary(self) -> Iterable[object]:
        name = f"{self.obj.slug} {self.obj.problem.title}"
        heading = format_html("<b>Problem {} is doubtful.</b> {}", name, self.review.consequence)
        sentences = [one.sentence for one in self.review.open_findings]
        return [heading, *sentences, *self._outcomes(), format_html_join(" · ", LINK, self._links())]

    def _outcomes(self) -> Iterator[str]:
        """Yield what each answer does."""
        if self.review.untried:
            yield "Its trial is not over, and may add a question."
        if self.review.doubts:
            yield "If you choose It is right, nothing in the problem changes, and its verdicts count."
        if any(one.effect is Effect.HIDES_STATEMENT for one in self.review.open_findings):
            yield worded("If you choose It is right, $teams can read that statement.", self.own_contest)
        yield "If you correct it, the new version is tried, and judges whatever waits."

    def _links(self) -> Iterator[tuple[str, str]]:
        place = [self.review.task.round.activity.slug, self.obj.slug]
        if self.review.failed_guesses and self.request.user.has_perm("judging.add_problemversion"):
            yield reverse("admin:contests_assignment_correct_guess", args=[self.obj.id]), "Say what a file is"
        yield reverse("jury_problem", args=place), "Correct it"
        yield reverse("jury_preview", args=place), "Preview"
        trial = self.review.trial or self.review.measurement
        if trial:
            yield reverse("admin:judging_verification_change", args=[trial.id]), "See its trial"


class WaiveTrialForm(ConfirmSummaryMixin, NoteForm):
    """Says what the trial waits for. The answer is only for the files and limits that it showed."""

    def __init__(self, *args: Any, obj: Assignment, **kwargs: Any) -> None:
        self.review = review_of(obj.id)
        super().__init__(*args, obj=obj, **kwargs)

    def get_digest(self) -> str:
        return digest_of([str(self.review.version and self.review.version.id), self.review.task.lane.config])

    def get_refusal(self) -> str:
        is_being_tried = self.review.state is ProblemState.BEING_TRIED
        return "" if is_being_tried else f"Problem {self.obj.slug} does not wait for a trial."

    def get_summary(self) -> Iterable[object]:
        heading = format_html("<b>Problem {} {} has not been tried.</b>", self.obj.slug, self.obj.problem.title)
        yield heading
        yield why_untried(self.review, names_runners=False)
        waiting = list(teams_jobs().filter(lane=self.obj.lane_id).values_list("id", flat=True)[:MOST_ASKED])
        if waiting and all(any(not cause.is_hold for cause in causes) for causes in obstacles_of(waiting).values()):
            yield "No runner can take the waiting submissions either, so this answer alone will not get them judged."
