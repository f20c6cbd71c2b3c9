"""A class whose pupils can run programs."""

from tests.support.runs import lesson

__all__ = ["lesson"]
