"""The earlier name of `runners.agent.sandbox`, for programs that were written against the first release."""

from dataclasses import dataclass

from runners.agent.sandbox import UNPRIVILEGED_UID, Box, BoxSettings, Cancelled, Ended, Limits, Outcome, open_box, run

__all__ = ["UNPRIVILEGED_UID", "Box", "BoxSettings", "Cancelled", "Command", "Ended", "Limits", "Outcome", "open_box"]


@dataclass(frozen=True, slots=True)
class Command(run.Command):
    """Accepts `spares_writer`. Every dialogue now spares its writer."""

    spares_writer: bool = False
