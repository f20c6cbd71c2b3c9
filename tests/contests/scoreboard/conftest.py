"""A public contest with one problem and two teams, seen through the pages."""

from tests.support.site import cup, files_apart

__all__ = ["cup", "files_apart"]
