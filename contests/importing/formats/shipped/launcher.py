"""Start a Python submission through the problem's grader, or with files that stand for the standard streams."""

import json
import os
import sys
from pathlib import Path

WRITTEN = Path("assize-written-output")
"""A runner that has made this folder takes the output file from there, apart from what is printed."""


def main() -> None:
    settings = json.loads(Path("assize.json").read_bytes())
    for name, descriptor in settings["links"].items():
        if descriptor == 1 and WRITTEN.is_dir():
            Path(name).symlink_to(WRITTEN / "output")
            continue
        duplicate = os.dup(descriptor)
        os.set_inheritable(duplicate, True)
        Path(name).symlink_to(f"/proc/self/fd/{duplicate}")
        if settings["only_files"]:
            os.dup2(os.open(os.devnull, os.O_RDWR), descriptor)
    included = {"__main__.py", *settings["included"]}
    sent = sorted(path.name for path in Path().iterdir() if path.suffix.lower() in {".py", ".py3"} and path.name not in included)
    module = f"{settings['module']}.py"
    submission = next(name for name in (module, "main.py", *sent) if name in sent)
    if settings["grader"] and submission != module:
        Path(module).symlink_to(submission)
    # A new interpreter, so that the program ends as usual and flushes the files that it left open.
    os.execv(sys.executable, [sys.executable, f"./{settings['grader'] or submission}", *sys.argv[1:]])


if __name__ == "__main__":
    main()
