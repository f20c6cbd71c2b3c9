"""Put an own judge's `tests` and `message` into its result's `props`, in the form of `details`.

Functions and images share this. An image has no attachments, and the ledger has no `props`.
"""

import json
import math
from collections.abc import Mapping
from decimal import Decimal
from numbers import Real
from typing import Any

from runners.agent.rules.verdicts import SKIPPED, Verdict, known_verdict
from runners.agent.text import printable

MEMBER = "judgeDetails"
MAX_TESTS = 1000
NAME_CHARACTERS = 200
VERDICT_CHARACTERS = 64
MESSAGE_CHARACTERS = 4000
BRIEF_CHARACTERS = 80
PROPS_BYTES = 256 << 10


def with_named_tests(props: Mapping[str, Any], tests: object, message: object) -> dict[str, Any]:
    """Return the `props` with both. A mistake costs no verdict: the jury reads it as `fault`."""
    details: dict[str, Any] = {}
    try:
        details["teamMessage"] = _text(message, MESSAGE_CHARACTERS)
        details["tests"] = _rows(tests)
    except (ValueError, OverflowError) as fault:
        details["fault"] = str(fault)
    if not any(details.values()):
        return dict(props)

    rows = details.get("tests", [])
    failed = [row["no"] for row in rows if row["status"] not in (Verdict.ACCEPTED, SKIPPED)]
    details["failedTest"] = min(failed, default=None)

    brief_rows = [row if row["no"] == details["failedTest"] else _brief(row) for row in rows]
    too_large = {"fault": f"with props, they have over {PROPS_BYTES >> 10} KiB"}
    for candidate in (details, details | {"tests": brief_rows}, too_large):
        whole = {**props, MEMBER: candidate}
        text = json.dumps(whole, ensure_ascii=False, separators=(",", ":"))
        if len(text.encode(errors="replace")) <= PROPS_BYTES:
            return whole
    return dict(props)


def _rows(tests: object) -> list[dict[str, Any]]:
    if tests is None:
        return []
    if not isinstance(tests, list | tuple) or len(tests) > MAX_TESTS:
        raise ValueError(f"tests must be a list of up to {MAX_TESTS} objects")
    return [_row(number, test) for number, test in enumerate(tests, 1)]


def _row(number: int, test: object) -> dict[str, Any]:
    if not isinstance(test, Mapping) or not isinstance(test.get("verdict"), str):
        raise ValueError(f"test {number} must be an object with a verdict as text")
    verdict = _text(test["verdict"], VERDICT_CHARACTERS).strip()
    row = {
        "no": number,
        # NumPy's true equals 1, but is not `True`. The text "false" must reveal no secret test.
        "group": "sample" if test.get("sample") == 1 else None,
        "status": SKIPPED if verdict.capitalize() == SKIPPED else known_verdict(verdict),
        "shownName": _text(test.get("name"), NAME_CHARACTERS),
        "teamMessage": _text(test.get("message"), MESSAGE_CHARACTERS),
        "score": _number(test.get("score")),
        "maxScore": _number(test.get("maxScore", test.get("max_score"))),
    }
    return {name: value for name, value in row.items() if value not in (None, "")}


def _brief(row: dict[str, Any]) -> dict[str, Any]:
    return row | {"teamMessage": _text(row.get("teamMessage"), BRIEF_CHARACTERS)}


def _text(value: object, max_characters: int) -> str:
    """A name can be a number or a path, and a message an exception or a program's bytes."""
    if value is None:
        return ""
    return printable(value if isinstance(value, bytes) else str(value), max_characters)


def _number(value: object) -> float | None:
    if value is None:
        return None
    if not isinstance(value, Real | Decimal) or not math.isfinite(value):
        raise ValueError("a test's score must be a finite number")
    return float(value)
