"""The earlier name of `config.server.app`, for programs that were written against the first release."""

from config.server.app import Application as Front
from config.server.app import may_wait

__all__ = ["Front", "may_wait"]
