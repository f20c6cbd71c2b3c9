"""Maintenance: who is served, what still runs, and the switch of external judging."""

from collections.abc import Iterable
from typing import Any

from django.conf import settings
from django.contrib import admin
from django.core.exceptions import PermissionDenied
from django.http import HttpRequest, HttpResponse
from django.template.response import TemplateResponse
from unfold.enums import ActionVariant

from config.shared.admin.decorators import dialog_action
from config.shared.admin.forms import NoteForm, ReasonForm
from config.shared.admin.html import spoken
from config.shared.admin.options import ReadOnlyAdmin
from config.shared.registry import Every
from judging import queue
from judging.alerts import receivers
from judging.alerts.checks.old_runners import old_runners_warning
from judging.capacity import queries
from judging.errors import Refusal
from judging.models import Installation, Job, Maintenance
from judging.periodic.run import run_periodic, swept_by
from judging.text import listed, many

MAINTAIN = "judging.maintain_installation"
SWITCHES = ("drain", "close", "reopen", "external_on", "external_off")
"""The other buttons are on the pages Reaper and Health."""


class AlertNotSent(Refusal, code="alert.notSent"):
    """A receiver did not take the message."""


class StopJudgingForm(ReasonForm):
    """Why the installation drains or closes, and what still runs."""

    reason_help_text = "Runners and programs that are turned away are told this."

    def get_summary(self) -> Iterable[object]:
        held = queries.counts().running
        yield f"{many(held, 'job')} still being judged."
        yield f"It closes by itself when nothing runs, or after {spoken(settings.LIMITS.drain.total_seconds())}."


class ReopenForm(NoteForm):
    """Name the runners that an upgrade has left behind."""

    def get_summary(self) -> Iterable[object]:
        if warning := old_runners_warning():
            yield warning
            yield "A runner that you have upgraded while the site was closed stays on this list until you reopen."


class RunReaperForm(NoteForm):
    """Say how many leases wait for the reaper."""

    def get_summary(self) -> Iterable[object]:
        expired = Job.objects.with_expired_lease().count()
        yield f"{many(expired, 'expired lease')} to end now."


def _is(*levels: Maintenance) -> Any:
    return lambda row: row.level in levels


@admin.register(Installation)
class InstallationAdmin(ReadOnlyAdmin):
    """One page about one row."""

    actions_list = [*SWITCHES, "sweep_now", "test_alerts"]

    def get_list_action_object(self, request: HttpRequest) -> Installation:
        return Installation.read()

    def get_actions_list(self, request: HttpRequest) -> list[Any]:
        """Return the switches that would change something."""
        return self.get_object_actions(request, Installation.read(), SWITCHES)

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

    @dialog_action(
        description="Finish, then stop",
        permissions=[MAINTAIN],
        help_text="Runners are given no new jobs. They finish and report what they hold; people and new runners are turned away.",
        form_submit_text="Finish, then stop",
        form_class=StopJudgingForm,
        icon="water_drop",
        variant=ActionVariant.WARNING,
        is_available=_is(Maintenance.OPEN),
    )
    def drain(self, request: HttpRequest, installation: Installation, form: StopJudgingForm) -> str:
        queue.switch_maintenance(Maintenance.DRAINING, reason=form.cleaned_data["reason"])
        return "Runners finish what they judge; then judging stops."

    @dialog_action(
        description="Close",
        permissions=[MAINTAIN],
        help_text="Teams, public and runners are turned away at once, even runners that are in the middle of a job. "
        "These admin pages stay open.",
        form_submit_text="Close now",
        form_class=StopJudgingForm,
        icon="lock",
        variant=ActionVariant.DANGER,
        is_available=_is(Maintenance.OPEN, Maintenance.DRAINING),
    )
    def close(self, request: HttpRequest, installation: Installation, form: StopJudgingForm) -> str:
        queue.switch_maintenance(Maintenance.CLOSED, reason=form.cleaned_data["reason"])
        return "Closed."

    @dialog_action(
        description="Reopen",
        permissions=[MAINTAIN],
        help_text="Runners are given jobs again, and everybody may come in.",
        form_submit_text="Reopen",
        form_class=ReopenForm,
        icon="lock_open",
        variant=ActionVariant.PRIMARY,
        is_available=_is(Maintenance.DRAINING, Maintenance.CLOSED),
    )
    def reopen(self, request: HttpRequest, installation: Installation, form: ReopenForm) -> str:
        queue.switch_maintenance(Maintenance.OPEN, reason=form.cleaned_data["reason"])
        return "Open."

    @dialog_action(
        description="Run the reaper now",
        permissions=[MAINTAIN],
        help_text="It ends expired leases and returns their jobs to the queue, as it does by itself at least once a minute.",
        form_submit_text="Run it",
        form_class=RunReaperForm,
    )
    def sweep_now(self, request: HttpRequest, installation: Installation, form: RunReaperForm) -> str:
        runs = run_periodic(Every.SWEEP, may_wait=True)
        failures = "".join(f" It failed at {run.step}." for run in runs if run.error)
        return f"Done: {swept_by(runs).summary}.{failures}"

    @dialog_action(
        description="Send a test",
        permissions=[MAINTAIN],
        help_text="Every address of ASSIZE_ALERT_URLS gets a short message.",
        form_submit_text="Send it",
        form_class=NoteForm,
    )
    def test_alerts(self, request: HttpRequest, installation: Installation, form: NoteForm) -> str:
        if not receivers.addresses():
            raise AlertNotSent("There is no address. Set ASSIZE_ALERT_URLS, and restart the site.")
        if missed := receivers.send_test():
            numbers = listed(str(address.number) for address in missed)
            raise AlertNotSent(f"The test did not reach address {numbers}. Try it with “apprise -vv -b test ADDRESS”.")
        return "Every address accepted the test message."

    @dialog_action(
        description="Judge elsewhere",
        permissions=[MAINTAIN],
        help_text="External judging is switched on: for problems that use it, "
        "runners send the teams' programs to judges outside this installation.",
        form_submit_text="Switch it on",
        form_class=NoteForm,
        icon="public",
        is_available=lambda row: not row.external_judging,
    )
    def external_on(self, request: HttpRequest, installation: Installation, form: NoteForm) -> str:
        queue.switch_external(on=True)
        return "Judging elsewhere is on."

    @dialog_action(
        description="Stop judging elsewhere",
        permissions=[MAINTAIN],
        help_text="Problems that are judged elsewhere wait. What is being judged is finished.",
        form_submit_text="Switch it off",
        form_class=NoteForm,
        icon="public_off",
        is_available=lambda row: row.external_judging,
    )
    def external_off(self, request: HttpRequest, installation: Installation, form: NoteForm) -> str:
        queue.switch_external(on=False)
        return "Judging elsewhere is off."
