"""PURE: stored reasons in the words of the operators' pages."""

import re

from judging.rules.states import Cause

_GIVEN_UP = re.compile(r"Given up after (\d+) deliveries: (.*)", re.DOTALL)
_CAUSES: dict[str, str] = {Cause.UNDONE: "lease undone", Cause.EXHAUSTED: "leases used up"}


def reworded(reason: str | None) -> str:
    """Return the reason of a job or of a failed lease as operators read it.

    The ledger holds a digest of each stored reason, so those keep the word "delivery". What a person or a runner wrote stays as it is.
    """
    if given_up := _GIVEN_UP.fullmatch(reason or ""):
        count, cause = given_up.groups()
        leases = "1 lease" if count == "1" else f"{count} leases"
        return f"Given up after {leases}: {_CAUSES.get(cause, cause)}"
    return _CAUSES.get(reason or "", reason or "")
