"""Error messages of `backup` and `restore`."""

from collections.abc import Iterator
from contextlib import contextmanager

from django.core.management import CommandError
from psycopg.errors import UndefinedTable

from config.launcher import launch
from judging.text import many

NAMES_SHOWN = 20


@contextmanager
def explained(what: str) -> Iterator[None]:
    """Turn every failure into a sentence: each kind of storage has its own exceptions. `--traceback` shows the rest."""
    try:
        yield
    except CommandError:
        raise
    except UndefinedTable as error:
        raise CommandError(f"{error.diag.message_primary}\n{launch.NO_TABLES}") from error
    except Exception as error:
        raise CommandError(f"{what}: {str(error).strip()}") from error


def lost_files(names: list[str], remedy: str) -> CommandError:
    more = ["…"] if len(names) > NAMES_SHOWN else []
    return CommandError(
        "\n".join([f"Missing or damaged in the storage: {many(len(names), 'file')}. {remedy}", *names[:NAMES_SHOWN], *more])
    )
