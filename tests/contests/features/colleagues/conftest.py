from tests.support.pages.site import files_apart
from tests.support.scenes.operators import client

__all__ = ["client", "files_apart"]
