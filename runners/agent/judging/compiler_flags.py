"""What a package's features add to a compiler's command."""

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


def flags_for(features: Collection[str], family: str) -> tuple[str, ...]:
    wanted = [by_family for feature, by_family in FLAGS.items() if feature in features]
    return tuple(flag for by_family in wanted for flag in by_family.get(family, ()))
