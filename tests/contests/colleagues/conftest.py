from tests.support.operators import client
from tests.support.site import files_apart

__all__ = ["client", "files_apart"]
