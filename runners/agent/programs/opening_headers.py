"""The standard headers that a C++ source includes before it says anything else.

Nothing of the source can change what these declare, and their order does not matter. So any of them can be compiled beforehand.
"""

import re

ALL_HEADERS = "bits/stdc++.h"

CPP_HEADERS = """
    algorithm any array atomic bit bitset charconv chrono compare complex concepts condition_variable deque exception forward_list
    fstream functional future initializer_list iomanip ios iosfwd iostream istream iterator limits list locale map memory mutex new
    numbers numeric optional ostream queue random ranges ratio regex set span sstream stack stdexcept streambuf string string_view
    system_error thread tuple type_traits typeindex typeinfo unordered_map unordered_set utility valarray variant vector
"""
C_HEADERS = "assert ctype errno fenv float inttypes limits locale math signal stdarg stddef stdint stdio stdlib string time wchar wctype"
"""Not `complex.h` or `tgmath.h`, whose macros can change the headers that follow."""

STANDARD_HEADERS = frozenset(
    [ALL_HEADERS, *CPP_HEADERS.split(), *(f"c{name}" for name in C_HEADERS.split()), *(f"{name}.h" for name in C_HEADERS.split())]
)

COMMENT = rb"//[^\r\n]*|/\*.*?\*/"
INCLUDE = re.compile(rb'(?>(?:[ \t\r\n]|%b)*)#[ \t]*include[ \t]*(?:<([\w./+]+)>|"([\w./+]+)")' % COMMENT, re.DOTALL)
END_OF_LINE = re.compile(rb"(?>(?:[ \t]|%b)*)[\r\n]" % COMMENT, re.DOTALL)

JOINED_LINES = re.compile(rb"(?:\\|\?\?/)[ \t\f\v\0]*[\r\n]")
"""These can move the end of a comment, so reading stops at the first."""


def opening_headers(source: bytes) -> list[str]:
    """Return the standard headers that have only comments and other standard headers before them."""
    text = JOINED_LINES.split(source, maxsplit=1)[0]
    headers = []
    position = 0
    while include := INCLUDE.match(text, position):
        name = (include[1] or include[2]).decode()
        if name not in STANDARD_HEADERS:
            break
        headers.append(name)
        # GCC ignores a second `#include` in the same line.
        end = END_OF_LINE.match(text, include.end())
        if end is None:
            break
        position = end.end()
    return headers
