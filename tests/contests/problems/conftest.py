from tests.support.site import files_apart

__all__ = ["files_apart"]
