"""Add the flags of a package's features to a compiler's command, and explain a macro that none adds."""

import re
from collections.abc import Collection, Mapping

from runners.agent.packages.features import EVAL_MACRO, OWN_HEADERS

# Unlike with -I, a file of the package or of a team cannot replace a header of the system.
SEARCH_HERE = ("-idirafter", ".")

FLAGS: Mapping[str, Mapping[str, tuple[str, ...]]] = {
    EVAL_MACRO: {
        "c": ("-DEVAL",),
        "cpp": ("-DEVAL",),
        "csharp": ("-define:EVAL",),
        "pascal": ("-dEVAL",),
        "rust": ("--cfg", "EVAL"),
    },
    OWN_HEADERS: {"c": SEARCH_HERE, "cpp": SEARCH_HERE},
}
"""By feature, and then by the family of languages."""


def about_online_judge(name: str, text: bytes) -> str:
    """Return a line for the compiler's log if a source relies on the macro that many other judges define."""
    if not re.search(rb"\bONLINE_JUDGE\b", text) or re.search(rb"\bdefine[ \t]+ONLINE_JUDGE\b", text):
        return ""
    return f"{name} asks for ONLINE_JUDGE, which is not defined here. Code that is meant for your own computer runs here too.\n"


def flags_for(features: Collection[str], family: str) -> tuple[str, ...]:
    wanted = [by_family for feature, by_family in FLAGS.items() if feature in features]
    return tuple(flag for by_family in wanted for flag in by_family.get(family, ()))
