"""An SQL function is found by its name."""

import re

from config.launcher.launch import PROJECT


def is_one_function_under_a_comment(file):
    text = file.read_text()
    names = re.findall(r"CREATE OR REPLACE FUNCTION (\w+)", text)
    return text.startswith("-- ") and names in ([f"judge_{file.stem}"], [f"contest_{file.stem}"])


def test_each_file_is_one_function_under_a_comment():
    files = [*PROJECT.glob("judging/sql/**/*.sql"), *PROJECT.glob("contests/sql/*.sql")]

    assert len({(file.name, "contests" in file.relative_to(PROJECT).parts) for file in files}) == len(files) > 0
    assert [file.name for file in files if not is_one_function_under_a_comment(file)] == []
