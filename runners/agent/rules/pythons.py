"""The two interpreters of Python, and which sources only one of them can run."""

import re

CPYTHON, PYPY = PYTHONS = ("python3", "pypy3")

_NEEDS_CPYTHON = re.compile(
    rb"""
    \A\#!.*cpython
    | \b(?:from|import)\ .{0,200}?\b(?:numpy|scipy|pandas|tomllib|pairwise|batched|cbrt|exp2|sumprod|Self|TypeAlias)\b
    | \b(?:itertools\.(?:pairwise|batched)|math\.(?:cbrt|exp2|sumprod))\b
    | \.bit_count\(
    | \b(?:bisect|insort)\w{0,6}\(.{0,200}?key\ *=
    | \b(?:zip|dataclass)\(.{0,200}?\b(?:strict|slots|kw_only)\ *=
    | ^[ \t]*match\b.{1,200}:\s*(?:\#|$)
    """,
    re.MULTILINE | re.VERBOSE,
)
_UNION_IN_SIGNATURE = re.compile(rb"^[ \t]*def .{1,200}?\| ?(?:None|int|float|str|bool|list|tuple|dict|set)\b", re.MULTILINE)
_NEWER_FUNCTIONS = {b"itertools": (b"pairwise", b"batched"), b"math": (b"cbrt", b"exp2", b"sumprod")}
_LAZY_ANNOTATIONS = b"from __future__ import annotations"


def needs_cpython(source: bytes) -> bool:
    """Return True if a source uses what Debian 12's PyPy lacks: compiled libraries, and the additions since Python 3.10."""
    if _LAZY_ANNOTATIONS not in source and _UNION_IN_SIGNATURE.search(source):
        return True
    return _NEEDS_CPYTHON.search(source) is not None or _calls_newer_function(source)


def _calls_newer_function(source: bytes) -> bool:
    """`import *` brings a function without naming it."""
    imported = [names for module, names in _NEWER_FUNCTIONS.items() if b"from %s import *" % module in source]
    return any(name + b"(" in source and b"def " + name not in source for names in imported for name in names)
