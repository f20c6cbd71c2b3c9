"""What `manage.py bench` becomes. Its one argument is that command's options, as JSON."""

import json
import signal
import sys
from pathlib import Path

import django
import psycopg
from django.core.management import CommandError
from django.db import DatabaseError, OperationalError

from config.launcher import launch


def say(line):
    print(line, flush=True)  # noqa: T201


def measure(*, scenario, size, durable, file):
    """Run each scenario in turn, and print its figures as they come."""
    from tests.benchmarks import tables
    from tests.benchmarks.scenarios import SCENARIOS, run
    from tests.benchmarks.size import SIZES

    size, names = SIZES[size or "medium"], dict.fromkeys(scenario or SCENARIOS)
    if unknown := set(names) - set(SCENARIOS):
        raise CommandError(f"No such scenario: {', '.join(sorted(unknown))}. There are: {', '.join(SCENARIOS)}.")
    say(tables.machine(durable=durable))
    figures = []
    for name in names:
        say(f"\n{name}: {SCENARIOS[name].sentence}")
        try:
            for figure in run(name, size, durable=durable):
                say(tables.line(figure))
                figures.append(figure)
        except (psycopg.Error, DatabaseError, OSError, RuntimeError) as error:
            raise CommandError(f"{name} could not be measured: {str(error).strip()}") from error
    if file:
        Path(file).write_text(json.dumps(tables.document(figures, size, durable=durable), indent=1) + "\n")


if __name__ == "__main__":
    # Stopped like this, too, it drops its database and ends its servers.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    launch.prepare(["benchmarks"])
    django.setup()
    try:
        measure(**json.loads(sys.argv[1]))
    except KeyboardInterrupt:
        sys.exit(130)
    except CommandError as error:
        sys.exit(f"CommandError: {error}")
    except OperationalError as error:
        sys.exit(launch.unreachable(error))
