"""The earlier name of `config.dev_postgres`, for programs that were written against the first release."""

from config.dev_postgres import Impossible, destroy, ensure, export, release, running
from config.dev_postgres.__main__ import main

__all__ = ["Impossible", "destroy", "ensure", "export", "release", "running"]

if __name__ == "__main__":
    main()
