"""`assize-runner`, or `python -m runners.agent`."""

import sys

if sys.version_info < (3, 11):
    sys.stderr.write(f"assize-agent needs Python 3.11 or newer; this is {sys.version.split()[0]} ({sys.executable}).\n")
    sys.exit(2)
if sys.platform != "linux":
    sys.stderr.write("assize-agent runs on Linux only: use WSL 2 on Windows, and a Linux virtual machine on macOS or another system.\n")
    sys.exit(2)

from runners.agent.worker.init import below_an_init

try:
    from runners.agent.cli import main
except ModuleNotFoundError as error:
    sys.stderr.write(
        f"assize-agent: {sys.executable} lacks the library {error.name}.\n"
        "Remedy: use the Python for which requirements-agent.txt was installed, such as /opt/assize/.venv/bin/python\n"
    )
    sys.exit(2)


def run() -> None:
    sys.exit(below_an_init(lambda: main(sys.argv[1:])))


if __name__ == "__main__":
    run()
