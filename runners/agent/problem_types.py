"""The types of jobs that this runner takes. The server assumes them of a fleet that has had no member yet."""

from runners.agent.packages.formats import KINDS
from runners.agent.packages.icpc.generating_plan import GENERATING_TYPE
from runners.agent.running import RUN_TYPE

PROBLEM_TYPES = (*KINDS, GENERATING_TYPE, RUN_TYPE)
