from tests.support.pages.site import files_apart

__all__ = ["files_apart"]
