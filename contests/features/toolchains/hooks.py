"""Add toolchains to the side bar, the runners' pages and the overview."""

from typing import Any

from django.template import Context

from config.shared.admin.side_bar import MENU, Group, MenuEntry
from config.shared.registry import PANELS, Panel
from contests.features.toolchains.holders import holding
from contests.features.toolchains.newer_python import newer_python_notices
from contests.registry import NOTICES
from judging.models import Toolchain
from runners.models import RunnerState


def _troubles_of_runner(page: Context) -> dict[str, Any]:
    runner = page["runner"]
    toolchains = Toolchain.objects.ready() if runner.state == RunnerState.APPROVED and runner.is_ours else ()
    holdings = (holding(runner, toolchain) for toolchain in toolchains)
    return {"troubled": [each for each in holdings if each.trouble]}


MENU.add(MenuEntry(Group.JUDGING, 25, "Toolchains", "construction", Toolchain))
PANELS.add(Panel("operators/runner", "toolchains/runner.html", _troubles_of_runner))
NOTICES.add(newer_python_notices)
