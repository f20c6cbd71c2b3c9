"""The app's periodic work. Every command imports this, so keep it light."""

from config.shared.registry import PERIODIC, Every, Periodic
from contests.models import PracticeCopy


def _follow_originals() -> None:
    if not PracticeCopy.objects.exists():
        return
    # It imports all that copies and changes a contest, and many sites have no copy.
    from contests.practice.copies import follow_originals  # noqa: PLC0415

    follow_originals()


PERIODIC.add(Periodic(Every.MINUTE, _follow_originals, "updating copies for practice"))
