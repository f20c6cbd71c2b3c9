"""The three ways in which following a primary can fail."""

from judging.errors import Refusal


class Unusable(Refusal):
    """One object of the feed cannot be used. It is tried again later."""


class Disconnected(Exception):
    """The primary does not answer now."""


class CannotFollow(Exception):
    """Trying again will not help: the operator has to act."""
