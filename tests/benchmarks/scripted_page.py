"""The pauses of a team's open page, as in contests/static/site/live.js."""

import random

SILENCE = 40
LONGEST_STREAM_PAUSE = 40


def stream_pause(failures: int, spread: float) -> float:
    """Return the seconds until a page asks for its stream again."""
    half: float = min(3**failures, LONGEST_STREAM_PAUSE) / 2
    return half + random.random() * max(half, spread)
