"""`python -m runners.agent`."""

import sys

if sys.platform != "linux" or sys.version_info < (3, 11):
    sys.stderr.write("assize-agent needs Python 3.11 or newer on Linux (WSL 2 on Windows, a virtual machine on macOS).\n")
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

if __name__ == "__main__":
    sys.exit(below_an_init(lambda: main(sys.argv[1:])))
