"""The actions that make a key for the channel. Approve and Retag are in `runners.py`."""

from uuid import UUID

from django.conf import settings
from django.http import HttpRequest
from django.urls import reverse

from config.shared.admin.action_views import Afterwards, Secret
from config.shared.admin.decorators import dialog_action
from config.shared.admin.options import BaseAdmin
from config.shared.signing import actor
from judging import queue
from judging.queue.runners.channel_key import take_back_from_channel
from runners.admin.forms import AddChannelRunnerForm, ChannelKeyForm
from runners.models import Runner, RunnerState


def _address(request: HttpRequest, runner: UUID) -> str:
    """Say where a runner connects with its key."""
    slug = Runner.objects.values_list("slug", flat=True).get(id=runner)
    address = request.build_absolute_uri(f"{settings.PUBLIC_URL}/v0/runners/{slug}/channel")
    return f"It connects to {address.replace('http', 'ws', 1)} with this key."


class ChannelActionsMixin(BaseAdmin):
    @dialog_action(
        description="Channel key",
        permissions=["runners.key_runner"],
        help_text="This key lets the runner use the channel, which is a WebSocket connection that replaces polling. "
        "The key is shown only once. Put it into the runner's settings.",
        form_submit_text="Make a key",
        form_class=ChannelKeyForm,
        icon="vpn_key",
        is_available=lambda runner: runner.state == RunnerState.APPROVED and runner.fleet_id is None and not runner.is_fleet,
    )
    def channel_key(self, request: HttpRequest, runner: Runner, form: ChannelKeyForm) -> Afterwards:
        key = queue.renew_channel_key(runner.id)
        message = f"A new channel key was made. {_address(request, runner.id)}"

        def take_jobs_back() -> Secret:
            take_back_from_channel(runner.id, by=actor(request))
            return Secret(message, key)

        return Afterwards(message, take_jobs_back)

    @dialog_action(
        description="Add a runner for the channel",
        permissions=["runners.key_runner"],
        help_text="Use this for a client that supports only the WebSocket channel and never registers. The new runner can judge at once. "
        "Its key is shown only once.",
        form_submit_text="Add it and make its key",
        form_class=AddChannelRunnerForm,
    )
    def add_for_channel(self, request: HttpRequest, obj: None, form: AddChannelRunnerForm) -> Secret:
        name = form.cleaned_data["name"]
        runner, key = queue.add_channel_runner(name, problem_types=form.cleaned_data["problem_types"], tags=form.cleaned_data["tags"])
        self.log_addition(request, Runner.objects.get(id=runner), f"Added for the channel. {form.cleaned_data['reason']}".strip())
        renewal = reverse("admin:runners_runner_channel_key", args=[runner])
        return Secret(f"{name} may judge over the channel now. {_address(request, runner)}", key, renewal=renewal)
