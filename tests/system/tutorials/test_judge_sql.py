"""docs/tutorials/judge-sql.md, followed from start to end."""

import pytest

from tests.support.harness import needs
from tests.system.tutorials.reader import Reader
from tests.system.tutorials.steps import open_page, start_site, text_of

pytestmark = [pytest.mark.browser, pytest.mark.sandbox, pytest.mark.exhaustive]


@pytest.mark.timeout(600)
def test_a_teacher_goes_from_an_empty_site_to_a_scoreboard_of_queries(terminal, open_window, pictures):
    needs.programs("curl", "jq", install="curl jq")
    reader, teacher = Reader("judge-sql.md", pictures=pictures), open_window()
    (terminal.home / "cities.toml").write_text(reader.code("toml"))
    judge = reader.code("python")
    (terminal.home / "sql.py").write_text(judge)
    assert len(judge.splitlines()) < 30
    assert terminal.run(reader.code("sh")) == reader.code("console")

    start_site(reader, terminal, teacher, username="ada")
    runner = terminal.start(reader.code("sh"))
    runner.wait_for("waiting for approval")
    open_page(reader, teacher, "Runners")
    dialog = reader.open_dialog(teacher, "Approve", of="sql")
    dialog.get_by_label("I have compared the fingerprint").check()
    reader.press(dialog, "Approve this runner")
    runner.wait_for("approved:")

    assert terminal.run(reader.code("sh") + reader.code("sh")) == reader.code("console")
    assert "password" in (terminal.home / "pupils.json").read_text()
    teacher.goto("/contests/databases/scoreboard")
    board = text_of(teacher.locator("table").first)
    assert board.index("Ben") < board.index("Ana")
    assert reader.steps_left == []
