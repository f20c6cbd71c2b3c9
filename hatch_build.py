"""Render the manual into the wheel. The generator is installed for the build only."""

import subprocess
import sys
import tempfile
import tomllib
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface

SHARED_WITH_THE_SERVER = ("markdown-it-py", "mdit-py-plugins", "Pygments", "PyYAML")
"""The generator needs these too. They are pinned among the project's dependencies."""


class RenderManual(BuildHookInterface):
    def dependencies(self) -> list[str]:
        """Return the generator's pins."""
        source = tomllib.loads(Path(self.root, "pyproject.toml").read_text(encoding="utf-8"))
        of_server = source["project"]["dependencies"]
        shared = [pin for pin in of_server if pin.partition("==")[0] in SHARED_WITH_THE_SERVER]
        return source["dependency-groups"]["manual"] + shared

    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        # An editable installation is a checkout, which renders its manual on demand.
        if version == "editable":
            return
        self._scratch = tempfile.TemporaryDirectory()
        html = Path(self._scratch.name, "html")
        # A broken link fails the build.
        subprocess.run([sys.executable, "-B", "-m", "config.manual.render", html], cwd=self.root, check=True)
        build_data["force_include"][str(html)] = "config/manual/html"
