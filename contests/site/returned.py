"""Say in a learner's words what became of a call of a function. The driver that the problem includes has written it down."""

import ast
import re
from contextlib import suppress
from dataclasses import dataclass

from django.utils.translation import gettext as _

from contests.site.differences import Excerpt
from runners.agent.rules.verdicts import Verdict

REASON = re.compile(r"# ([a-z]+)((?: \w+)*)\n")
"""The first line of an output that is not just a value."""

WITH_VALUE = frozenset({"", "printed", "object"})
LONGEST_QUOTED = 60
LONGEST_PARSED = 2000


@dataclass(frozen=True, slots=True)
class CallResult:
    """`returned` is None if the call did not come back. `error` then has the lines of the team's code at which it ended."""

    explanation: str
    returned: Excerpt | None
    printed: Excerpt
    error: str = ""


def call_result(status: str, *, expected: Excerpt | None, output: Excerpt, error: Excerpt) -> CallResult:
    """Read what a program wrote in a test with this status. `expected` is None if there is no such value to show."""
    if status == Verdict.TIME_LIMIT:
        return CallResult(_("Your function did not return in time. Look for a loop that never ends."), None, error)
    if status == Verdict.MEMORY_LIMIT:
        return CallResult(_("Your function needed too much memory."), None, error)
    found = REASON.match(output.text)
    reason, names = (found[1], found[2].split()) if found else ("", [])
    details = output._replace(text=output.text[found.end() if found else 0 :])
    if reason not in WITH_VALUE:
        printed = error._replace(text=error.text.removesuffix(details.text))
        # Python's own words on a missing name would only repeat the explanation.
        return CallResult(_why_no_value(reason, names), None, printed, "" if names else details.text)
    if not details.text:
        return CallResult("", None, error)
    returned = details._replace(text=details.text.removesuffix("\n"))
    explanation = "" if status == Verdict.ACCEPTED else _about_value(reason, returned, expected)
    return CallResult(explanation, returned, error)


def _why_no_value(reason: str, names: list[str]) -> str:
    if len(names) > 1:
        words = _("Your code has no function called %(name)s. It has %(other)s: check the spelling.")
        return words % {"name": names[0], "other": names[1]}
    if names:
        return _("Your code has no function called %(name)s. Define it with def, at the start of a line.") % {"name": names[0]}
    return {
        "arguments": _("The call does not fit the parameters of your function."),
        "call": _("Python cannot read this call. Type the name of your function, and its arguments in brackets."),
        "exit": _("Your code ended the program. Use return to give back a value."),
        "input": _("Your code reads input, but there is none. A function gets its values as parameters."),
    }.get(reason) or _("Your code stopped with an error.")


def _about_value(reason: str, returned: Excerpt, expected: Excerpt | None) -> str:
    if reason == "printed":
        return _("Your function printed but returned nothing. Use return instead of print.")
    if reason == "object":
        words = _("Your function returned an object of the type %(type)s, which a test cannot compare.")
        return words % {"type": returned.text.strip("<>")[:LONGEST_QUOTED]}
    if expected is None:
        return ""
    if returned.text == "None":
        return _("Your function returned nothing. Is a return missing?")
    return _difference(expected.text.strip(), returned.text)


def _difference(expected: str, returned: str) -> str:
    types = {"expected": _type_of(expected), "returned": _type_of(returned)}
    if all(types.values()) and len(set(types.values())) == 2 and set(types.values()) != {"int", "float"}:
        return _("Expected a value of the type %(expected)s, but your function returned one of the type %(returned)s.") % types
    if max(len(expected), len(returned)) > LONGEST_QUOTED:
        return _("Your function returned another value than the expected one.")
    return _("Expected %(expected)s, but your function returned %(returned)s.") % {"expected": expected, "returned": returned}


def _type_of(text: str) -> str:
    """Return Python's name for the type of a literal; empty if that is not known."""
    if len(text) <= LONGEST_PARSED and text != "None":
        with suppress(SyntaxError, ValueError, TypeError, OverflowError, MemoryError, RecursionError):
            return type(ast.literal_eval(text)).__name__
    return ""
