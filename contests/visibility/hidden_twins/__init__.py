"""Hide a problem from those readers from whom another contest of the organizer keeps it secret.

Two contests' problems are *twins* if they are the same problem. *Here* is the contest that a reader
has opened, and *there* is the one with the secret. A reader is a team, or with None a visitor.

A reader keeps what it could read just before the secret began. For example, a class has a problem
open on Monday, and on Tuesday the teacher copies it into Friday's exam. The pupils keep it in the
class. But if the class opens it only on Wednesday, it is hidden there until the exam is over.
Joining a contest takes no problem from one in which the team had a place already.

The ledger tells what both contests showed at that moment. So it does not matter what has changed
since: a dialog, an import, a new team or the clock.

- `pairs.py` finds twins.
- `past.py` reads a contest as it was at an earlier moment.
- `uses.py` finds the moment at which a secret began, and describes the result.
- `search.py` has the rule: `_for_each_reader` for visitors, and `_decide` for each reader.
"""

from contests.visibility.hidden_twins.pairs import OWN_PROBLEMS, sharing_secrets, twins_among
from contests.visibility.hidden_twins.past import JUST_BEFORE, past_of
from contests.visibility.hidden_twins.search import (
    ALLOW,
    secret_lanes,
    secret_lanes_of,
    secret_twins,
    upgraded_at,
)
from contests.visibility.hidden_twins.uses import SecretTwin
