"""Maintenance: who is served, what still runs, and the switch of external judging."""

from collections.abc import Iterable
from typing import Any

from django.conf import settings
from django.contrib import admin
from django.core.exceptions import PermissionDenied
from django.http import HttpRequest, HttpResponse
from django.template.response import TemplateResponse
from unfold.enums import ActionVariant

from contests.admin.shared.actions import Reason, Said, act, offered
from contests.admin.shared.base import Watched
from contests.admin.shared.html import spoken
from judging import queue
from judging.health import queries
from judging.models import Installation, Job, Maintenance
from judging.rules.states import JobState
from judging.text import many
from runners.database import Clock

MAINTAIN = "judging.maintain_installation"


class Draining(Reason):
    """Why the installation drains or closes, and what still runs."""

    readers = "Machines and programs that are turned away are told this."

    def effects(self) -> Iterable[object]:
        held = queries.counts().running
        yield f"{many(held, 'submission')} still being judged."
        yield f"It closes by itself when nothing runs, or after {spoken(settings.LIMITS.drain.total_seconds())}."


class Sweeping(Reason):
    """The reason for a sweep by hand, and the work that waits for it."""

    def effects(self) -> Iterable[object]:
        over = Job.objects.filter(state=JobState.RUNNING, lease_until__lte=Clock()).count()
        yield f"{many(over, 'submission')} to be taken back now."
        yield f"If this has not happened for minutes, neither cron nor a server runs `{settings.COMMAND} reap`: this button does it once."


def _is(*levels: Maintenance) -> Any:
    return lambda row: row.level in levels


@admin.register(Installation)
class InstallationPages(Watched):
    """One page about one row."""

    actions_list = ["drain", "close", "reopen", "external_on", "external_off", "sweep_now"]

    def subject(self, request: HttpRequest) -> Installation:
        return Installation.read()

    def get_actions_list(self, request: HttpRequest) -> list[Any]:
        """The switches that would change something."""
        return offered(super().get_actions_list(request), request, Installation.read())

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
        text="Machines are given no new submissions. They finish and report what they hold; people and new machines are turned away.",
        submit="Finish, then stop",
        form=Draining,
        icon="water_drop",
        variant=ActionVariant.WARNING,
        fits=_is(Maintenance.OPEN),
        then="changelist",
    )
    def drain(self, request: HttpRequest, row: Installation, said: Said) -> str:
        queue.switch_maintenance(Maintenance.DRAINING, reason=said["reason"])
        return "Machines finish what they judge; then judging stops."

    @act(
        "Close",
        permission=MAINTAIN,
        text="Teams, public and machines are turned away at once, also machines that judge something. This site stays open.",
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
        text="Machines are given submissions again, and everybody may come in.",
        submit="Reopen",
        icon="lock_open",
        variant=ActionVariant.PRIMARY,
        fits=_is(Maintenance.DRAINING, Maintenance.CLOSED),
        then="changelist",
    )
    def reopen(self, request: HttpRequest, row: Installation, said: Said) -> str:
        queue.switch_maintenance(Maintenance.OPEN, reason=said["reason"])
        return "Open."

    @act(
        "Look for lost submissions",
        permission=MAINTAIN,
        text="Every minute this happens by itself: submissions whose machine stopped answering go to another one.",
        submit="Look for them now",
        form=Sweeping,
        icon="cleaning_services",
        then="changelist",
    )
    def sweep_now(self, request: HttpRequest, row: Installation, said: Said) -> str:
        return f"Done: {queue.sweep().summary}."

    @act(
        "Judge elsewhere",
        permission=MAINTAIN,
        text="Problems that are judged elsewhere are judged: machines send the teams' programs to judges outside this installation.",
        submit="Switch it on",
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
        icon="public_off",
        fits=lambda row: row.external_judging,
        then="changelist",
    )
    def external_off(self, request: HttpRequest, row: Installation, said: Said) -> str:
        queue.switch_external(on=False)
        return "Judging elsewhere is off."
