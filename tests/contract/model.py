"""The earlier name of `queue_contract.model`, for programs that were written against the first release."""

from queue_contract.model import Model

__all__ = ["Model"]
