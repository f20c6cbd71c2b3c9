"""PURE: find the first lines of a source that a language takes only at the top of a file, such as Java's imports."""

import re

# Groups repeat within (?>…), because Python before 3.11.5 gets `(…)*+` wrong.
# No comment may have a backslash: Java and C can end or continue one by that, and so make a comment of the hidden code.
_COMMENT = r"(?://[^\n\\]*+|/\*(?>(?:[^*\\]|\*(?!/))*)\*/)"
_BLANK = rf"(?>(?:\s|{_COMMENT})*)"
_END = rf"[ \t]*+(?:{_COMMENT}[ \t]*+)?\n"

_PYTHON_BLANK = r"(?>(?:[ \t]*+(?:#[^\n]*+)?\n)*)"
_DOCSTRING = r"""(?:"{3}(?>(?:[^"\\]|\\[\s\S]|"(?!""))*)"{3}|'{3}(?>(?:[^'\\]|\\[\s\S]|'(?!''))*)'{3})"""
_FUTURE = r"from[ \t]+__future__[ \t]+import[ \t]*+(?:\([\w\s,]*+\)|[\w \t,]++)[ \t]*+(?:#[^\n]*+)?\n"


def _lines_of(statement: str) -> re.Pattern[str]:
    return re.compile(rf"(?>(?:{_BLANK}(?>(?:{statement}[ \t]*+)+){_END})+)")


_INCLUDES = _lines_of(r"(?:#[ \t]*+include[ \t]*+<[\w./+]++>|using[ \t]+namespace[ \t]+std[ \t]*+;)")
FIRST_LINES = {
    "python": re.compile(rf"{_PYTHON_BLANK}(?:{_DOCSTRING})?(?>(?:{_PYTHON_BLANK}{_FUTURE})+)"),
    "java": _lines_of(r"(?:import|package)[ \t][\w \t.*$]++;"),
    "kotlin": _lines_of(r"(?:import|package)[ \t][\w \t.*]++;?"),
    "csharp": _lines_of(r"using[ \t]+(?:static[ \t]+)?[\w.]++[ \t]*+;"),
    "c": _INCLUDES,
    "cpp": _INCLUDES,
}
"""By the family of languages."""

PACKAGE_LINE = _lines_of(r"package[ \t][\w \t.$]++;?")
WITH_PACKAGES = frozenset({"java", "kotlin"})


def moved_lines(code: str, family: str, *, before: str) -> str:
    """Return the beginning of a team's code that must stand above the hidden code `before` it."""
    pattern = FIRST_LINES.get(family)
    # An include works anywhere outside braces, and the hidden code may define something for it.
    if pattern is None or (pattern is _INCLUDES and before.count("{") <= before.count("}")):
        return ""
    found = pattern.match(code)
    return found[0] if found else ""


def package_line(code: str, family: str) -> str:
    """Return the beginning of a source that must stand even above the imports."""
    found = PACKAGE_LINE.match(code) if family in WITH_PACKAGES else None
    return found[0] if found else ""
