"""How the jury's pages use the one path of changes (contests/changes): what a request has confirmed, and how it is asked."""

from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace
from functools import cached_property, partial
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.http import HttpRequest

from config.shared.admin.confirmation import agrees_to_all
from config.shared.confirmation import CONFIRM, Question, Unconfirmed, mark_of
from config.shared.limit import reaches
from config.shared.pages.not_done import note_question
from contests.changes.effects import Effects, secrets_in, sentences_of
from contests.changes.hiding import allowing, may_allow
from contests.changes.path import make_change
from contests.models import Activity
from contests.visibility.lookups import limit_of
from judging.admin.sent_once import entered_in
from judging.errors import Refusal

ALLOW_TWINS = "allow_twins"


@dataclass(frozen=True)
class ShownEffects:
    """The effects of a question, in the words that this request's operator may read."""

    request: HttpRequest
    effects: Sequence[Effects]

    @cached_property
    def contests(self) -> list[tuple[str, list[str]]]:
        """Return the sentences about each contest, with its title if there are several."""
        with_points = self.request.user.has_perm("judging.view_submission")
        limit = limit_of(self.request.user)
        effects = [one for one in self.effects if reaches(limit, one.contest)]
        is_one = len(effects) == 1
        found = []
        for one in effects:
            rest = replace(one, sentences=[effect for effect in one.sentences if not effect.secret_of])
            if sentences := list(sentences_of(rest, limit=limit, with_points=with_points)):
                found.append(("" if is_one else one.contest.title, sentences))
        return found

    @cached_property
    def hiding(self) -> list[str]:
        """Return the sentences about what the change hides. They stand first, and `contests` leaves them out."""
        limit = limit_of(self.request.user)
        found: list[str] = []
        for one in self.effects:
            if reaches(limit, one.contest):
                found += sentences_of(Effects(one.contest, [effect for effect in one.sentences if effect.secret_of]), limit=limit)
        return found

    def hidden_in(self, contest: Activity) -> set[str]:
        """Return the letters of the problems that the change hides from this contest's own teams."""
        own = [effect for one in self.effects if one.contest == contest for effect in one.sentences]
        return {effect.letter for effect in own if effect.secret_of not in (None, contest)}

    @property
    def offers_to_allow(self) -> bool:
        """Return True if the change hides a problem from teams, and this operator can allow it."""
        return any(may_allow(self.request.user, contest) for contest in secrets_in(self.effects))


def show_effects(request: HttpRequest, effects: Sequence[Effects], *, mark: str = "") -> None:
    """Let this request's form show these effects: operators/shared/question.html."""
    request.question = Question(effects=effects, mark=mark)  # type: ignore[attr-defined]
    request.shown_effects = ShownEffects(request, effects)  # type: ignore[attr-defined]


@contextmanager
def asking_in(request: HttpRequest) -> Iterator[str | None]:
    """Provide what the request has `confirmed`, for `make_change`. After a Refusal, the caller shows its form with the question."""
    mark = mark_of(entered_in(request))
    try:
        with allowing(partial(may_allow, request.user) if ALLOW_TWINS in request.POST else None):
            yield None if agrees_to_all(request.POST) else request.POST.get(CONFIRM, "").removesuffix(mark)
    except Unconfirmed as refusal:
        show_effects(request, refusal.question.effects, mark=mark)
        note_question(request)
        raise


def change_from[T](request: HttpRequest, contests: Collection[UUID], change: Callable[[], T]) -> T:
    """Make a change for a request. Raises what `make_change` raises."""
    with asking_in(request) as confirmed:
        return make_change(contests, change, confirmed=confirmed)


def post_as_one_change[T](request: HttpRequest, contests: Collection[UUID], view: Callable[[], T]) -> T:
    """Call a view as one change. It must read its rows itself, and save only if a `MergingForm` of this request is valid.

    If the change is not confirmed yet, the view is called once more, and its form is not valid then.
    """
    if request.method != "POST" or not contests:
        return view()
    try:
        answer, left = change_from(request, contests, lambda: with_messages_held(request, view))
    except Refusal as refusal:
        request.refusal = refusal  # type: ignore[attr-defined]
        return with_messages_held(request, view)[0]
    for level, message in left:
        messages.add_message(request, level, message)
    return answer


class _HeldMessages(list[tuple[int, Any]]):
    def add(self, level: int, message: Any, _extra_tags: str = "") -> None:
        self.append((level, message))


def with_messages_held[T](request: HttpRequest, view: Callable[[], T]) -> tuple[T, list[tuple[int, Any]]]:
    """Call a view, and return its messages with its answer: what is rolled back must not report a success."""
    for _, files in request.FILES.lists():
        for file in files:
            file.seek(0)
    holder: Any = request
    storage, holder._messages = holder._messages, _HeldMessages()
    try:
        return view(), holder._messages
    finally:
        holder._messages = storage
