"""Fixtures for the Contest API."""

from tests.support.site import cup

__all__ = ["cup"]
