"""The cases of the contract, a class for each chapter of the documents; `QueueContract` is all of them.

`ChannelContract` is the second part, for a store with a runner channel. `NeedsContract` is the third, for one whose jobs
need something of a runner or wait for another job.
"""

from queue_contract.cases.channel_heartbeats import Beating, Limited, Resuming, Silent
from queue_contract.cases.channel_outcomes import Ending, Overriding, Processing
from queue_contract.cases.claims import Claiming, GoingElsewhere, Ordering, Recovering
from queue_contract.cases.deleted_submissions import Deleting
from queue_contract.cases.dependent_jobs import CarryingOver, Generating, GivingWay, Lending
from queue_contract.cases.events import Sharing
from queue_contract.cases.job_needs import Explaining, Fitting, Running, TakingTurns
from queue_contract.cases.leases import Holding
from queue_contract.cases.operator_actions import Operating, Rejudging
from queue_contract.cases.races import Racing
from queue_contract.cases.reports import Reporting
from queue_contract.cases.restarts import Lasting, Reclaiming
from queue_contract.cases.returned_jobs import Returning
from queue_contract.cases.submissions import Submitting

__all__ = ["ChannelContract", "NeedsContract", "QueueContract"]


class QueueContract(
    Submitting,
    Claiming,
    Ordering,
    GoingElsewhere,
    Recovering,
    Holding,
    Returning,
    Reporting,
    Rejudging,
    Operating,
    Deleting,
    Racing,
    Lasting,
    Reclaiming,
):
    """Everything a run queue must do. Subclass it and give it a `store` fixture: docs/develop/queue-contract.md says how."""


class ChannelContract(Beating, Resuming, Limited, Silent, Ending, Processing, Overriding):
    """Everything the runner channel asks of a queue, on top of that; clients of its store are `ChannelClient`s."""


class NeedsContract(Fitting, Explaining, TakingTurns, Sharing, Running, Lending, Generating, CarryingOver, GivingWay):
    """Everything that languages, versions, runs and generating ask of a queue. Its store is a `NeedsStore`."""
