"""A small toolchain of our own: a script that passes for Python 3.99, and one library. The runner's tests use it too."""

import io
import tarfile

PYTHON = b"""#!/bin/sh
[ "$1" = --version ] && exec echo Python 3.99.1
PYTHONPATH="${0%/bin/*}/lib/python3.99/site-packages" exec /usr/bin/python3 "$@"
"""
SMALL = {
    "bin/python3": PYTHON,
    "lib/python3.99/site-packages/shipped/__init__.py": b"WORD = 'shipped'\n",
    "lib/python3.99/site-packages/shipped-1.2.dist-info/METADATA": b"",
}


def entry(name, kind=tarfile.REGTYPE, link=""):
    member = tarfile.TarInfo(name)
    member.type, member.linkname = kind, link
    return member


def archive(files=SMALL, *, top="", first=(), compression="gz") -> bytes:
    """Return a tar file. `first` are entries without content, such as links."""
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode=f"w:{compression}") as tar:
        for member in first:
            tar.addfile(member)
        for name, content in files.items():
            member = entry(top + name)
            member.size, member.mode, member.mtime = len(content), 0o4700, 1_700_000_000
            tar.addfile(member, io.BytesIO(content))
    return packed.getvalue()
