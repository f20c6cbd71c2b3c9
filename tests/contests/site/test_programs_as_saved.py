"""Programs in the encodings of editors, and of several files."""

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from contests.visibility.access import Role
from judging.files.source_text import legible
from judging.models import Submission
from tests.support.harness.levels import first_in_gate
from tests.support.pages.reading import texts, words


@pytest.fixture
def team(cup):
    cup.at("running")
    return cup.browser(Role.TEAM)


def send(team, files):
    return team.post("/contests/cup/submit", {"key": "one", "problem": "A", "file": [SimpleUploadedFile(*file) for file in files.items()]})


@first_in_gate("encoding", ["utf-8-sig", "cp1252", "utf-16", "utf-16-be", "utf-32"])
def test_the_bytes_stay_and_team_and_jury_read_the_text(team, admin_client, encoding):
    content = "print(3) # Größe €".encode(encoding)
    send(team, {"sum.py": content})
    sent = Submission.objects.get().id

    assert texts(team.get(f"/contests/cup/submissions/{sent}"), "pre") == ["print(3) # Größe €"]
    assert b"".join(team.get(f"/contests/cup/submissions/{sent}/source").streaming_content) == content
    assert "Größe €" in words(admin_client.get(f"/admin/judging/submission/{sent}/change/", follow=True))


@pytest.mark.parametrize(("declared", "text"), [("cp1250", "č"), ("unicode_escape", "è"), ("zlib", "è"), ("unknown", "è")])
def test_only_a_declared_code_page_is_respected(declared, text):
    assert legible(f"# coding: {declared}\n".encode() + b"\xe8").lines[1][0].text == text


@pytest.mark.parametrize(
    "files",
    [
        {"add.h": b"int add();", "add.cpp": b"int add() {}", "sum.cpp": b"int main() {}"},
        {"__init__.py": b"", "add.py": b"def main(): pass", "sum.py": b"import add"},
    ],
)
def test_the_main_file_of_several_is_found_and_all_are_shown(team, files):
    send(team, files)
    sent = Submission.objects.get()
    page = team.get(f"/contests/cup/submissions/{sent.id}")

    assert sent.files.get(name="source").file_name == list(files)[-1]
    assert set(texts(page, "pre")) == {content.decode() for content in files.values() if content}
    assert "Edit and send again" not in words(page)


def test_a_change_in_any_file_makes_another_submission(team):
    for helper in (b"x = 1", b"x = 1", b"x = 2"):
        send(team, {"main.py": b"import add", "add.py": helper})

    assert Submission.objects.count() == 2


def test_limits_count_all_files(team, settings):
    half = b"#" * (settings.LIMITS.submission_bytes // 2 + 1)

    assert "at most 10 files" in words(send(team, {f"{n}.py": b"1" for n in range(11)}))
    assert "kB are allowed" in words(send(team, {"1.py": half, "2.py": half}))
    assert not Submission.objects.exists()
