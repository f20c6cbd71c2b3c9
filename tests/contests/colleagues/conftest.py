from tests.support.operators import admin, client, houses
from tests.support.site import cup, files_apart

__all__ = ["admin", "client", "cup", "files_apart", "houses"]
