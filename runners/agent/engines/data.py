"""Open the files of a test for the sandbox."""

from runners.agent.rules.judgement import NO_FILE, Test
from runners.agent.sandbox.memfd import Blob


def open_input(test: Test) -> Blob:
    """Return the input. The caller closes it."""
    return Blob.of(b"") if test.input == NO_FILE else Blob.of_file(test.input)


def open_answer(test: Test) -> Blob:
    """Return the answer. The caller closes it."""
    return Blob.of_file(test.answer) if test.answer else Blob.of(b"")
