"""Maintenance: who is served, what still runs, and the switch of external judging."""

from collections.abc import Iterable
from typing import Any

from django.conf import settings
from django.contrib import admin
from django.core.exceptions import PermissionDenied
from django.http import HttpRequest, HttpResponse
from django.template.response import TemplateResponse
from unfold.enums import ActionVariant

from config.shared.admin.actions import Note, Reason, Said, act, offered
from config.shared.admin.base import Watched
from config.shared.admin.html import spoken
from config.shared.database import Clock
from judging import queue
from judging.errors import Refusal
from judging.health import queries, receivers
from judging.models import Installation, Job, Maintenance
from judging.rules.states import JobState
from judging.text import listed, many

MAINTAIN = "judging.maintain_installation"
ELSEWHERE = ("sweep_now", "test_alerts")
"""These buttons are on the pages Reaper and Health."""


class AlertNotSent(Refusal, code="alert.notSent"):
    """A receiver did not take the message."""


class Draining(Reason):
    """Why the installation drains or closes, and what still runs."""

    readers = "Runners and programs that are turned away are told this."

    def effects(self) -> Iterable[object]:
        held = queries.counts().running
        yield f"{many(held, 'job')} still being judged."
        yield f"It closes by itself when nothing runs, or after {spoken(settings.LIMITS.drain.total_seconds())}."


class Sweeping(Note):
    """Say how many leases wait for the reaper."""

    def effects(self) -> Iterable[object]:
        over = Job.objects.filter(state=JobState.RUNNING, lease_until__lte=Clock()).count()
        yield f"{many(over, 'expired lease')} to end now."


def _is(*levels: Maintenance) -> Any:
    return lambda row: row.level in levels


@admin.register(Installation)
class InstallationPages(Watched):
    """One page about one row."""

    actions_list = ["drain", "close", "reopen", "external_on", "external_off", *ELSEWHERE]

    def subject(self, request: HttpRequest) -> Installation:
        return Installation.read()

    def get_actions_list(self, request: HttpRequest) -> list[Any]:
        """Return the switches that would change something."""
        switches = [action for action in super().get_actions_list(request) if action.method.__name__ not in ELSEWHERE]
        return offered(switches, request, Installation.read())

    def changelist_view(self, request: HttpRequest, extra_context: dict[str, Any] | None = None) -> HttpResponse:
        """The installation's page, in the place of a list of one."""
        if not self.has_view_permission(request):
            raise PermissionDenied
        context = {
            **self.admin_site.each_context(request),
            "title": "Maintenance",
            "opts": self.opts,
            "installation": Installation.read(),
            "counts": queries.counts(),
            "drain": settings.LIMITS.drain.total_seconds(),
            "actions_list": self._get_actions_navigation(self.actions_list, self.get_actions_list(request)),
        }
        return TemplateResponse(request, "operators/queue/maintenance.html", context)

    def change_view(
        self, request: HttpRequest, object_id: str, form_url: str = "", extra_context: dict[str, Any] | None = None
    ) -> HttpResponse:
        return self.changelist_view(request, extra_context)

    @act(
        "Finish, then stop",
        permission=MAINTAIN,
        text="Runners are given no new jobs. They finish and report what they hold; people and new runners are turned away.",
        submit="Finish, then stop",
        form=Draining,
        icon="water_drop",
        variant=ActionVariant.WARNING,
        fits=_is(Maintenance.OPEN),
        then="changelist",
    )
    def drain(self, request: HttpRequest, row: Installation, said: Said) -> str:
        queue.switch_maintenance(Maintenance.DRAINING, reason=said["reason"])
        return "Runners finish what they judge; then judging stops."

    @act(
        "Close",
        permission=MAINTAIN,
        text="Teams, public and runners are turned away at once, also runners that judge something. This site stays open.",
        submit="Close now",
        form=Draining,
        icon="lock",
        variant=ActionVariant.DANGER,
        fits=_is(Maintenance.OPEN, Maintenance.DRAINING),
        then="changelist",
    )
    def close(self, request: HttpRequest, row: Installation, said: Said) -> str:
        queue.switch_maintenance(Maintenance.CLOSED, reason=said["reason"])
        return "Closed."

    @act(
        "Reopen",
        permission=MAINTAIN,
        text="Runners are given jobs again, and everybody may come in.",
        submit="Reopen",
        form=Note,
        icon="lock_open",
        variant=ActionVariant.PRIMARY,
        fits=_is(Maintenance.DRAINING, Maintenance.CLOSED),
        then="changelist",
    )
    def reopen(self, request: HttpRequest, row: Installation, said: Said) -> str:
        queue.switch_maintenance(Maintenance.OPEN, reason=said["reason"])
        return "Open."

    @act(
        "Run the reaper now",
        permission=MAINTAIN,
        text="It ends expired leases and returns their jobs to the queue, as it does by itself at least once a minute.",
        submit="Run it",
        form=Sweeping,
        icon="cleaning_services",
        then="changelist",
    )
    def sweep_now(self, request: HttpRequest, row: Installation, said: Said) -> str:
        return f"Done: {queue.sweep().summary}."

    @act(
        "Send a test",
        permission=MAINTAIN,
        text="Every address of ASSIZE_ALERT_URLS gets a short message.",
        submit="Send it",
        form=Note,
        icon="send",
        then="changelist",
    )
    def test_alerts(self, request: HttpRequest, row: Installation, said: Said) -> str:
        if not receivers.addresses():
            raise AlertNotSent("There is no address. Set ASSIZE_ALERT_URLS, and restart the site.")
        if missed := receivers.send_test():
            numbers = listed(str(address.number) for address in missed)
            raise AlertNotSent(f"The test did not reach address {numbers}. Try it with “apprise -vv -b test ADDRESS”.")
        return "Every address has taken the test."

    @act(
        "Judge elsewhere",
        permission=MAINTAIN,
        text="Problems that are judged elsewhere are judged: runners send the teams' programs to judges outside this installation.",
        submit="Switch it on",
        form=Note,
        icon="public",
        fits=lambda row: not row.external_judging,
        then="changelist",
    )
    def external_on(self, request: HttpRequest, row: Installation, said: Said) -> str:
        queue.switch_external(on=True)
        return "Judging elsewhere is on."

    @act(
        "Stop judging elsewhere",
        permission=MAINTAIN,
        text="Problems that are judged elsewhere wait. What is being judged is finished.",
        submit="Switch it off",
        form=Note,
        icon="public_off",
        fits=lambda row: row.external_judging,
        then="changelist",
    )
    def external_off(self, request: HttpRequest, row: Installation, said: Said) -> str:
        queue.switch_external(on=False)
        return "Judging elsewhere is off."
