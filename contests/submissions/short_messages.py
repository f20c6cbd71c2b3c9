"""Shorten a compiler's messages to one line number, for a problem that hides its programs' output.

No word of the compiler is kept: a program can make it quote an included file anywhere, even as a file's name.
"""

import re
from pathlib import PurePosixPath

from django.utils.translation import gettext as _

from contests.problems.statements import statement_of
from judging.models import ProblemVersion
from runners.agent.rules.hidden_code import BEFORE_LINE, ERROR_ELSEWHERE, NAME_TAKEN

SANDBOX_FOLDER = re.compile(r"(?<![\w/.])/box/(?:\./)?")
# A file of the same name in another folder is a library's. A runner without a sandbox names its own folder before "./".
BEFORE_NAME = r"(?:(?<![\w./-])\"?(?:\./)?|(?<=/\./))"
PLACE = re.compile(rf"{BEFORE_NAME}(?P<file>[\w+-]{{1,100}}\.\w{{1,10}}){BEFORE_LINE}(?P<line>[1-9][0-9]{{0,4}})\b")


def without_sandbox_folder(text: str) -> str:
    """Return a compiler's or a program's messages with the plain names of the team's files."""
    return SANDBOX_FOLDER.sub("", text)


def in_readers_language(log: str) -> str:
    """Translate a runner's own sentences about hidden code."""
    translated = _("Your code does not fit the hidden code around it. Check its names, its parameters and its brackets.")
    name_taken = _("The hidden code around yours uses this name too. Choose another name, or remove the line.")
    return log.replace(ERROR_ELSEWHERE, translated).replace(NAME_TAKEN, name_taken)


def shortened(log: str, version: ProblemVersion | None) -> str:
    """Return a sentence on a failed compilation. It names the line of the first error, unless that is in an included file."""
    lines = without_sandbox_folder(log).splitlines()
    # Warnings can come first. Some compilers do not call an error by that name.
    errors = [line for line in lines if "error" in line.casefold()]
    place = next(filter(None, map(PLACE.search, [*errors, *lines])), None)
    included = statement_of(version).included if version else ()
    if place is None or place["file"] in {PurePosixPath(name).name for name in included}:
        return _("This problem hides the compiler's messages.")
    return _("The first error is in line %(line)s. This problem hides the rest of the compiler's messages.") % {"line": place["line"]}
