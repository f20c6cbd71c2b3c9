"""Which jobs are long, so that their runners may pause them for others."""

from judging.rules.states import Priority
from runners.agent.packages.icpc.generating_plan import GENERATING_TYPE


def gives_way(problem_type: str, priority: int) -> bool:
    """Return True for the lowest class, and for generating in any class."""
    return priority == Priority.JURY or problem_type == GENERATING_TYPE
