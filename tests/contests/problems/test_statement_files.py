"""Samples, attachments, languages and uploaded PDFs, and how converted statements are kept."""

import io
import shutil
import zipfile
from dataclasses import replace
from datetime import timedelta

import pytest
from django.core.files.base import ContentFile
from django.core.files.storage import default_storage
from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import call_command

from contests.models import Assignment
from contests.problems.statements import background, cache, contents, conversion, extraction
from contests.problems.statements.upkeep import prepare_statements
from contests.visibility.access import Role
from judging.files.presence import adopt_storage
from runners.agent.packages.zip_reader import Archive
from runners.conda_forge import Unavailable
from tests.support.harness.tasks import run_tasks
from tests.support.pages.reading import attributes, elements, links, texts, words
from tests.support.pages.site import pdf
from tests.support.problems.statements import MD, PAGE, SVG, TEX, image, status

FOR_VALIDATOR = {"output_validator/v.py": "exit(42)\n", "data/sample/1.in": "adaptive 412\n", "data/sample/1.ans": "adaptive\n"}
ILLUSTRATED = {MD: "A map ![](map.png)", "statement/map.png": image()}


def samples_zip(team):
    with zipfile.ZipFile(io.BytesIO(team.get(f"{PAGE}/samples.zip").getvalue())) as archive:
        return {name: archive.read(name).decode() for name in archive.namelist()}


def first_picture(team):
    return team.get(attributes(team.get(PAGE), ".text img", "src")[0]).getvalue()


def restart():
    background._known.clear()
    contents._contents.cache_clear()


def prune(settings):
    settings.LIMITS = replace(settings.LIMITS, unattached=timedelta(0))
    call_command("prune")


@pytest.mark.parametrize(
    ("kind", "dialogue", "cells", "captions"),
    [
        ("interactive", ">500\n<lower\n<again\n", ["", "500", "lower again", ""], ["Dialogue 1"]),
        ("multi-pass", "\ufeff< a\r\n---\r\n> b\r\n", ["a", "", "", "b"], ["Dialogue 1 · Pass 1", "Dialogue 1 · Pass 2"]),
    ],
)
def test_teams_get_the_dialogue_and_not_the_validators_files(drop, kind, dialogue, cells, captions):
    team = drop(FOR_VALIDATOR | {"data/sample/1.interaction": dialogue}, f"type: {kind}")

    page = team.get(PAGE)

    assert (texts(page, ".dialogue td"), texts(page, ".dialogue caption")) == (cells, captions)
    assert b"adaptive" not in page.content + team.get("/contests/cup/statements").content
    assert samples_zip(team) == {"1.interaction": dialogue}


def test_an_interactive_problem_without_a_dialogue_has_no_sample(drop):
    team = drop(FOR_VALIDATOR, "type: interactive")

    assert b"adaptive" not in team.get(PAGE).content
    assert team.get(f"{PAGE}/samples.zip").status_code == 404
    assert "Teams see no sample" in status()[1]


def test_replacements_are_shown_and_a_large_sample_is_downloaded(drop):
    files = {"1.in.statement": "shown", "1.in.download": "saved", "1.out": "one way", "2.in": "7" * 70_000, "2.ans": "7"}
    team = drop({f"data/sample/{name}": text for name, text in files.items()})

    page = team.get(PAGE)

    assert texts(page, ".sample pre") == ["shown", "one way"]
    assert "Sample 2 is too large" in words(page)
    assert samples_zip(team) == {"1.in": "saved", "1.ans": "one way", "2.in": "7" * 70_000, "2.ans": "7"}


def test_files_follow_the_rule_of_the_statement(drop, cup):
    team = drop({MD: "![](map.svg)", "statement/map.svg": SVG, "attachments/more/try größe.py": "print()"})
    page = team.get(PAGE)
    addresses = [*links(page, "try größe.py"), *links(page, "All samples"), *attributes(page, ".text img", "src")]
    tool, _, picture = answers = [team.get(address) for address in addresses]

    assert [answer.getvalue()[:2] for answer in answers] == [b"pr", b"PK", b"<s"]
    assert tool["Content-Disposition"].startswith("attachment")
    assert picture["Content-Type"] == "image/svg+xml"
    assert picture["Content-Security-Policy"].startswith("sandbox; default-src 'none'")
    assert team.get(f"{PAGE}/attachments/../data/secret/1.in").status_code == 404
    cup.at("before")
    assert {client.get(address).status_code for address in addresses for client in (team, cup.browser(Role.PUBLIC))} == {404}


def test_teams_choose_among_all_languages(drop):
    team = drop({MD: "Add.", "statement/problem.sv.md": "Addera.", "statement/problem.pt-BR.pdf": pdf("Some")})

    page, brazilian = team.get(PAGE), team.get(PAGE, headers={"Accept-Language": "pt"})

    assert texts(page, ".translations a") == ["English", "Português (BR)", "Svenska"]
    assert texts(team.get(PAGE + links(page, "Svenska")[0]), ".text") == ["Addera."]
    assert texts(team.get(f"{PAGE}?language=none"), ".text") == ["Add."]
    assert team.get(attributes(brazilian, "iframe", "src")[0]).content == pdf("Some")


def test_a_damaged_pdf_is_not_offered_beside_a_page(drop):
    team = drop({MD: "Add.", "problem.pdf": b"%PDF-1.5 torn"})

    assert links(team.get(PAGE), "PDF") == []
    assert status() == ("readable", "problem.pdf: It is not a PDF, or a damaged one.")


def test_the_director_uploads_a_pdf_instead_and_removes_it(drop, cup, settings):
    team, jury = drop({MD: "See ![](lost.png)"}), cup.browser(Role.JURY)
    address = f"/admin/contests/assignment/{Assignment.objects.get(slug='B').id}/upload-pdf/"

    for content, fault in ((b"words", "not a PDF"), (pdf("B", password="x"), "needs a password")):
        assert fault in words(jury.post(address, {"pdf": SimpleUploadedFile("b.pdf", content)}))
    assert status()[0] == "incomplete"

    jury.post(address, {"pdf": SimpleUploadedFile("b.pdf", pdf("B"))})
    prune(settings)
    assert status()[0] == "readable"
    assert not elements(team.get(PAGE), ".text")
    assert team.get(f"{PAGE}/statement.pdf").content == pdf("B")

    jury.post(address, {"remove": "on"})
    assert texts(team.get(PAGE), ".text") == ["See"]


def test_a_stored_problem_is_converted_once_and_outlives_pruning(drop, settings, monkeypatch):
    team = drop(ILLUSTRATED)
    left = default_storage.save(f"{cache.folder_of('deleted')}/index.json", ContentFile(b"{}"))
    prepare_statements()
    run_tasks()

    prune(settings)
    restart()
    monkeypatch.delattr(conversion, "_run")
    monkeypatch.delattr(extraction, "unpacked")

    assert first_picture(team) == image()
    assert not default_storage.exists(left)


def test_lost_files_are_made_again(drop):
    team = drop(ILLUSTRATED)
    team.get(PAGE)

    shutil.rmtree(default_storage.path(cache.ROOT))

    assert first_picture(team) == image()


def test_the_storage_need_not_be_a_folder(drop, settings):
    settings.STORAGES = settings.STORAGES | {"default": {"BACKEND": "django.core.files.storage.InMemoryStorage"}}
    adopt_storage()

    assert first_picture(drop(ILLUSTRATED)) == image()


def test_a_server_leaves_the_conversion_to_one_task(cup, drop, as_server, monkeypatch):
    monkeypatch.setattr(background, "ASK_AGAIN_SECONDS", 0)
    team = drop({MD: "Add."})

    assert "being prepared" in words(team.get(PAGE))
    assert status()[0] == "converting"
    assert texts(cup.browser(Role.JURY).get("/admin/contest/cup/problems/"), "td.az-statement")[-1] == "page"
    assert run_tasks() == 1
    assert texts(team.get(PAGE), ".text") == ["Add."]


def test_a_failed_task_shows_at_the_problem_and_is_deferred_again(drop, as_server, monkeypatch):
    monkeypatch.setattr(background, "ASK_AGAIN_SECONDS", 0)
    monkeypatch.setattr(background, "RETRY_SECONDS", 0)
    drop({MD: "Add."})
    status()
    with monkeypatch.context() as patch:
        patch.delattr(conversion, "_run")
        run_tasks(failing=True)

    assert "The conversion failed and is tried again in a minute. The work failed 3 times" in status()[1]
    run_tasks()
    assert status() == ("readable", "")


def test_a_conversion_is_ended_at_its_time_limit(drop, monkeypatch):
    monkeypatch.setattr(conversion, "WALL_SECONDS", 0)
    drop({MD: "Add."})

    assert status() == ("incomplete", f"{MD}: Its conversion took more than 0 s.")


def test_without_pandoc_the_director_is_told_and_it_is_tried_again(drop, pandoc, monkeypatch):
    def offline():
        raise Unavailable("No network.")

    monkeypatch.setattr(background, "RETRY_SECONDS", 0)
    monkeypatch.setattr(conversion, "find_pandoc", offline)
    drop({TEX: "Add."})
    assert "Install pandoc" in status()[1]

    monkeypatch.setattr(conversion, "find_pandoc", lambda: pandoc)
    assert status() == ("readable", "")


def test_no_reader_unpacks_the_secret_tests(drop, monkeypatch):
    prepare_statements()  # of the contest's first problem, which was never uploaded
    team = drop({"data/secret/1.in": "7" * 3_000_000, "data/sample/1.in": "shown"})
    sizes, pieces = [], Archive.pieces
    monkeypatch.setattr(Archive, "pieces", lambda *entry: (sizes.append(len(piece)) or piece for piece in pieces(*entry)))

    assert "shown" in texts(team.get(PAGE), ".sample pre")
    assert sizes == []

    shutil.rmtree(default_storage.path(cache.ROOT))
    restart()
    assert "shown" in texts(team.get(PAGE), ".sample pre")
    assert 0 < sum(sizes) < 500_000
