"""Unpacking a toolchain writes nothing outside its folder, and a changed folder is noticed."""

import tarfile

import pytest

from runners.agent.packages.zip_reader import BadArchive
from runners.agent.toolchains import archive as rules
from runners.agent.toolchains.folders import ToolchainFolder
from tests.support.runner.judging import never
from tests.support.runner.toolchains import PYTHON, SMALL, archive, entry

pytestmark = pytest.mark.quick


def unpacked(tmp_path, content):
    folder = ToolchainFolder(tmp_path / "toolchains" / "a1b2c3d4")
    folder.empty()
    folder.archive.write_bytes(content)
    folder.unpack(never)
    return folder


@pytest.mark.parametrize(("top", "compression"), [("", "gz"), ("./", ""), ("jdk-25/", "bz2"), ("./node/", "xz")])
def test_an_archive_is_unpacked_as_its_maker_packed_it(tmp_path, top, compression):
    link = entry(f"{top}bin/python", tarfile.SYMTYPE, "python3")

    folder = unpacked(tmp_path, archive(top=top, first=[link], compression=compression))

    tool = folder.files / "bin/python"
    assert (tool.read_bytes(), tool.stat().st_mode & 0o7777, tool.stat().st_mtime) == (PYTHON, 0o755, 1_700_000_000)


def test_nothing_is_written_outside_the_folder(tmp_path):
    outside = tmp_path / "outside"
    outside.mkdir()
    (outside / "kept").write_text("as it was")
    link = entry("way", tarfile.SYMTYPE, str(outside))
    wrong = {
        "lies outside": [archive({"../../../outside/new": b"x"}), archive({str(outside / "new"): b"x"})],
        "below a link": [archive({"way/new": b"x"}, first=[link])],
        "occurs twice": [archive({"way": b"x"}, first=[entry("way", tarfile.SYMTYPE, str(outside / "kept"))])],
        "neither a file": [
            archive(first=[link, entry("copy", tarfile.LNKTYPE, "way/kept")]),
            archive(first=[entry("pipe", tarfile.FIFOTYPE)]),
        ],
        "not a tar file": [b"PK a ZIP file", archive()[:-9]],
    }

    for words, contents in wrong.items():
        for content in contents:
            with pytest.raises(BadArchive, match=words):
                unpacked(tmp_path, content)

    assert [(file.name, file.read_text()) for file in outside.iterdir()] == [("kept", "as it was")]


def test_an_archive_that_is_only_a_link_does_not_become_the_folder(tmp_path):
    folder = unpacked(tmp_path, archive({}, first=[entry("jdk", tarfile.SYMTYPE, str(tmp_path))]))

    assert not folder.files.is_symlink()


@pytest.mark.parametrize(("limit", "words"), [("MOST_ENTRIES", "2 entries"), ("MOST_UNPACKED_BYTES", "unpacked")])
def test_an_archive_has_limits(tmp_path, monkeypatch, limit, words):
    monkeypatch.setattr(rules, limit, len(SMALL) - 1)

    with pytest.raises(BadArchive, match=words):
        unpacked(tmp_path, archive())


@pytest.mark.parametrize("damage", [lambda file: file.unlink(), lambda file: file.write_bytes(b""), lambda file: file.chmod(0o600)])
def test_damage_breaks_the_seal(tmp_path, damage):
    folder = unpacked(tmp_path, archive())
    assert folder.unbroken_seal() is None
    seal = folder.seal({"python3": "3.99+a1b2c3d4"}, was_tried=True)
    assert folder.unbroken_seal() == seal

    damage(folder.files / "lib/python3.99/site-packages/shipped/__init__.py")

    assert folder.unbroken_seal() is None
