from tests.support.people import admin
from tests.support.site import files_apart

__all__ = ["admin", "files_apart"]
