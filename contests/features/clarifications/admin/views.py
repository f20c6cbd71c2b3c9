"""The questions of teams, those without an answer first, and the announcements of the jury."""

from dataclasses import replace

from django import forms
from django.db.models import Count, Q, Window
from django.http import HttpRequest, HttpResponse, QueryDict

from config.shared.pages.not_done import with_form_status
from contests.admin.shared.page import contest_page, shown
from contests.admin.shared.taken import takers
from contests.admin.shared.teams_field import TeamsField
from contests.features.clarifications.admin.overview import matter_of
from contests.features.clarifications.site import topics_in
from contests.models import Activity, Clarification
from contests.scoreboard.board import assignments_of
from contests.site.viewer import Viewer
from contests.site.wording import worded
from judging.admin.actors import actors

MOST_ANSWERED = 200


class ClarificationFilter(forms.Form):
    """A set of teams and a set of categories."""

    def __init__(self, data: QueryDict, contest: Activity) -> None:
        super().__init__(data)
        self.topics = topics_in(contest, assignments_of(contest))
        choices = [(value, topic.short_label) for value, topic in self.topics.items()]
        self.fields["teams"] = TeamsField(contest)
        self.fields["category"] = forms.MultipleChoiceField(choices=choices, required=False, widget=forms.CheckboxSelectMultiple)

    def condition(self) -> Q:
        """Return what fits; nothing does while a field is wrong."""
        if not self.is_valid():
            return Q(id=None)
        found = Q()
        for topic in (self.topics[value] for value in self.cleaned_data["category"]):
            found |= Q(about=topic.about) if topic.about else Q(about=None, category=topic.category)
        return found & Q(team__in=teams) if (teams := self.cleaned_data["teams"]) else found


@contest_page("contests.view_clarification")
def page(request: HttpRequest, viewer: Viewer) -> HttpResponse:
    """List the questions. The page fetches itself again every few seconds."""
    viewer = replace(viewer, timetable=viewer.contest.timetable())
    form = ClarificationFilter(request.GET, viewer.contest)
    found = Clarification.objects.filter(form.condition(), activity=viewer.contest).select_related("team", "about")
    # An announcement to a group is a message to each of its teams, and is listed once.
    alike = ("answered_at", "question", "answer")
    answered = found.exclude(answered_at=None).annotate(readers=Window(Count("id"), partition_by=alike))
    once = answered.order_by("-answered_at", "question", "answer").distinct(*alike)
    told = list(once[: None if "all" in request.GET else MOST_ANSWERED])
    names, taken = actors(one.answered_by for one in told), takers(viewer.contest, now=viewer.now)
    facts = {
        "form": form,
        "questions": [(one, matter_of(one), taken.get(matter_of(one))) for one in found.filter(answered_at=None).order_by("asked_at")],
        "told": [(one, names[one.answered_by].name) for one in told],
    }
    title = worded("$Clarifications", viewer.contest)
    return with_form_status(request, shown(request, "clarifications/operators/list.html", viewer, title, **facts))
