"""`assize toolchain`: add, list or delete the compilers that the site gives to its runners."""

from contextlib import ExitStack
from pathlib import Path
from typing import Any

from django.core.files import File
from django.core.management.base import BaseCommand, CommandError, CommandParser
from django.db import connection
from django.template.defaultfilters import filesizeformat

from contests.features.toolchains import managing
from contests.features.toolchains.building import build_telling
from contests.tasks import TryAgain
from judging.errors import Refusal
from judging.models import Toolchain
from runners.models import Architecture


class Command(BaseCommand):
    help = "Add, list or delete the compilers that the site gives to its runners. `add` waits until the toolchain is ready."

    def add_arguments(self, parser: CommandParser) -> None:
        parser.add_argument("action", choices=["add", "list", "delete"])
        parser.add_argument("name", nargs="?", metavar="NAME", help="with add: a language, such as python3; with delete: a key")
        parser.add_argument("packages", nargs="*", metavar="PACKAGE", help="of conda-forge, the compiler first (default: the usual ones)")
        for architecture in Architecture.values:
            parser.add_argument(f"--{architecture}", type=Path, metavar="FILE", help="an archive, in place of packages")
        parser.add_argument("--release", default="", metavar="VERSION", help="with an archive: the version of its compiler")

    def handle(self, *, action: str, name: str | None, packages: list[str], release: str, **options: Any) -> None:
        archives = {each: options[each] for each in Architecture.values if options[each]}
        if (action == "list") != (name is None):
            raise CommandError("Write `toolchain add LANGUAGE`, `toolchain list` or `toolchain delete KEY`.")
        if action != "add" and (packages or archives or release):
            raise CommandError("Packages, archives and --release belong to `toolchain add`.")
        # A database that cannot be reached is then explained in a sentence.
        connection.ensure_connection()
        try:
            if name is None:
                self._list()
            elif action == "add":
                self._add(managing.require_language(name), packages, archives, release)
            else:
                self.stdout.write(f"{managing.delete(name)} is deleted.")
        except (Refusal, TryAgain, OSError) as error:
            raise CommandError(str(error)) from error

    def _list(self) -> None:
        toolchains = Toolchain.objects.prefetch_related("archives__file")
        for toolchain in toolchains:
            self._describe(toolchain)
        if not toolchains:
            self.stdout.write("The site has no toolchain.")

    def _describe(self, toolchain: Toolchain) -> None:
        sizes = [f"{each.architecture}: {filesizeformat(each.file.size_bytes)}" for each in toolchain.archives.all()]
        words = [toolchain.key, toolchain.state, toolchain.title, *sizes, toolchain.failure or toolchain.progress]
        self.stdout.write("  ".join(words).strip())

    def _add(self, language: str, packages: list[str], paths: dict[str, Path], release: str) -> None:
        """Build it in this process, so that the site need not be running."""
        with ExitStack() as opened:
            archives = {name: File(opened.enter_context(path.open("rb"))) for name, path in paths.items()}
            key = managing.draft(language, packages=packages, version=release, archives=archives).key
        try:
            build_telling(key, language, self._show)
        except BaseException:
            managing.delete(key)
            raise
        finally:
            self._show("")
        toolchain = Toolchain.objects.filter(key=key).first()
        if toolchain is None:
            raise CommandError("The toolchain was deleted while it was built.")
        self._describe(toolchain)

    def _show(self, progress: str) -> None:
        if self.stdout.isatty():
            self.stdout.write(f"\r\x1b[K{progress}", ending="")
            self.stdout.flush()
