"""What the operators' pages and the login ask about contests, and the answers of a site that has none."""

from collections.abc import Callable, Collection
from typing import Any
from uuid import UUID

from django.contrib.auth import get_user_model
from django.http import HttpRequest
from unfold.dataclasses import SearchResult

from config.shared.hooks import Hook
from config.shared.limit import Limit
from config.shared.words import filled

MenuGroup = dict[str, Any]
"""A part of the side bar, in Unfold's terms."""


class Contests:
    """The answers without contests. The app `contests` adds a subclass to `ANSWERS`."""

    def limit_of(self, user: Any) -> Limit | None:
        """Return what this account is limited to; None if it may see all."""
        return None

    def reaches_submission(self, user: Any, submission: UUID) -> bool:
        """Return False if the account has a limit, and no such submission is within it."""
        return True

    def permissions_of(self, user: Any) -> set[str]:
        """Return the permissions that an account has without a role, for the contests of its limit."""
        return set()

    def home(self, request: HttpRequest) -> str | None:
        """Return the address to which a login leads; None for the health of judging."""
        return None

    def first_page(self) -> str:
        """Return the route at which the first administrator begins."""
        return "admin:index"

    def side_bar(self, request: HttpRequest, judging: MenuGroup, outside: MenuGroup) -> list[MenuGroup]:
        """Return the groups of the side bar above Advanced, with these two among them."""
        return [judging, outside]

    def find(self, request: HttpRequest, words: str) -> list[SearchResult]:
        """Return the pages that fit a search."""
        return []

    def contest_of(self, row: Any) -> Any:
        """Return the one contest that a row, or a list of rows, belongs to."""
        return None

    def worded(self, text: str, contest: Any) -> str:
        """Return a text of our source in the words of this contest."""
        return filled(text)

    def is_class(self, contest: Any) -> bool:
        return False

    def changed_by(self, row: Any) -> list[UUID]:
        """Return every contest that an act on a row, or on a list of rows, can change."""
        return []

    def named_in(self, request: HttpRequest) -> list[Any]:
        """Return the contest or part that a posted form names as its row's place."""
        return []

    def post_as_one_change[T](self, request: HttpRequest, changed: list[UUID], view: Callable[[], T]) -> T:
        """Call a view as one change of these contests."""
        return view()

    def preview(self, request: HttpRequest, changed: list[UUID], change: Callable[[], object]) -> None:
        """Let the request's form show what a change would do to these contests."""

    def account_named(self, login: str) -> Any:
        """Return the account that this login means, if there is one."""
        return get_user_model()._default_manager.filter(username=login.replace("\x00", "")).first()

    def contest_ids(self) -> dict[str, UUID]:
        """Return the id of every contest by its slug."""
        return {}

    def problems_page(self, lanes: Collection[UUID]) -> str:
        """Return the address of the list of problems that has all these lanes; empty if they are not in one contest."""
        return ""

    def is_slug_of(self, contest: UUID, slug: str) -> bool:
        return False

    def reserved_pools(self) -> set[str]:
        """Return the pools that are reserved for one contest each, also for one that is over."""
        return set()

    def names_pool(self, pool: str) -> bool:
        """Return True if a contest or a part is in this pool, or a reservation needs it."""
        return False

    def change_for_program[T](self, user: Any, row: Any, change: Callable[[], T], *, confirmed: str) -> T:
        """Make an act on a row as one change of its contests. Raises Unconfirmed."""
        return change()

    def awaits_approval(self, account: Any) -> bool:
        return False

    def enter(self, request: HttpRequest, account: Any, contest: str) -> None:
        """Take note that an account calls the contest with this slug. Raises a Refusal if it may not from where it is."""


ANSWERS = Hook[Contests]()


def contests() -> Contests:
    """Return the answers of this site."""
    return next(iter(ANSWERS), Contests())
