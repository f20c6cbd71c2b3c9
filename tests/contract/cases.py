"""The earlier name of `queue_contract.cases`, for programs that were written against the first release."""

from queue_contract.cases import ChannelContract, QueueContract

__all__ = ["ChannelContract", "QueueContract"]
