"""Arguments as ICPC packages write them: one string of words in the legacy format, a list of strings in 2025-09. Pure."""

from typing import Any

from runners.agent.packages.icpc.generating_script import words_of_command
from runners.agent.rules.validation import Reading

MAX_LENGTH = 100_000
"""`shlex` needs a time that grows with the square of a word's length."""


def words(value: Any, where: str, reading: Reading) -> list[str]:
    """Of a string, its words as a shell takes them; of a list, its strings. A number in it is taken for how it is written."""
    if isinstance(value, str) and len(value) > MAX_LENGTH:
        reading.fault(where, f"has more than {MAX_LENGTH:,} characters")
        return []
    if isinstance(value, str):
        return words_of_command(value)
    listed = [] if value is None else value if isinstance(value, list) else [value]
    for item in listed:
        if not isinstance(item, str | int | float) or isinstance(item, bool) or "\0" in str(item):
            reading.fault(where, "must be a list of strings")
            return []
    return [str(item) for item in listed]
