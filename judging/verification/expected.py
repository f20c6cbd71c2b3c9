"""PURE: what is promised of a submission, as it is stored, and whether what runners say keeps it.

The words are the reference runner's, which knows packages; the server keeps them and understands none.
"""

import json
import re
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from runners.agent.packages.expected import AC, ACCEPTED_BY_GRADER, IN_TIME, TIMED_TESTS, TLE, Demand, Promised, broken, demand_acceptance
from runners.agent.rules.details import judgement_of
from runners.agent.rules.findings import listed
from runners.agent.rules.inferred_limit import EVERY_TEST, lower_bound_ms
from runners.agent.rules.judgement import Judged, Judgement, RunLimits, Test
from runners.agent.rules.verdicts import Verdict

FALLBACK = "fallbackLanguage"
BOTH_PYTHONS = "bothPythons"


def stored(promised: Promised, *, in_both_pythons: bool = False) -> str:
    """As JSON."""
    document = {
        "unclear": promised.unclear,
        "demands": [demand.document() for demand in promised.demands],
        TIMED_TESTS: [names.pattern for names in promised.timed_tests],
        BOTH_PYTHONS: in_both_pythons,
    }
    if promised.fallback_language:
        document[FALLBACK] = promised.fallback_language
    return json.dumps(document)


def tries_both_pythons(promise: str) -> bool:
    return bool(json.loads(promise).get(BOTH_PYTHONS))


def must_pass(promise: str) -> bool:
    """Return True for a solution that must be accepted."""
    return demand_acceptance(_demands(json.loads(promise)))


def must_time_out(promise: str) -> bool:
    """Return True for a solution that must be too slow."""
    demands = _demands(json.loads(promise))
    return any(one.results == {Verdict.TIME_LIMIT} or one.required == {TLE} for one in demands)


def timed_tests(promise: str) -> list[re.Pattern[str]]:
    """Return the tests whose times bound an inferred limit. Releases up to 0.10.0 did not store them."""
    patterns = json.loads(promise).get(TIMED_TESTS)
    if patterns is None:
        return [EVERY_TEST] if must_pass(promise) else []
    return [re.compile(pattern) for pattern in patterns]


def bound_ms(promise: str, verdict: str, details: bytes | None) -> int | None:
    """Return the lower bound that the times of the single tests give; None if they give none."""
    judgement = _judgement(verdict, details, None)
    return lower_bound_ms(timed_tests(promise), judgement) if judgement else None


def fallback_language(promise: str) -> str:
    """Return the language to use if no runner has the preferred one; empty if there is none."""
    return str(json.loads(promise).get(FALLBACK, ""))


def no_runner_has(language: str) -> str:
    """Return the note of a solution that is skipped, before or after it was sent in."""
    return f"no runner has {language}"


def has_demands(promise: str) -> bool:
    """Return False for a solution that is only tried."""
    said = json.loads(promise)
    return bool(said["unclear"]) or any(demand != Demand() for demand in _demands(said))


def may_lose_points(promise: str) -> bool:
    """Return True for a correct solution that is as expected even with a part of the points."""
    return list(_demands(json.loads(promise))[:2]) == [ACCEPTED_BY_GRADER, IN_TIME]


def in_words(promise: str) -> str:
    """Return what is expected, for a table."""
    said = json.loads(promise)
    return str(said["unclear"]) or "; ".join(str(demand) for demand in _demands(said) if demand != Demand()) or "anything"


def not_kept(promise: str, verdict: str, details: bytes | None, log: bytes | None) -> list[str]:
    """Return what breaks the promise, in sentences. A runner that leaves no `details` of ours is taken by its verdict alone."""
    said = json.loads(promise)
    judgement = _judgement(verdict, details, log)
    if judgement is None:
        return [f"{verdict!r} is no verdict that a promise can be about"]
    demands = _demands(said)
    if judgement.verdict is Verdict.PARTIAL and details is None:
        # Without the results of the tests, nothing says whether one ran out of time.
        demands = [demand for demand in demands if demand != IN_TIME]
    faults = broken(demands, said["unclear"], judgement)
    failed = [one.test.name.rpartition("/")[2] for one in judgement.tests if one.failed]
    must_pass_all = any(one.permitted == {AC} and not one.tests for one in demands)
    if must_pass_all and failed and b'"shownName"' in (details or b""):
        # Named tests each check something else, so the first alone says too little.
        return [f"it fails {listed(failed)}"]
    return faults


def _demands(said: dict[str, Any]) -> Sequence[Demand]:
    return [Demand.read(document) for document in said["demands"]]


def _judgement(verdict: str, details: bytes | None, log: bytes | None) -> Judgement | None:
    try:
        word = Verdict(verdict)
    except ValueError:
        return None
    told = judgement_of(_document(details), (log or b"").decode(errors="replace"))
    if told is not None and told.verdict is word:
        return told
    whole = Judged(Test(1, "the whole", "", Path(), None), word)
    return Judgement("", word, 0, RunLimits(1, 1), tests=(whole,))


def _document(details: bytes | None) -> Any:
    try:
        return json.loads(details or b"")
    except ValueError, RecursionError:
        return None
