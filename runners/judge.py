"""The job and the result of a judge function. See docs/contest/judge-function.md."""

# This file exists as runners/judge.py and as runners/agent/judge.py. The runner's own package is
# built from the folder `agent` alone, and installs the second as the first.
from runners.agent.jobs.function.interface import Job, Result, Run

__all__ = ["Job", "Result", "Run"]
