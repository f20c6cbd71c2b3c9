"""The earlier name of `queue_contract.channel`, for programs that were written against the first release."""

from queue_contract.channel import GRACE, HEARTBEAT, LEASE, ChannelClient, Heard, Run, Silence

__all__ = ["GRACE", "HEARTBEAT", "LEASE", "ChannelClient", "Heard", "Run", "Silence"]
