"""`manage.py bench`: how fast this installation's server and machine let Assize be."""

import json
import os
import sys
from pathlib import Path
from typing import Any

from django.conf import settings
from django.core.management.base import BaseCommand, CommandParser


class Command(BaseCommand):
    """Measures in a database of its own on the configured server, which is dropped afterwards."""

    help = "Measure scenarios beside their floors and print the ratios. Needs the right to create a database."
    requires_system_checks = []

    def add_arguments(self, parser: CommandParser) -> None:
        """Add the options: the scenarios, their size, the file for the JSON."""
        parser.add_argument("scenario", nargs="*", help="those of tests/benchmarks/scenarios.py; all when none is named")
        parser.add_argument(
            "--small",
            dest="size",
            action="store_const",
            const="small",
            help="minutes: proves that it runs, no more",
        )
        parser.add_argument("--full", dest="size", action="store_const", const="full", help="a million jobs, ten thousand waits")
        parser.add_argument("--durable", action="store_true", help="let commits wait for the disk, as an installation's do")
        parser.add_argument("--json", dest="file", type=Path, metavar="FILE", help="write the figures there too")

    def handle(self, *_: Any, **options: Any) -> None:
        """Become the program in tests/benchmarks, which only a checkout has."""
        asked = json.dumps({name: options[name] for name in ("scenario", "size", "durable", "file")}, default=str)
        path = os.pathsep.join(filter(None, [str(settings.BASE_DIR), os.environ.get("PYTHONPATH")]))
        os.execve(sys.executable, [sys.executable, "-P", "-m", "tests.benchmarks", asked], os.environ | {"PYTHONPATH": path})
