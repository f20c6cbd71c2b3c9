"""A checker in testlib's way that wants the answer's lines with every space, as its `fcmp` does."""

import sys
from pathlib import Path

if __name__ == "__main__":
    output, answer = (Path(name).read_bytes().splitlines() for name in sys.argv[2:4])
    has_more = any(line.strip() for line in output[len(answer) :])
    # An output that has ended reads as empty lines.
    output += [b""] * (len(answer) - len(output))
    sys.exit(0 if output[: len(answer)] == answer and not has_more else 1)
