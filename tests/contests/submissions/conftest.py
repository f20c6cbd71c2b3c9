from tests.support.pages.site import files_apart
from tests.support.scenes.people import admin

__all__ = ["admin", "files_apart"]
