"""`manage.py work`: run background tasks."""

import gc
import signal
from typing import Any

from django.core.management.base import BaseCommand

from config.shared.apps import load_pages_and_hooks
from contests.tasks import processes
from contests.tasks.worker import Worker


class Command(BaseCommand):
    help = "Run background tasks until stopped. Every server starts one such worker by itself."
    # They would load every page's code, which no task needs.
    requires_system_checks = ()

    def handle(self, **_: Any) -> None:
        processes.lower_priority()
        # Tasks use them. Each runs in a forked process, which would import them anew.
        load_pages_and_hooks()
        processes.connect_without_pool()
        worker = Worker()
        for number in (signal.SIGTERM, signal.SIGINT):
            signal.signal(number, lambda *_: worker.stop())
        # A task's garbage collector would otherwise write to all inherited objects, and so copy them.
        gc.freeze()
        worker.run()
