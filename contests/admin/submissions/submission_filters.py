"""By what submissions are filtered: the attempt that counts, who judged it, whether it counts, what its client said."""

from typing import Any

from django.db.models import Q, QuerySet
from django.db.models.lookups import Exact
from django.http import HttpRequest
from unfold.contrib.filters.admin import DropdownFilter, FieldTextFilter, TextFilter

from config.shared.admin.search import FEW
from contests.admin.shared.senders import in_contest
from contests.models import ManualVerdict, Participant
from judging.models import Job, Result
from judging.models.submissions import is_private
from judging.rules.states import OPEN, JobState


class State(DropdownFilter):
    """By the state of the attempt that counts."""

    title = "state"
    parameter_name = "state"

    def lookups(self, request: HttpRequest, model_admin: Any) -> list[tuple[str, str]]:
        return [(state.value, state.value) for state in JobState]

    def queryset(self, request: HttpRequest, queryset: QuerySet[Any]) -> QuerySet[Any]:
        """Submissions whose counting attempt is in this state.

        A state that few jobs are in is looked up first: without it, PostgreSQL would ask for the attempt of every submission.
        A state of many jobs is soon met, from the newest job in that state backwards.
        """
        state = self.value()
        if not state:
            return queryset
        return _near(queryset, state).filter(Exact(in_contest("state"), state))


def _near(submissions: QuerySet[Any], state: str) -> QuerySet[Any]:
    """At least those of which some attempt is in this state."""
    if state == JobState.COMPLETED:
        return submissions
    jobs = Job.objects.filter(state=state)
    # Open jobs have no index by age; they are few, or soon found.
    ordered = jobs.order_by() if state in OPEN else jobs.order_by("-created_at")
    seen = list(ordered.values_list("submission", "created_at")[: FEW + 1])
    if len(seen) <= FEW:
        return submissions.filter(id__in={id_ for id_, _ in seen})
    return submissions if state in OPEN else submissions.filter(created_at__lte=seen[0][1])


class VerdictWord(DropdownFilter):
    """By the verdict that counts; the words are those that runners use."""

    title = "verdict"
    parameter_name = "verdict"
    most_words = 30

    def lookups(self, request: HttpRequest, model_admin: Any) -> list[tuple[str, str]]:
        seen = Job.objects.filter(finished_at__isnull=False).exclude(is_private("lane"))
        if limit := model_admin.limit(request):
            seen = seen.filter(limit.on_contest("lane__assignment__round__activity"))
        lately = seen.order_by("-finished_at").values_list("result__verdict", flat=True)[:1000]
        return [(word, word) for word in sorted({word for word in lately if word})[: self.most_words]]

    def queryset(self, request: HttpRequest, queryset: QuerySet[Any]) -> QuerySet[Any]:
        """Asked inside the query; a word that is rare, or that no runner ever used, is looked up first."""
        word = self.value()
        if not word:
            return queryset
        reported, manual = (model.objects.filter(verdict=word).values_list("submission", flat=True) for model in (Result, ManualVerdict))
        either = reported.order_by().union(manual, all=True).order_by()
        first = list(either[: FEW + 1])
        return queryset.filter(Exact(in_contest("verdict"), word), id__in=first if len(first) <= FEW else either)


class Counted(DropdownFilter):
    """Filter by submissions that count, and those that do not."""

    title = "whether it counts"
    parameter_name = "counts"

    def lookups(self, request: HttpRequest, model_admin: Any) -> list[tuple[str, str]]:
        return [("late", "too late"), ("excluded", "does not count"), ("withdrawn", "deleted"), ("yes", "counts")]

    def queryset(self, request: HttpRequest, queryset: QuerySet[Any]) -> QuerySet[Any]:
        chosen: dict[str, dict[str, Any]] = {
            "late": {"late": True},
            "excluded": {"excluded_at__isnull": False},
            "withdrawn": {"deleted_at__isnull": False},
            "yes": {"excluded_at": None, "deleted_at": None},
        }
        return queryset.filter(**chosen.get(str(self.value()), {}))


class LanguageWord(FieldTextFilter):
    """By a word in what the author's client said of it; the server does not read that document, it compares text."""

    title = "language or another word sent with it (props)"


MOST_NAMED = 300


class ByParticipant(TextFilter):
    """Submissions of those whose name, or login name, has this in it."""

    title = "team"
    parameter_name = "participant"

    def queryset(self, request: HttpRequest, queryset: QuerySet[Any]) -> QuerySet[Any]:
        """By the ids of the participants, looked up first: for a few of them the database then asks an index.

        A word that many have, such as a school's name, is left to the query.
        """
        word = self.value()
        if not word:
            return queryset
        people = Participant.objects.filter(Q(name__icontains=word) | Q(user__username__icontains=word)).values_list("id", flat=True)
        found = list(people[: MOST_NAMED + 1])
        return queryset.filter(author__in=found if len(found) <= MOST_NAMED else people)
