"""The limits of runs. Each is read from ASSIZE_<NAME>, or ASSIZE_<NAME>_SECONDS for a length of time."""

from dataclasses import dataclass
from datetime import timedelta

from config.shared.environment import limits_from_environment


@dataclass(slots=True)
class RunLimits:
    """How many runs a team can start, the sizes of program and own input, and how long one waits for a runner."""

    runs_per_minute: int = 12
    runs_per_day: int = 1000
    run_source_bytes: int = 256_000
    run_input_bytes: int = 64_000
    run_wait: timedelta = timedelta(minutes=2)


LIMITS = RunLimits(**limits_from_environment(RunLimits))
