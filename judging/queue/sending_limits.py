"""Limit how many submissions one author may send, in a lane and in a minute."""

from uuid import UUID

from config.shared.database import prepared_cursor
from judging.errors import RateLimited, SubmissionLimit
from judging.models import Submission

# A submission from the future was sent before the clock was set back. It must not count for hours.
_WAIT = """
SELECT ceil(extract(epoch FROM s.created_at + interval '1 minute' - clock.now))::int
FROM (SELECT judge_now() AS now) clock, judging_submission s
WHERE s.author = %s AND s.created_at > clock.now - interval '1 minute' AND s.created_at <= clock.now
ORDER BY s.created_at DESC OFFSET %s LIMIT 1
"""


def require_allowance(author: UUID | None, lane: UUID, *, at_most: int | None, per_minute: int | None) -> None:
    """Raise SubmissionLimit or RateLimited if the author has reached a limit. None means no limit.

    Withdrawn submissions, and late ones that are excluded, count only towards the limit per minute.
    """
    if at_most is not None:
        sent = Submission.objects.filter(author=author, lane=lane, deleted_at=None)
        if sent.exclude(late=True, excluded_at__isnull=False).count() >= at_most:
            raise SubmissionLimit
    if per_minute is None:
        return
    with prepared_cursor() as cursor:
        cursor.execute(_WAIT, [author, per_minute - 1])
        found = cursor.fetchone()
    if found is not None:
        seconds = max(1, found[0])
        raise RateLimited(
            f"You may send {per_minute} submissions a minute. Send this one again in {seconds} s.",
            retry_after=seconds,
        )


def one_at_a_time(author: UUID | None) -> None:
    """Block the author's other submissions until this transaction ends.

    Otherwise simultaneous submissions would each see room for one more.
    """
    with prepared_cursor() as cursor:
        cursor.execute("SELECT pg_advisory_xact_lock(hashtextextended(%s, 0))", [str(author)])
