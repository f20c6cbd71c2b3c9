"""A small hall: one problem, one lane, runners that may judge it, and words for what happens to them."""

from tests.support.queue import box_1, box_2, hall

__all__ = ["box_1", "box_2", "hall"]
