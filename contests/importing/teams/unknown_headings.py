"""Tell whether the first row of a table may be headings that Assize does not know. The director is then asked."""

import re
from collections.abc import Sequence

from contests.importing.teams.columns import mentions_heading

DIGIT_OR_ADDRESS = re.compile(r"[\d@]")
PLAIN_LOGIN = re.compile(r"[a-z][a-z._-]*")


def may_be_headings(first: Sequence[str], others: Sequence[Sequence[str]]) -> bool:
    """Return True unless `first` looks like a team. A table without headings begins with a login, or has only names."""
    if not others or DIGIT_OR_ADDRESS.search(first[0]):
        return False
    if all(DIGIT_OR_ADDRESS.search(row[0]) for row in others):
        return True
    if len(first) == 1:
        return _may_head_names(first[0], [row[0] for row in others])
    # Headings share one style. A login in lower case beside a name with a capital, as in "ada,Ada", does not.
    is_login_and_name = PLAIN_LOGIN.fullmatch(first[0]) and any(cell != cell.lower() or not cell.isascii() for cell in first[1:2])
    return not is_login_and_name


def _may_head_names(first: str, names: Sequence[str]) -> bool:
    """Any word can be a team's name, so only a colon or a known heading inside it raises a doubt."""
    if first.endswith(":"):
        return True
    return mentions_heading(first) and not any(map(mentions_heading, names))
