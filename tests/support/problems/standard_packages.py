"""Small standard packages of Polygon. They ask for the sum of two numbers, and their programs are in Python."""

from tests.support.problems.foreign_problems import ADD, polygon

GENERATOR = "import sys\nprint(*sys.argv[1:])\n"
TESTS = '<test sample="true"/><test cmd="gen 20 30" method="generated"/><test cmd="gen 400 500" method="generated"/>'
GENERATED = {"1.ans": "3\n", "2.in": "20 30\n", "2.ans": "50\n", "3.in": "400 500\n", "3.ans": "900\n"}
"""What a runner makes of `standard()`."""


def standard(*, tests=TESTS, generator="gen.py", solution="main.py", kind="", assets="", resources="", more="", **others):
    """Return a package with one manual test and no answers. `kind` is the type of its generator and its solution."""
    assets += f'<solutions><solution tag="main"><source path="solutions/{solution}" type="{kind}"/></solution></solutions>'
    executables = f'<executables><executable><source path="files/{generator}" type="{kind}"/></executable></executables>'
    more += f"<files><resources>{resources}</resources>{executables}</files>"
    files = polygon(tests=tests, assets=assets, more=more, **others)
    kept = {name: text for name, text in files.items() if not name.startswith("tests/")}
    return kept | {"tests/01": "1 2\r\n", f"files/{generator}": GENERATOR, f"solutions/{solution}": ADD}


def full(**settings):
    """Return the same problem with all its tests."""
    return polygon() | standard(**settings)
