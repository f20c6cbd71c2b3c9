"""The `assize` command. `manage.py` and `python -m config` lead here too."""

import os
import sys

if sys.platform != "linux":
    sys.exit("Assize runs on Linux only: use WSL 2 on Windows, and a Linux virtual machine on macOS or another system.")

from django.core.exceptions import ImproperlyConfigured
from django.core.management import execute_from_command_line
from django.db import OperationalError, ProgrammingError

from config import launch


def main() -> None:
    """Settle what Django cannot, then hand over to it."""
    launch.prepare(sys.argv[1:])
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "config.settings")
    try:
        execute_from_command_line([launch.COMMAND, *sys.argv[1:]])
    except ImproperlyConfigured as error:
        sys.exit(str(error))
    except OperationalError as error:
        sys.exit(launch.unreachable(error))
    except ProgrammingError as error:
        if launch.without_tables(error):
            sys.exit(launch.NO_TABLES)
        raise


if __name__ == "__main__":
    main()
