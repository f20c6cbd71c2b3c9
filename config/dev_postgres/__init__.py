"""A private PostgreSQL for the demo, the tests and an installation on one machine.

Whoever needs it calls `ensure`; the server runs while at least one process holds it and stops with the last one,
however that one ends. It listens on a socket in a private directory and on no network port.
"""

from config.dev_postgres.lifetime import destroy, ensure, export, release, revive, running
from config.dev_postgres.os_user import Impossible
