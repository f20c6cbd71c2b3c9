"""Links to lines in the messages of compilers and programs."""

import re

import pytest

from contests.features.runs.site.line_links import with_line_links

pytestmark = pytest.mark.quick


@pytest.mark.parametrize(
    ("name", "message", "lines"),
    [
        ("main.py", '  File "/box/./main.py", line 4, in <module>\n  File "/usr/lib/python3/unittest/main.py", line 9', ["4"]),
        ("main.py", '  File "/tmp/runner/x-1/./main.py", line 4\n  File "/box/domain.py", line 9', ["4"]),
        ("main.cpp", "./main.cpp:3:5: error: 'x'\n./grader.cpp:8:1: note", ["3"]),
        ("Main.java", "./Main.java:3: error\n\tat Main.main(Main.java:5)\n\tat java.base/Scanner.next(Scanner.java:9)", ["3", "5"]),
        ("main.rs", " --> ./main.rs:2:5", ["2"]),
        ("main.go", "main.main()\n\t/box/main.go:7 +0x1d", ["7"]),
        ("main.js", "    at f (/box/main.js:3:9)\n    at file:///box/main.js:6:1", ["3", "6"]),
        ("main.pas", "main.pas(3,5) Fatal: Syntax error", ["3"]),
        ("main.php", "Parse error: syntax error in /box/main.php on line 3", ["3"]),
        ("main.ml", 'File "./main.ml", lines 3-4, characters 1-2:', ["3"]),
        ("", "main.py:3", []),
    ],
)
def test_only_lines_of_the_teams_file_are_links(name, message, lines):
    shown = with_line_links(message, source_name=name)

    assert re.findall(r'data-line="(\d+)"', shown) == lines
    assert "/box" not in shown


def test_a_message_stays_text():
    assert with_line_links("<b>main.c:1</b>", source_name="main.c") == '&lt;b&gt;<a href="#id_code" data-line="1">main.c:1</a>&lt;/b&gt;'
