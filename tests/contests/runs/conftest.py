"""A class whose pupils can run programs."""

from tests.support.runs import lesson, workshop

__all__ = ["lesson", "workshop"]
