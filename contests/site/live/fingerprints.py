"""Short texts that change when an open page of a team needs its own parts again.

A page has the fingerprints that it was rendered with, and its stream tells the present ones. They change only with what the team
may learn: otherwise the moment of an event would give a hidden result away.
"""

from collections import defaultdict
from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass
from functools import cache, wraps
from typing import Any, NamedTuple
from uuid import UUID

import msgspec
from django.http import HttpRequest
from django.http.response import HttpResponseBase
from django.utils.crypto import salted_hmac

from config.shared.database import prepared_cursor
from contests.models import AFTER_THE_END
from contests.registry import STALE
from contests.site.viewer import Viewer
from contests.visibility.secrecy import Sight
from judging.ledger.restarts import SERVER_RUN

STORED = "assize.stored"
"""The key of a request's META under which `fingerprinted` leaves what it has read."""

_AFTER_THE_END = ", ".join(f"'{kind.value}'" for kind in AFTER_THE_END)

# This decides no access: it only finds out whether rows have changed. After a restart of the database, they can have gone back.
# The subqueries hide all values from PostgreSQL. Otherwise it plans each call anew, which costs most of the time.
_STORED = f"""
WITH contest AS MATERIALIZED (
    SELECT a.id,
        md5(concat_ws('/', a, {SERVER_RUN},
            (SELECT o FROM contests_contestoptions o WHERE o.activity_id = a.id),
            (SELECT string_agg(i::text, ',' ORDER BY i.id) FROM contests_interruption i WHERE i.activity_id = a.id),
            (SELECT string_agg(concat(task, p.title, (SELECT count(*) FROM judging_problemversion v WHERE v.problem_id = p.id),
                        (SELECT l.config FROM judging_lane l WHERE l.id = task.lane_id),
                        (SELECT w.digests FROM contests_checkedwarnings w WHERE w.assignment_id = task.id),
                        ARRAY(SELECT s.file_id FROM contests_statementpdf s WHERE s.assignment_id = task.id ORDER BY s.language)),
                    ',' ORDER BY task.id)
                FROM contests_round r JOIN contests_assignment task ON task.round_id = r.id JOIN judging_problem p ON p.id = task.problem_id
                WHERE r.activity_id = a.id))) AS setup
    FROM contests_activity a WHERE a.slug = (SELECT %(slug)s::text))
SELECT contest.setup, team.user_id, concat_ws('/', ''{{of_features}}), sent.* FROM contest
    LEFT JOIN contests_participant team
        ON team.activity_id = contest.id AND team.user_id = ANY ((SELECT string_to_array(%(accounts)s, ','))::integer[])
    LEFT JOIN LATERAL (
        SELECT s.part_id::text,
            CASE WHEN s.kind IN ({_AFTER_THE_END}) THEN s.lane_id END AS late_lane,
            bool_or(s.state IN ('queued', 'running')),
            string_agg(concat_ws('/', s.id, s.kind), ',' ORDER BY s.id),
            string_agg(concat_ws('/', s.state, s.attempt), ',' ORDER BY s.id),
            string_agg(concat_ws('/', s.verdict, s.score, s.voided, s.manual_verdict_id), ',' ORDER BY s.id),
            string_agg(CASE WHEN s.state = 'running' THEN (
                SELECT d.tests_done::text FROM judging_delivery d WHERE d.job_id = s.job_id AND d.ended_at IS NULL LIMIT 1) END,
                ',' ORDER BY s.id)
        FROM contests_contestsubmission s WHERE s.team_id = team.id AND s.kind <> 'deleted'
        GROUP BY s.part_id, late_lane ORDER BY s.part_id, late_lane) sent ON true
"""


class Sent(NamedTuple):
    """A team's submissions in one part, as texts that change with them.

    Those that came after the team's end stand apart for each problem, which is their `late_lane`.
    """

    part: str
    late_lane: UUID | None
    is_waiting: bool
    identities: str
    states: str
    results: str
    progress: str | None


class Own(NamedTuple):
    """What one team has sent, and a text that changes with the features' rows about it."""

    sent: Sequence[Sent] = ()
    of_features: str = ""


@dataclass(frozen=True, slots=True)
class Stored:
    """A text that changes with a contest's settings and problems, and what some accounts have. `setup` is empty without a contest."""

    setup: str
    own: dict[int | None, Own]
    """Read for no account, it has under None what a team without rows has. A page that newcomers share takes that."""


@cache
def _statement() -> str:
    return _STORED.replace("{of_features}", "".join(f", ({query})" for query in STALE))


def read_stored(slug: str, accounts: Collection[int]) -> Stored:
    """Call it before reading anything else for a page, which must not be older than its fingerprints."""
    values: dict[str, Any] = {"slug": slug, "accounts": ",".join(map(str, accounts))}
    with prepared_cursor() as cursor:
        cursor.execute(_statement(), values)
        rows = cursor.fetchall()
    sent = defaultdict(list)
    of_features = {}
    for _, account, text, part, *texts in rows:
        of_features[account] = text
        if part is not None:
            sent[account].append(Sent(part, *texts))
    own = {account: Own(sent[account], text) for account, text in of_features.items()}
    return Stored(rows[0][0] if rows else "", own)


def fingerprinted(view: Callable[..., HttpResponseBase], *, only_with_login: bool = False) -> Callable[..., HttpResponseBase]:
    """Decorate the view of a page that shows a team's submissions. The template tag `stream` writes the fingerprints into it."""

    @wraps(view)
    def reading_first(request: HttpRequest, slug: str, **arguments: Any) -> HttpResponseBase:
        accounts = [request.user.pk] if request.user.pk else []
        if accounts or not only_with_login:
            request.META[STORED] = read_stored(slug, accounts)
        return view(request, slug, **arguments)

    return reading_first


def setup_fingerprint(viewer: Viewer, setup: str) -> str:
    """Return what changes for many teams at once: by the jury's hand, or by the clock."""
    times = viewer.timetable
    # Verdicts of practice wait until the last team has finished.
    finished = [times.is_over(part, at=viewer.now) for part in times.parts]
    return _digest([setup, viewer.stage, viewer.parts, viewer.access, finished, viewer.stopped is None])


def own_fingerprint(viewer: Viewer, own: Own) -> str:
    """Return what changes with a team's submissions, as far as it may see them."""
    secrecy = viewer.secrecy
    known: list[str | None] = []
    for in_part in own.sent:
        sight = secrecy.sight(in_part.part, late_lane=in_part.late_lane)
        known.append(in_part.identities)
        # The duration of judging would tell how many tests a program passes.
        if sight is not Sight.ARRIVAL:
            known.append(in_part.states)
        if sight is Sight.RESULT:
            known.append(in_part.results)
            known.append(in_part.progress if secrecy.feedback.first_failed else None)
    return _digest(known)


def features_fingerprint(own: Own) -> str:
    """Return what changes with the features' rows about a team, such as comments and grades."""
    return _digest(own.of_features)


def _digest(values: object) -> str:
    """Every process gives the same text for equal values, and a reader cannot guess the values from it."""
    written = msgspec.json.encode(values, order="deterministic")
    return salted_hmac("fingerprint", written, algorithm="sha256").hexdigest()[:16]
