"""Clarifications: what teams ask, the jury's answers, and announcements."""

from collections.abc import Iterable
from functools import cached_property
from itertools import chain
from typing import Any

from django import forms
from django.contrib import admin
from django.core.validators import MaxLengthValidator
from django.db.models import QuerySet
from django.http import HttpRequest
from django.urls import reverse
from django.utils.html import format_html
from django.utils.safestring import SafeString
from unfold.widgets import UnfoldAdminSelectWidget, UnfoldAdminTextareaWidget, UnfoldBooleanWidget

from config.shared.admin import html
from config.shared.admin.decorators import column, dialog_action
from config.shared.admin.filters import SeenSelectFilter
from config.shared.admin.forms import ActionForm
from config.shared.admin.options import ReadOnlyAdmin
from config.shared.signing import actor
from contests.admin.menu import current_contest
from contests.admin.shared.with_jury_page import JuryPageMixin
from contests.features.clarifications import questions as clarifications
from contests.features.clarifications.site import topics_in
from contests.models import Activity, Clarification, Participant, WindowLength
from contests.models.letters import letters_of, present_letters
from contests.scoreboard.board import assignments_of
from contests.site.wording import worded
from contests.visibility.access import started_now
from contests.visibility.lookups import JURY, may, not_over
from judging.admin.sent_once import OneTransactionMixin
from judging.text import many, trimmed

READY = [("", "None"), *((text, text) for text in clarifications.READY)]
EARLY_FOR_GROUP = (
    "A group reads this at once, and some of its teams have not started their windows. "
    "If it gives nothing away, tick “Also show it to teams that have not started their windows”."
)


class TypedText(forms.CharField):
    """A text for teams. Its first line keeps its indentation, and one that is too long is refused."""

    def __init__(self, **options: Any) -> None:
        widget = UnfoldAdminTextareaWidget({"rows": 3, "dir": "auto", "autofocus": True})
        super().__init__(strip=False, validators=[MaxLengthValidator(clarifications.MOST_CHARACTERS)], widget=widget, **options)

    def to_python(self, value: Any) -> str:
        return trimmed(super().to_python(value) or "")


def _typed(text: str) -> SafeString:
    return format_html('<p class="az-words" dir="auto">{}</p>', text)


def _before_start_field() -> forms.BooleanField:
    return forms.BooleanField(
        required=False,
        label="Also show it to teams that have not started their windows",
        help_text="Only if it gives away nothing about the problems.",
        widget=UnfoldBooleanWidget,
    )


def _who_waits(count: int) -> str:
    """Return the sentence about teams that read a text for all only later."""
    if count == 1:
        return "1 team has not started its window, and will read it only when it starts."
    return f"{many(count, 'team')} have not started their windows, and will read it only when they start."


class AnswerForm(ActionForm):
    """A ready answer, one's own words or both, to the team that asked or to all."""

    ready = forms.ChoiceField(choices=READY, required=False, label="Ready answer", widget=UnfoldAdminSelectWidget)
    text = TypedText(required=False, label="Your own words", help_text="With a ready answer, they follow it.")
    to_all = forms.BooleanField(required=False, label="Show question and answer to all $teams", widget=UnfoldBooleanWidget)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.waiting = clarifications.teams_yet_to_start(self.obj.activity)
        if self.waiting and self.obj.about is None:
            self.fields["before_start"] = _before_start_field()

    def clean(self) -> dict[str, Any]:
        """One of the two must say something."""
        cleaned_data = super().clean() or {}
        said = [cleaned_data.get("ready"), cleaned_data.get("text")]
        cleaned_data["answer"] = "\n".join(filter(None, said))
        if not cleaned_data["answer"].strip():
            raise forms.ValidationError("Choose a ready answer or write one.")
        return cleaned_data

    def get_summary(self) -> Iterable[object]:
        """Yield the question, with who asks it about what, and who would read an answer to all only later."""
        asker = self.obj.team.called if self.obj.team else "The jury"
        about = f" about {self.obj.about.slug}" if self.obj.about else ""
        yield format_html('<bdi class="az-team-name">{}</bdi>{}: {}', asker, about, _typed(self.obj.question))
        if self.waiting and self.obj.about:
            yield "If you answer to all, a team reads it only once it can see this problem."
        elif self.waiting:
            yield f"If you answer to all: {_who_waits(self.waiting)}"


class ChangeCategoryForm(ActionForm):
    """Another category or problem for a clarification."""

    category = forms.ChoiceField(widget=UnfoldAdminSelectWidget)
    letters = forms.CharField(widget=forms.HiddenInput, required=False)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        problems = list(assignments_of(self.obj.activity))
        self.topics = topics_in(self.obj.activity, problems)
        self.initial["letters"] = letters_of(problems)
        if self.is_bound:
            chosen = self.data.get("category", "")
            present = present_letters(self.data.get("letters", ""), problems).get(chosen, chosen)
            if present is None:
                self.fields["category"].error_messages["required"] = "That problem is no longer there."
            self.data = self.data.copy()
            self.data.update({"category": present or "", "letters": self.initial["letters"]})
        reads_titles = may(self.request.user, JURY)
        choices = [(value, topic.label if reads_titles else topic.short_label) for value, topic in self.topics.items()]
        self.fields["category"].choices = choices  # type: ignore[attr-defined]
        self.initial["category"] = self.obj.about.slug if self.obj.about else f".{self.obj.category}"

    def clean_category(self) -> clarifications.Topic:
        return self.topics[self.cleaned_data["category"]]


class MessageForm(ActionForm):
    """A message that the jury sends without having been asked."""

    text = TypedText(label="Message")


class AnnouncementForm(OneTransactionMixin):
    """The text of an announcement to every team, or to one group."""

    contest = forms.ModelChoiceField(Activity.objects.none(), label="$Contest", widget=UnfoldAdminSelectWidget)
    group = forms.ChoiceField(label="To", required=False, widget=UnfoldAdminSelectWidget)
    text = TypedText(label="Announcement")

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        page: Any = admin.site.get_model_admin(Activity)
        contests = page.get_queryset(self.request).order_by("-opens_at")
        self.fields["contest"].queryset = contests  # type: ignore[attr-defined]
        # Any of them can be chosen in the dialog.
        begun = contests.filter(started_now(), id__in=WindowLength.objects.values("activity"))
        with_windows = begun.filter(id__in=not_over(begun))
        counts = {contest: clarifications.teams_yet_to_start(contest) for contest in with_windows}
        self.waiting = {contest: count for contest, count in counts.items() if count}
        if self.waiting:
            self.fields["before_start"] = _before_start_field()
        self._offer_groups(contests)

    def _offer_groups(self, contests: QuerySet[Activity]) -> None:
        """Offer the groups of the chosen contest. Choosing another fetches this field again."""
        asked_for = (self.data if self.is_bound else self.request.GET).get("contest")
        try:
            chosen = self.fields["contest"].clean(asked_for)
        except forms.ValidationError:
            chosen = self.own_contest
        self.initial["contest"] = chosen
        of_teams = Participant.objects.filter(activity=chosen).order_by().values_list("groups", flat=True)
        groups = sorted(set(chain.from_iterable(of_teams.distinct())))
        field: Any = self.fields["group"]
        field.choices = [("", worded("All $teams", chosen)), *((group, group) for group in groups)]
        field.error_messages["invalid_choice"] = worded("This $contest has no group %(value)s. Choose again.", chosen)
        if not Participant.objects.filter(activity__in=contests).exclude(groups=[]).exists():
            field.widget = forms.HiddenInput()
            return
        self.fields["contest"].widget.attrs |= {
            "hx-get": self.request.path,
            "hx-target": "#id_group",
            "hx-select": "#id_group",
            "hx-swap": "outerHTML",
            "hx-sync": "this:queue last",
        }

    def clean(self) -> dict[str, Any]:
        cleaned_data = super().clean() or {}
        contest, group = cleaned_data.get("contest"), cleaned_data.get("group")
        if not (contest and group):
            return cleaned_data
        if clarifications.teams_yet_to_start(contest, group=group) and not cleaned_data.get("before_start"):
            self.add_error("group", EARLY_FOR_GROUP)
        return cleaned_data

    @cached_property
    def own_contest(self) -> Activity | None:
        """Return the contest on whose page the dialog opened."""
        return current_contest(self.request)

    def get_summary(self) -> Iterable[object]:
        """Yield who reads it when."""
        if not self.waiting:
            readers = "Every $team of the $contest" if self["group"].is_hidden else "Every $team that you choose"
            yield worded(f"{readers} sees this at once.", self.own_contest)
            return
        yield worded("$Teams see this at once, except those that have yet to start a personal window.", self.own_contest)
        for contest, count in self.waiting.items():
            yield f"{contest.title}: {_who_waits(count)}"


@admin.register(Clarification)
class ClarificationAdmin(JuryPageMixin, ReadOnlyAdmin):
    """Questions, those without an answer first."""

    contest_path = "activity"
    list_display: Any = ["says", "sender", "subject_of", "asked", "answered"]
    list_filter: Any = [("activity", SeenSelectFilter)]
    list_select_related = ["activity", "about", "team"]
    ordering = ["answered_at", "-asked_at"]
    actions_list: Any = ["announce"]
    actions_detail: Any = ["answer", "change_category"]
    actions_row: Any = ["answer"]
    when_empty = "Nobody has asked anything yet."

    def get_jury_url(self, obj: Clarification) -> str:
        return reverse("jury_clarifications", args=[obj.activity.slug], query={"all": 1}, fragment=f"question-{obj.id}")

    @dialog_action(
        description="Answer",
        permissions=["contests.answer_clarification"],
        help_text="The $team sees the answer at once. It cannot be changed afterwards.",
        form_submit_text="Answer",
        form_class=AnswerForm,
        icon="reply",
        is_available=lambda row: row.answered_at is None,
        redirect_to="changelist",
    )
    def answer(self, request: HttpRequest, question: Clarification, form: AnswerForm) -> str:
        answer, to_all = form.cleaned_data["answer"], form.cleaned_data["to_all"]
        before_start = form.cleaned_data.get("before_start", False)
        clarifications.answer(question.id, answer, by=actor(request), to_all=to_all, before_start=before_start)
        return "Answered."

    @dialog_action(
        description="Change category",
        permissions=["contests.answer_clarification"],
        help_text="$Teams see the change. An answer to all about a problem is hidden from $teams that cannot see the problem yet.",
        form_submit_text="Change category",
        form_class=ChangeCategoryForm,
        redirect_to="changelist",
    )
    def change_category(self, request: HttpRequest, question: Clarification, form: ChangeCategoryForm) -> str:
        clarifications.change_topic(question.id, form.cleaned_data["category"])
        # This sentence stays in the question's history, which helpers read too.
        return f"The category is now {form.cleaned_data['category'].short_label}."

    @dialog_action(
        description="Announce",
        permissions=["contests.answer_clarification"],
        help_text="A message to the $teams of a $contest. It cannot be changed afterwards.",
        form_submit_text="Announce",
        form_class=AnnouncementForm,
        icon="campaign",
    )
    def announce(self, request: HttpRequest, obj: None, form: AnnouncementForm) -> str:
        if group := form.cleaned_data["group"]:
            teams = clarifications.teams_in(form.cleaned_data["contest"], group)
            sent = clarifications.message(teams, form.cleaned_data["text"], by=actor(request), group=group)
            return f"Announced to {many(len(sent), worded('$team', form.cleaned_data['contest']))} of {group}."
        before_start = form.cleaned_data.get("before_start", False)
        clarifications.announce(form.cleaned_data["contest"], form.cleaned_data["text"], by=actor(request), before_start=before_start)
        waiting = 0 if before_start else clarifications.teams_yet_to_start(form.cleaned_data["contest"])
        return f"Announced. {_who_waits(waiting)}" if waiting else worded("Announced to all $teams.", form.cleaned_data["contest"])

    says = column("Question", str)
    sender = column("Team", lambda row: row.sender)
    subject_of = column("About", lambda row: f"{row.activity.title}{f', {row.about.slug}' if row.about else ''}")
    asked = column("Asked", lambda row: html.moment(row.asked_at))
    answered = column("Answer", lambda row: _typed(row.answer) if row.answered_at else html.badge("open", "warn"))
