"""A checker in testlib's way that accepts the answer's words in any order, as its `uncmp` does with numbers."""

import sys
from pathlib import Path

if __name__ == "__main__":
    output, answer = (sorted(Path(name).read_bytes().split()) for name in sys.argv[2:4])
    sys.exit(0 if output == answer else 1)
