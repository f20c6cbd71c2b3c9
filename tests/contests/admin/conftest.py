from tests.support.operators import admin, client, held, houses, judged, staff
from tests.support.site import cup

__all__ = ["admin", "client", "cup", "held", "houses", "judged", "staff"]
