"""Decide which jobs are so long that their runners may pause them for others."""

from judging.rules.states import Priority
from runners.agent.packages.icpc.generating_plan import GENERATING_TYPE


def gives_way(problem_type: str, priority: int) -> bool:
    """Return True for a job of the jury's priority, and for any job that generates tests."""
    return priority == Priority.JURY or problem_type == GENERATING_TYPE
