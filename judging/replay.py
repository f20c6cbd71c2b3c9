"""The earlier name of `judging.ledger.replay`, for programs that were written against the first release."""

from judging.ledger.replay import Delivery as Handout
from judging.ledger.replay import (
    Difference,
    Divergence,
    Judgement,
    Kind,
    Place,
    Seal,
    State,
    StoredJob,
    Tables,
    Tale,
    ThreadColumns,
    apply,
    claimable,
    compare,
    replay,
    settled,
)
from judging.ledger.replay.__main__ import main

__all__ = [
    "Difference",
    "Divergence",
    "Handout",
    "Judgement",
    "Kind",
    "Place",
    "Seal",
    "State",
    "StoredJob",
    "Tables",
    "Tale",
    "ThreadColumns",
    "apply",
    "claimable",
    "compare",
    "replay",
    "settled",
]

if __name__ == "__main__":
    raise SystemExit(main())
