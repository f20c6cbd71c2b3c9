"""PURE: the digest of a judge's code.

A result has it at the end of its runner's version, which the ledger seals and erasing keeps.
"""

import re

MARK = "+judge."
DIGITS = 16
_VERSION_LENGTH = 64 - len(MARK) - DIGITS


def short_digest(reported: object) -> str:
    """Return the start of a SHA-256. Anything else counts as missing, and gives an empty text."""
    if isinstance(reported, str) and re.fullmatch("[0-9a-fA-F]{64}", reported):
        return reported[:DIGITS].lower()
    return ""


def with_digest(runner_version: str, reported: object) -> str:
    digest = short_digest(reported)
    return f"{runner_version[:_VERSION_LENGTH]}{MARK}{digest}" if digest else runner_version
