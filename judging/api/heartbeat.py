"""The runner's heartbeat, the server's health, and the empty answer to runners that ask for trials."""

from django.http import HttpResponse
from msgspec import UNSET, UnsetType
from rest_framework.request import Request

from db_backend import availability
from db_backend.call import limited
from judging import files, queue
from judging.api.base import ApiView, RunnerView, caller, document, nothing
from judging.api.openapi import AUTHENTICATED, NOTHING, described
from judging.api.responses import Health, MaintenanceNotice, Ready
from judging.errors import StorageUnavailable
from judging.models import Installation, Maintenance
from judging.text import instant


class Presence(RunnerView):
    """Calls a runner makes to be seen. That it authenticated has been noted by then."""

    @described("sendHeartbeat", answers=NOTHING, problems=AUTHENTICATED)
    def heartbeat(self, request: Request) -> HttpResponse:
        """I am here."""
        return nothing()

    @described("leaveFleet", answers=NOTHING, problems=(*AUTHENTICATED, 409))
    def leave(self, request: Request) -> HttpResponse:
        """Sign off as a member of a fleet. The key is forgotten, and a job that it still holds goes back to the queue."""
        queue.leave(caller(request).runner.id)
        return nothing()

    @described("claimTrial", answers=NOTHING, problems=AUTHENTICATED)
    def claim_trial(self, request: Request) -> HttpResponse:
        """No trial for you: there are none, and stock runners ask after every empty claim."""
        return nothing()


DATABASE_SECONDS, STORAGE_SECONDS = 0.5, 0.25
"""The time limit of each check: together well below the second in which health answers."""

PROOF_SECONDS = 1.5


class HealthCheck(ApiView):
    """Tell how the server is, at every level of maintenance and with any part broken."""

    shut_at = frozenset()

    @described("readHealth", answers={200: Health}, problems=(405, 500, 503))
    def health(self, request: Request) -> HttpResponse:
        """Return whether files can be kept and the database answers, and what maintenance is under way. Answers within a second."""
        trouble = availability.trouble()
        if trouble is not None:
            raise StorageUnavailable(trouble.sentence)
        with limited(DATABASE_SECONDS):
            maintenance = _notice(Installation.read())
        if sentence := files.storage_trouble(within=STORAGE_SECONDS):
            raise StorageUnavailable(sentence)
        return document(Health(status="ok", storage="ok", maintenance=maintenance))

    @described("readReadiness", answers={200: Ready}, problems=(405, 500, 503))
    def ready(self, request: Request) -> HttpResponse:
        """For load balancers: whether the database has just taken a write. Answers within two seconds, 503 when it has not."""
        trouble = availability.ask(within=PROOF_SECONDS)
        if trouble is not None:
            raise StorageUnavailable(trouble.sentence)
        return document(Ready(status="ok"))


def _notice(installation: Installation) -> MaintenanceNotice | UnsetType:
    if installation.level == Maintenance.OPEN:
        return UNSET
    since = instant(installation.since) if installation.since else UNSET
    return MaintenanceNotice(level=installation.level, since=since, reason=installation.reason or UNSET)
