"""What the shared pages and the login learn about contests."""

from collections.abc import Callable, Collection
from contextlib import suppress
from typing import Any
from uuid import UUID

from django import forms
from django.core.exceptions import ValidationError
from django.http import HttpRequest
from django.urls import reverse
from unfold.dataclasses import SearchResult

from config.shared.confirmation import Unconfirmed
from config.shared.contests import Contests, MenuGroup
from config.shared.limit import Limit
from contests.accounts import logins
from contests.accounts.registration import awaiting_approval
from contests.admin import menu, search
from contests.admin.shared import one_path, row_contest
from contests.changes.effects import sentences_of
from contests.changes.path import find_effects, make_change
from contests.models import Activity, Reservation, Round
from contests.models.options import is_class
from contests.pools import usage
from contests.site.confinement import enter
from contests.site.wording import worded
from contests.visibility.lookups import JURY, limit_of, permissions_as_colleague
from judging.models import Submission


class WithContests(Contests):
    """The answers of a site with contests."""

    def limit_of(self, user: Any) -> Limit | None:
        return limit_of(user)

    def reaches_submission(self, user: Any, submission: UUID) -> bool:
        limit = limit_of(user)
        if limit is None:
            return True
        found = Submission.objects.filter(id=submission)
        if limit.contests:
            return found.filter(limit.on_contest("lane__assignment__round__activity")).exists()
        return found.filter(organization=limit.organization).exists()

    def permissions_of(self, user: Any) -> set[str]:
        return permissions_as_colleague(user)

    def home(self, request: HttpRequest) -> str | None:
        return menu.home(request)

    def first_page(self) -> str:
        return "admin:index" if Activity.objects.exists() else "admin:contests_activity_add"

    def side_bar(self, request: HttpRequest, judging: MenuGroup, outside: MenuGroup) -> list[MenuGroup]:
        return menu.side_bar(request, judging, outside)

    def find(self, request: HttpRequest, words: str) -> list[SearchResult]:
        return search.find(request, words)

    def contest_of(self, row: Any) -> Activity | None:
        return row_contest.contest_of(row)

    def worded(self, text: str, contest: Any) -> str:
        # A template's variable of that name can be anything.
        return worded(text, contest if isinstance(contest, Activity) else None)

    def is_class(self, contest: Any) -> bool:
        return is_class(contest)

    def changed_by(self, row: Any) -> list[UUID]:
        return row_contest.contests_changed_by(row)

    def named_in(self, request: HttpRequest) -> list[Any]:
        rows: list[Any] = []
        for name, model in (("activity", Activity), ("round", Round)):
            with suppress(ValidationError):
                rows += model._default_manager.filter(id=forms.UUIDField().clean(request.POST.get(name)))
        return rows

    def post_as_one_change[T](self, request: HttpRequest, changed: list[UUID], view: Callable[[], T]) -> T:
        return one_path.post_as_one_change(request, changed, view)

    def preview(self, request: HttpRequest, changed: list[UUID], change: Callable[[], object]) -> None:
        effects = find_effects(changed, lambda: one_path.with_messages_held(request, change))
        one_path.show_effects(request, effects)

    def account_named(self, login: str) -> Any:
        return logins.account_named(login)

    def contest_ids(self) -> dict[str, UUID]:
        return dict(Activity.objects.values_list("slug", "id"))

    def problems_page(self, lanes: Collection[UUID]) -> str:
        slugs = set(Activity.objects.filter(rounds__assignments__lane__in=lanes).values_list("slug", flat=True))
        return reverse("jury_problems", args=[*slugs]) if len(slugs) == 1 else ""

    def is_slug_of(self, contest: UUID, slug: str) -> bool:
        return Activity.objects.filter(id=contest, slug=slug).exists()

    def reserved_pools(self) -> set[str]:
        return set(Reservation.objects.values_list("pool", flat=True))

    def names_pool(self, pool: str) -> bool:
        return usage.is_named_by_contests(pool)

    def change_for_program[T](self, user: Any, row: Any, change: Callable[[], T], *, confirmed: str) -> T:
        try:
            return make_change(self.changed_by(row), change, confirmed=confirmed)
        except Unconfirmed as refusal:
            limit = limit_of(user)
            with_points = user.has_perm(JURY)
            sentences: list[str] = []
            for effects in refusal.question.effects:
                sentences += sentences_of(effects, limit=limit, with_points=with_points)
            raise Unconfirmed(refusal.question, effects_in_words=sentences) from None

    def awaits_approval(self, account: Any) -> bool:
        return awaiting_approval().filter(pk=account.pk).exists()

    def enter(self, request: HttpRequest, account: Any, contest: str) -> None:
        enter(request, account, contest)
