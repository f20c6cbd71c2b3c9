"""When two logins are the same: case, Unicode form and surrounding spaces make no difference."""

import unicodedata

MAX_TYPED = 600
"""A login has at most 150 characters, and a letter can be typed as four. Normalizing a much longer text is slow."""

DOTLESS_I, DOTTED_I = "\u0131", "i\u0307"


def key_of(login: str) -> str:
    """Return the text that all spellings of this login share."""
    if len(login) > MAX_TYPED:
        return login
    folded = unicodedata.normalize("NFKD", login).casefold()
    # Turkish pairs I with the dotless letter and other languages with i, so all four are one letter.
    folded = folded.replace(DOTLESS_I, "i").replace(DOTTED_I, "i")
    return unicodedata.normalize("NFC", folded).strip()
