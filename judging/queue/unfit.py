"""Work that the runners of its lane cannot take, because they lack its language or a feature that its package needs."""

from collections.abc import Iterable, Sequence
from typing import Any, NamedTuple
from uuid import UUID

from django.conf import settings
from django.db import connection

from runners.agent.errors import Unavailable
from runners.agent.judging.language_table import find_language

MOST_NAMES = 5
_FITS = """
SELECT w.key, substr(w.needs, 38), json_agg(json_build_array(
    u.name, judge_fits(w.needs, l.config, u.generation, u.features, u.languages, u.missing_languages),
    u.paused_at IS NULL AND u.last_seen_at > (SELECT judge_now()) - %s::interval,
    ARRAY(SELECT unnest(f.features::text[]) EXCEPT SELECT unnest(u.features))) ORDER BY u.name)
FROM ({}) w (key, lane, needs) JOIN judging_lane l ON l.id = w.lane
LEFT JOIN judging_versionfacts f ON f.version_id = nullif(left(w.needs, 36), '')::uuid
JOIN runners_runner u ON u.state = 'approved' AND l.problem_type = ANY (u.problem_types) AND l.external = u.external
    AND l.pools && CASE WHEN cardinality(u.tags) = 0 THEN ARRAY['default']::varchar[] ELSE u.tags END
GROUP BY w.key, w.needs ORDER BY w.key, w.needs
"""
_JOBS = "SELECT j.id, j.lane_id, judge_needs(j.id) FROM judging_job j WHERE j.id = ANY (%s::uuid[]) OFFSET 0"
_PLANNED = "SELECT 0, %s::uuid, %s::text"
# One step in the index for each version and language, however many jobs wait.
_WAITING = """
WITH RECURSIVE kinds (lane, needs) AS (
    SELECT id, '' COLLATE "C" FROM judging_lane WHERE active
    UNION ALL
    SELECT k.lane, t.head_needs FROM kinds k, LATERAL (SELECT o.head_needs FROM judging_thread o
        WHERE o.lane_id = k.lane AND o.claimable AND o.head_needs > k.needs ORDER BY o.head_needs LIMIT 1) t)
SELECT lane, lane, needs FROM kinds WHERE needs <> '' LIMIT 1000
"""


class Machine(NamedTuple):
    """A runner of the lane. `fits` is the answer of judge_fits; `works` means that it was seen lately and is not paused."""

    name: str
    fits: str
    works: bool
    missing_features: list[str]


def unfit_jobs(jobs: Iterable[UUID]) -> dict[UUID, str]:
    """Return the cause and the remedy for each of these jobs that no working runner of its lane can take."""
    return dict(_explained(_JOBS, list(jobs)))


def unfit_lanes() -> list[tuple[UUID, str]]:
    """Return the lanes in which such jobs wait, once for each cause."""
    return list(dict.fromkeys(_explained(_WAITING)))


def all_lack(language: str, *, lane: UUID, version: UUID) -> bool:
    """Return True if the lane has approved runners and none of them has the language."""
    found = _machines(_PLANNED, lane, f"{version} {language}")
    return {machine.fits for *_, machines in found for machine in machines} == {"language"}


def _machines(work: str, *values: Any) -> list[tuple[UUID, str, list[Machine]]]:
    with connection.cursor() as cursor:
        cursor.execute(_FITS.format(work), [str(settings.LIMITS.connected_within), *values])
        return [(key, language, [Machine(*row) for row in rows]) for key, language, rows in cursor.fetchall()]


def _explained(work: str, *values: object) -> list[tuple[UUID, str]]:
    return [(key, words) for key, language, machines in _machines(work, *values) if (words := _explain(language, machines))]


def _explain(language: str, machines: Sequence[Machine]) -> str:
    """Return nothing if a working machine fits, or if the only trouble is that no machine works."""
    able = [machine for machine in machines if machine.fits in {"yes", "unread"}]
    asking = [machine for machine in machines if machine.works] or machines
    if any(machine in able for machine in asking):
        return ""
    if any(machine.fits == "no tests" for machine in asking):
        return "The problem's tests are not generated yet. The contest's list of problems says why."
    if any(machine.fits == "no limit" for machine in asking):
        return "The problem has no time limit. Set one in the contest's list of problems, and judging begins."
    other = f" Or start or resume {_names(able)}." if able else ""
    if old := [machine for machine in asking if machine.fits == "old"]:
        missing = sorted({feature for machine in old for feature in machine.missing_features})
        lacking = f" (missing: {', '.join(missing)})" if missing else ""
        return f"The problem's package needs a newer runner{lacking}. Upgrade Assize on {_names(old)}.{other}"
    which = "working runner" if able else "runner"
    return f"No {which} has {_title(language)}. Install it on {_names(asking)}, and restart the runner.{other}"


def _names(machines: Sequence[Machine]) -> str:
    more = f" or one of {len(machines) - MOST_NAMES} more" if len(machines) > MOST_NAMES else ""
    return " or ".join(machine.name for machine in machines[:MOST_NAMES]) + more


def _title(name: str) -> str:
    try:
        language = find_language(name)
    except Unavailable:
        return name
    return language.title if language else name
