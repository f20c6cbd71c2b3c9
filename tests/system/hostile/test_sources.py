"""Runner and server look into a team's program before the sandbox does. The largest one costs them little memory."""

import pytest

from contests.submissions.sources import Source, main_first
from runners.agent.rules.file_names import demanded_name
from runners.agent.rules.language_table import find_language
from tests.support.harness.caps import MB, capped

SIZE = 8 * MB
BEFORE_THE_CLASS = {
    "a long string": lambda: b'"' + b"a" * SIZE + b'"',
    "many escapes": lambda: b"'" + b"\\a" * (SIZE // 2) + b"'",
    "many modifiers": lambda: b"public " + b"final " * (SIZE // 6) + b";",
}


@pytest.mark.quick
@pytest.mark.parametrize("kind", BEFORE_THE_CLASS)
def test_the_public_class_of_a_java_program_is_found(kind):
    source = BEFORE_THE_CLASS[kind]() + b"\npublic final class Ferry {}"

    with capped(megabytes=64):
        assert demanded_name(source, find_language("java")) == "Ferry.java"


def test_the_file_that_starts_a_program_is_found():
    sources = [Source("b.py", b"x = 1"), Source("a.py", b"import " + b"ab " * (SIZE // 3) + b"b")]

    with capped(megabytes=64):
        assert [source.name for source in main_first(sources)] == ["a.py", "b.py"]
