"""The World Finals' shorter list of verdicts. It changes what teams read, not what is stored or scored."""

from collections.abc import Mapping

from contests.models import Activity, options_of
from runners.agent.rules.verdicts import Verdict

SIMPLIFIED: Mapping[str, str] = {Verdict.MEMORY_LIMIT: Verdict.RUNTIME_ERROR.value, Verdict.OUTPUT_LIMIT: Verdict.WRONG_ANSWER.value}


def team_verdict(contest: Activity, verdict: str) -> str:
    """Return a verdict as the teams of this contest read it."""
    return SIMPLIFIED[verdict] if verdict in SIMPLIFIED and options_of(contest).simplified_verdicts else verdict
