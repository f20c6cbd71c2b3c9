"""The life of a delivery: claim, lease, progress, release, report."""

from collections.abc import Iterator
from contextlib import suppress
from uuid import UUID

from django.conf import settings
from django.http import HttpResponse
from rest_framework.request import Request

from judging import queue
from judging.api import openapi_types, responses
from judging.api.base import RunnerView, caller, document, nothing, path_id, reading
from judging.api.openapi import AUTHENTICATED, GATED, NOTHING, described
from judging.api.openapi_types import VERSION_LENGTH
from judging.errors import Unprocessable
from judging.json_body import Reading, identifier
from judging.notify import Poll
from judging.queue import Nothing, Report
from judging.queue.claim import waits_for
from judging.queue.report import check_lease
from judging.queue.tests_done import Run
from runners.authentication import Bearer

MOST_TESTS = 1_000_000
MAX_RUNS, MAX_STATUS_LENGTH, MAX_RUN_MS = 2000, 64, 10**9


class Jobs(RunnerView):
    """Jobs, as the runner that claims and holds them sees them."""

    @described("claimJob", request=openapi_types.Claim, answers={200: responses.ClaimedJob, **NOTHING}, problems=AUTHENTICATED)
    def claim(self, request: Request) -> HttpResponse:
        """Hand out the oldest job this runner may judge. The front lets the call wait when there is none."""
        who = caller(request)
        asked = reading(request)
        lease, wait = asked.number("leaseSeconds"), asked.number("waitSeconds")
        asked.finish()
        poll = _poll(request, who, wait)
        answer = queue.claim(who.runner.id, lease_seconds=lease)
        if isinstance(answer, Nothing):
            if answer is not Nothing.SHUT:
                poll.fits, poll.passed_by = waits_for(who.runner, answer), answer is Nothing.PASSED_BY
            return nothing()
        assert answer.row.token is not None
        poll.delivery = (answer.row.id, answer.row.token)
        return document(responses.claimed(answer))

    @described(
        "giveWay",
        request=openapi_types.GivingWay,
        answers={200: responses.ClaimedJob, **NOTHING},
        problems=GATED,
        path_ids=["job"],
    )
    def give_way(self, request: Request, job: str) -> HttpResponse:
        """Hand out a more urgent job to the holder of a long one, which it keeps. This call never waits."""
        held, asked, who = path_id(job), reading(request), caller(request)
        token, lease, paused = _token(asked), asked.number("leaseSeconds"), asked.number("pausedSeconds")
        asked.finish()
        answer = queue.give_way(held, token=token, runner=who.runner.id, lease_seconds=lease, paused_seconds=paused or 0)
        if isinstance(answer, Nothing):
            return nothing()
        assert answer.row.token is not None
        _poll(request, who, None).delivery = (answer.row.id, answer.row.token)
        return document(responses.claimed(answer))

    @described("renewLease", request=openapi_types.Renewal, answers={200: responses.Lease}, problems=GATED, path_ids=["job"])
    def renew(self, request: Request, job: str) -> HttpResponse:
        """Move a held job's deadline out; never in."""
        held, asked = path_id(job), reading(request)
        token, lease = _token(asked), asked.number("leaseSeconds")
        asked.finish()
        renewed = queue.renew(held, token=token, runner=caller(request).runner.id, lease_seconds=lease)
        return document(responses.renewed(renewed))

    @described("noteProgress", request=openapi_types.Progress, answers=NOTHING, problems=GATED, path_ids=["job"])
    def progress(self, request: Request, job: str) -> HttpResponse:
        """Say that the job is still being worked on, and under which outside id it was forwarded, if it was."""
        held, asked = path_id(job), reading(request)
        token, outside, tests = _token(asked), asked.sent_text("outsideId", default="") or None, _tests(asked)
        runs = list(_runs(asked))
        asked.finish()
        who = caller(request).runner.id
        is_noted = tests is not None and queue.note_tests(held, token=token, runner=who, done=tests[0], tests=tests[1], runs=runs)
        if outside or not is_noted:
            queue.progress(held, token=token, runner=who, outside_id=outside)
        return nothing()

    @described("releaseJob", request=openapi_types.HeldLease, answers=NOTHING, problems=GATED, path_ids=["job"])
    def release(self, request: Request, job: str) -> HttpResponse:
        """Hand a job back because this runner is stopping."""
        held, asked = path_id(job), reading(request)
        token = _token(asked)
        asked.finish()
        queue.release(held, token=token, runner=caller(request).runner.id)
        return nothing()

    @described(
        "reportJob",
        request=openapi_types.Report,
        answers={200: responses.Reported},
        problems=(*GATED, 422),
        path_ids=["job"],
    )
    def report(self, request: Request, job: str) -> HttpResponse:
        """End a delivery with a result or an infrastructure failure; a repeat is answered what the first was."""
        held, asked = path_id(job), reading(request)
        who = caller(request).runner.id
        token = _token(asked)
        try:
            said = _report(asked)
        except Unprocessable:
            # A runner that lost its lease must hear of the lease first, not of errors in its documents.
            repeated = check_lease(held, token=token, runner=who)
            if repeated is None:
                raise
            return document(responses.taken(repeated))
        return document(responses.taken(queue.report(held, said, token=token, runner=who)))


def _poll(request: Request, who: Bearer, wait: float | None) -> Poll:
    """Return what the server must know of this claim if it has to wait."""
    poll = Poll.of(request.META)
    poll.runner = who.runner.id
    poll.until = who.seconds_left
    if wait is not None:
        poll.wait_seconds = min(max(wait, 0.0), settings.LIMITS.wait_max.total_seconds())
    return poll


def _token(asked: Reading) -> UUID | None:
    """The lease token, None when it cannot be one: such a token matches no lease."""
    return identifier(asked.sent_text("leaseToken"))


def _tests(asked: Reading) -> tuple[int, int] | None:
    """Return how many tests are done, and how many there are. Numbers that make no sense are left out: only pages show them."""
    done, tests = asked.number("testsDone"), asked.number("tests")
    if done is None or tests is None or not 0 <= done <= tests <= MOST_TESTS:
        return None
    return int(done), int(tests)


def _runs(asked: Reading) -> Iterator[Run]:
    """Yield the results of tests. Those that make no sense or pass a limit are left out: the report brings all of them."""
    for run in asked.values("runs")[:MAX_RUNS]:
        with suppress(AttributeError, KeyError, TypeError, ValueError, OverflowError):
            number, status, time_ms = int(run["no"].text), run["status"], int(float(run["timeMs"].text))
            is_word = isinstance(status, str) and status.isprintable() and 0 < len(status) <= MAX_STATUS_LENGTH
            if is_word and 0 < number <= MAX_RUNS and 0 <= time_ms <= MAX_RUN_MS:
                yield Run(number, status, time_ms)


def _report(asked: Reading) -> Report:
    """Return what a report says. Raises MalformedRequest, then OpaqueTooLarge and its like."""
    limits = settings.LIMITS
    version = asked.text("runnerVersion", most=VERSION_LENGTH, default="")
    reason = asked.sent_text("failureReason", default="")
    verdict = asked.sent_text("verdict", default="")
    score, max_score = asked.finite_number("score"), asked.finite_number("maxScore")
    failed, unjudgeable, files = asked.flag("infrastructureFailure"), asked.flag("unjudgeable"), asked.values("files")
    asked.finish()
    return Report(
        # Without a sentence for its author it is an infrastructure failure like any other.
        infrastructure_failure=failed or unjudgeable,
        unjudgeable=unjudgeable and bool(reason.strip()),
        failure_reason=reason,
        verdict=verdict,
        score=score,
        max_score=max_score,
        runner_version=version,
        extra=asked.opaque("extra", most_bytes=limits.extra_bytes),
        props=asked.opaque("props", most_bytes=limits.opaque_bytes),
        files=tuple(_attachments(files[: limits.batch_items])),
    )


def _attachments(items: list[object]) -> list[tuple[str, UUID | None]]:
    """The (role, file) pairs among what came as `files`; what is none of them cannot fail a report."""
    named = [item for item in items if isinstance(item, dict)]
    pairs = [(item.get("name"), item.get("fileId")) for item in named]
    return [(name, identifier(file)) for name, file in pairs if isinstance(name, str) and isinstance(file, str)]
