"""PURE: whether a runner matches some work. judging/sql/matching/matches.sql is the same rule in SQL."""

from collections.abc import Collection
from typing import Protocol


class Work(Protocol):
    """A lane, or what its jobs ask of a runner."""

    @property
    def problem_type(self) -> str: ...

    @property
    def external(self) -> bool: ...

    @property
    def pools(self) -> Collection[str]: ...


class Offer(Protocol):
    """A runner, or a group of equal ones."""

    @property
    def problem_types(self) -> Collection[str]: ...

    @property
    def external(self) -> bool: ...

    @property
    def pools(self) -> frozenset[str]: ...


def matches(runner: Offer, work: Work) -> bool:
    """Compare type, external flag and pools. What one job needs, such as a language, is known only in SQL."""
    has_type = work.problem_type in runner.problem_types
    shares_pool = not runner.pools.isdisjoint(work.pools)
    return has_type and work.external == runner.external and shares_pool
