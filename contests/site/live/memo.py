"""Rendered parts that many open pages share, remembered for a while."""

import random
import time
from collections.abc import Callable, Hashable

LIFE_SECONDS = (30, 60)
"""A logo or a country can change without a key changing. Each life has another length, so that they do not all end at once."""
CLEANING_SECONDS = 10


class Memo:
    """Texts by key. It forgets them only in `clean`."""

    def __init__(self) -> None:
        self._texts: dict[Hashable, tuple[str, float]] = {}
        self._cleaned_at = time.monotonic()

    def get(self, key: Hashable, render: Callable[[], str]) -> str:
        """Return the text of this key. `render` makes it if there is none."""
        found = self._texts.get(key)
        if found is None:
            found = self._texts[key] = render(), time.monotonic() + random.uniform(*LIFE_SECONDS)
        return found[0]

    def clean(self) -> None:
        """Forget the texts that are too old."""
        now = time.monotonic()
        if now - self._cleaned_at >= CLEANING_SECONDS:
            self._texts = {key: found for key, found in self._texts.items() if found[1] > now}
            self._cleaned_at = now
