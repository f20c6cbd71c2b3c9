"""Let the contests' versions follow their runners, by the rules."""

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from datetime import datetime
from functools import partial
from uuid import UUID

from django.db.models import Q

from config.shared.database import Clock
from contests.language_versions.lanes import OWNER, USES_COMPILERS, lock_contest, store, with_practice
from contests.language_versions.offers import Route, Supply
from contests.language_versions.rules import Standing, first_version, next_version
from contests.language_versions.use import LanguageUse
from contests.models import Activity, LanguageVersion
from contests.visibility.access import ended_now
from judging.models import Lane
from judging.queue.background.batches import each_safely
from judging.transactions import one_read, one_transaction
from runners.agent.rules.language_versions import toolchain_key

IS_IN_USE = (~ended_now("assignment__round__activity__") & ~ended_now("assignment__round__")) | Q(active=True)
"""A contest or a part that is over needs no runner until a job waits there again."""


@dataclass
class Versions:
    """One contest's versions, and the runners that it has."""

    contest: UUID
    made_at: datetime
    supply: Supply
    routes: set[Route] = field(default_factory=set)
    rows: dict[str, LanguageVersion] = field(default_factory=dict)

    def standings(self) -> dict[str, Standing]:
        """Return one for each language of which a runner names a version."""
        kinds = self.supply.serving(self.routes)
        found = {}
        for language, offers in self.supply.offers(self.routes, made_at=self.made_at).items():
            row = self.rows.get(language) or LanguageVersion()
            # No runner has a toolchain without naming it.
            has_unnamed = not toolchain_key(row.version) and any(kind.names_no_version_of(language) for kind in kinds)
            found[language] = Standing(offers, row.version, frozenset(row.libraries), row.is_operators, has_unnamed)
        return found

    def changes(self) -> Iterator[LanguageVersion]:
        """Yield the rows that the rules change, unsaved."""
        for language, standing in self.standings().items():
            row = self.rows.get(language) or LanguageVersion(activity_id=self.contest, language=language)
            before = row.version, row.libraries
            self._follow(row, standing)
            if offer := standing.offers.get(row.version):
                # A runner that restarts names its libraries a moment after its version.
                kept = row.libraries if row.version == standing.version else ()
                row.libraries = sorted(offer.libraries or kept)
            if (row.version, row.libraries) != before:
                yield row

    def _follow(self, row: LanguageVersion, standing: Standing) -> None:
        use = LanguageUse(self.contest, row.language)
        by_key = {toolchain_key(version): version for version in standing.offers}
        if row.awaited_id and row.awaited_id in by_key:
            row.version = by_key[row.awaited_id]
            row.is_operators = True
            row.awaited = None
            row.moved_at = None
            return
        standing = replace(standing, version=standing.version or first_version(standing, use))
        row.version = next_version(standing, use)
        if row.version != standing.version and (row.is_operators or use.has_verdicts()):
            row.moved_from, row.moved_at = standing.version, Clock()


def read_versions(lanes: Q, supply: Supply) -> list[Versions]:
    """Return the versions of the contests that have such lanes. Only those lanes' runners count."""
    routes = defaultdict(set)
    of_problems = Lane.objects.filter(lanes, USES_COMPILERS, assignment__isnull=False)
    for contest, problem_type, pools in of_problems.values_list(OWNER, "problem_type", "pools").distinct():
        routes[contest].add(Route(problem_type, tuple(pools)))
    if not routes:
        return []
    contests = Activity.objects.filter(id__in=routes).values_list("id", "created_at")
    found = {contest: Versions(contest, made_at, supply, routes[contest]) for contest, made_at in contests}
    for row in LanguageVersion.objects.filter(activity__in=found):
        found[row.activity_id].rows[row.language] = row
    return list(found.values())


def versions_in(contest: UUID) -> Versions | None:
    """Return those of one contest, or None if none of its problems needs a compiler."""
    supply, own = Supply(), _lanes_in(contest)
    return next(iter(read_versions(own & IS_IN_USE, supply) or read_versions(own, supply)), None)


def choose_versions(lanes: Q = IS_IN_USE) -> None:
    """Give the contests with such lanes the versions that the rules ask for. It locks only those that change."""
    with one_read():
        supply = Supply()
        contests = read_versions(lanes, supply) if supply.kinds else []
        changing = [versions.contest for versions in contests if any(versions.changes())]
    each_safely(changing, partial(_choose_under_lock, lanes=lanes), of="versions of languages")


def choose_where_jobs_wait() -> None:
    """Do it for each sweep. On an idle site this is one query that finds nothing."""
    with one_read():
        of_teams = Lane.objects.filter(active=True, assignment__isnull=False).values_list(OWNER, flat=True)
        # Trials and test runs have lanes of their own, for the same problems.
        waited_for = Lane.objects.filter(active=True, assignment=None).exclude(language_versions={}).values("problem")
        of_others = Lane.objects.filter(problem__in=waited_for, assignment__isnull=False).values_list(OWNER, flat=True)
        contests = list(of_teams.union(of_others))
    if contests:
        is_among = Q(assignment__round__activity__in=contests) | Q(assignment__round__activity__practice_for__in=contests)
        choose_versions(is_among & IS_IN_USE)


def choose_for(contest: UUID) -> None:
    choose_versions(_lanes_in(contest) & IS_IN_USE)


def _choose_under_lock(contest: UUID, *, lanes: Q) -> bool:
    with one_transaction():
        lock_contest(contest)
        for versions in read_versions(lanes & _lanes_in(contest), Supply()):
            store(contest, list(versions.changes()))
    return True


def _lanes_in(contest: UUID) -> Q:
    return Q(assignment__round__activity__in=with_practice(contest))
