"""The output validator for `unit_driver.py`. Its flags are the libraries that the tests need."""

import importlib.util
import json
import sys
from pathlib import Path

ACCEPT, REJECT = 42, 43
ENDED_EARLY = "The program ended before the test did."


def failure_in(output: bytes, test: str) -> str:
    try:
        report = json.loads(output)
        return str(report["failure"]) if report["test"] == test else ENDED_EARLY
    except (ValueError, LookupError, TypeError, RecursionError):
        return ENDED_EARLY


def main() -> int:
    given, _answer, feedback, *libraries = sys.argv[1:]
    # The driver's word for this would let any submission go without a verdict.
    lacking = [name for name in libraries if importlib.util.find_spec(name) is None]
    if lacking:
        sys.exit(f"The tests need {', '.join(lacking)}. Install that for the runner's python3.")
    test = Path(given).read_text(encoding="utf-8").strip()
    failure = failure_in(sys.stdin.buffer.read(1 << 20), test)
    for name in ("teammessage.txt", "judgemessage.txt"):
        Path(feedback, name).write_bytes(failure.encode(errors="replace"))
    return REJECT if failure else ACCEPT


if __name__ == "__main__":
    sys.exit(main())
