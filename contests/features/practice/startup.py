"""The app's periodic work. Every command imports this, so keep it light."""

from config.shared.registry import PERIODIC, Every, Periodic
from contests.models import PracticeCopy

# It imports all that copies and changes a contest, and many sites have no copy.
lazy from contests.features.practice.copies import follow_originals


def _follow_originals() -> None:
    if not PracticeCopy.objects.exists():
        return
    follow_originals()


PERIODIC.add(Periodic(Every.MINUTE, _follow_originals, "updating copies for practice"))
