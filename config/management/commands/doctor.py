"""`assize doctor`: what is wrong with this installation, and the remedy."""

from argparse import ArgumentParser
from typing import Any

from django.core import checks
from django.core.management.base import BaseCommand, CommandError

from config.launcher.launch import add_data_option
from config.operations.doctor.registry import CHECKS, REQUIRES, registry


class Command(BaseCommand):
    help = f"Check this installation: {', '.join(CHECKS)}. Run it as the site's user, with the site's settings."
    requires_system_checks = ()

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("--fail-level", choices=["ERROR", "WARNING"], default="ERROR", help="exit with 1 from this level on (ERROR)")
        add_data_option(parser)

    def handle(self, *, fail_level: str, **_: Any) -> None:
        registered = registry()
        broken: set[str] = set()
        failed = []
        for tag in CHECKS:
            if REQUIRES.get(tag, set()) & broken:
                broken.add(tag)
                self.stdout.write(f"skipped  {tag}")
                continue
            findings = [finding for finding in registered.run_checks(tags=[tag]) if not finding.is_silenced()]
            self._show(tag, findings)
            if any(finding.is_serious() for finding in findings):
                broken.add(tag)
            if any(finding.is_serious(getattr(checks, fail_level)) for finding in findings):
                failed.append(tag)
        if failed:
            raise CommandError(f"Not in order: {', '.join(failed)}.")

    def _show(self, tag: str, findings: list[checks.CheckMessage]) -> None:
        if not any(finding.is_serious(checks.WARNING) for finding in findings):
            self.stdout.write(f"{self.style.SUCCESS('ok')}       {tag}")
        for finding in findings:
            level = self.style.ERROR("ERROR  ") if finding.is_serious() else self.style.WARNING("WARNING")
            if not finding.is_serious(checks.WARNING):
                level = "note   "
            self.stdout.write(f"{level}  {tag}: {' '.join(finding.msg.split())}")
            if finding.hint:
                self.stdout.write(f"         Remedy: {finding.hint}")
