"""PURE: what the ledger says happened, worked out again by the published rules.

Standard library only: no Django, no database, no clock, no randomness. `python -m judging.ledger.replay FILE` replays an
exported ledger wherever there is a Python.
"""

from judging.ledger.replay.compare_tables import Seal, StoredJob, Tables, ThreadColumns, compare, settled
from judging.ledger.replay.replay import apply, claimable, replay
from judging.ledger.replay.state import Difference, Divergence, Judgement, Kind, LeaseRow, Place, State, Tale
