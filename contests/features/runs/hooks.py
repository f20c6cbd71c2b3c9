"""What the feature adds to the site and to contests."""

from uuid import UUID

from config.shared.registry import PANELS, Panel
from contests.features.runs.erase import erase_runs, erase_runs_in, threads_of_runs
from contests.features.runs.settings import RunOptions
from contests.features.runs.site.form import panel_facts
from contests.registry import (
    ERASING,
    SETTINGS,
    Erasing,
)


def _threads(team: UUID) -> list[UUID]:
    return list(threads_of_runs(team).values_list("id", flat=True))


PANELS.add(Panel("site/beside submit", "runs/run_button.html", panel_facts))
PANELS.add(Panel("site/submit form", "runs/run.html", panel_facts))
SETTINGS.add(RunOptions)
ERASING.add(Erasing("runs", withdraw=erase_runs, before_reset=erase_runs_in, threads=_threads))
