"""A contest with one problem and two teams."""

from tests.support.site import cup

__all__ = ["cup"]
