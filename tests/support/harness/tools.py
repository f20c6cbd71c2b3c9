"""Test tools that need an older library than Assize does. Each has its own environment, so that it holds nothing back."""

import subprocess
import sys
from pathlib import Path

from config.launcher import pins
from config.launcher.launch import PROJECT
from tests.support.harness.kept import kept


def tool_folder(name: str) -> Path:
    """Return the folder with the `python` and the commands of this dependency group. Install it at the first use."""
    packages = pins.groups(PROJECT)[name]

    def install(folder: Path) -> None:
        subprocess.run([sys.executable, "-m", "venv", "--without-pip", folder], check=True)
        pip = [sys.executable, "-m", "pip", "--python", folder / "bin" / "python"]
        subprocess.run([*pip, "install", "--quiet", "--no-compile", *packages], check=True)

    # An environment names its own folder, so it breaks when the checkout is moved.
    sources = [sys.version, str(PROJECT), *packages]
    return kept(name, map(str.encode, sources), install) / "bin"
