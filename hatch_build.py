"""Render the manual into the wheel. The generator is installed for the build only."""

import re
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface

SHARED_WITH_THE_SERVER = ("markdown-it-py", "mdit-py-plugins", "Pygments", "PyYAML")
"""The generator needs these too. They are pinned in the block `run`."""


class RenderManual(BuildHookInterface):
    def dependencies(self) -> list[str]:
        """Return the generator's pins in requirements.txt."""
        lock = Path(self.root, "requirements.txt").read_text()
        run_block, _, rest = lock.partition("# == manual ==")
        manual_block = rest.partition("# == test ==")[0]
        shared = [pin for pin in _pins(run_block) if pin.partition("==")[0] in SHARED_WITH_THE_SERVER]
        return _pins(manual_block) + shared

    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        # An editable installation is a checkout, which renders its manual on demand.
        if version == "editable":
            return
        self._scratch = tempfile.TemporaryDirectory()
        html = Path(self._scratch.name, "html")
        # A broken link fails the build.
        subprocess.run([sys.executable, "-B", "-m", "config.manual.render", html], cwd=self.root, check=True)
        build_data["force_include"][str(html)] = "config/manual/html"


def _pins(block: str) -> list[str]:
    return re.findall(r"^[^#\s]+", block, re.MULTILINE)
