"""The one reader of ZIP files gives back what was packed."""

import io
import random
import zipfile

import pytest

from runners.agent.packages.zip_reader import PIECE, BadArchive, open_archive
from tests.support.problems.zip_files import METHODS, entry, zip_file

pytestmark = pytest.mark.quick


@pytest.mark.parametrize("method", METHODS)
def test_what_python_packs_comes_out_whole_in_small_pieces(method, tmp_path):
    contents = {str(size): bytes(size) for size in (0, 1, PIECE - 1, PIECE, PIECE + 1, 3 * PIECE)}
    contents["noise"] = random.Random(1).randbytes(PIECE + 9)
    with zipfile.ZipFile(tmp_path / "a.zip", "w", METHODS[method]) as written:
        for name, content in contents.items():
            with written.open(name, "w", force_zip64=True) as member:
                member.write(content)

    with open_archive(tmp_path / "a.zip") as archive:
        assert {one.filename: archive.open(one).read() for one in archive.entries} == contents
        assert max(len(piece) for one in archive.entries for piece in archive.pieces(one)) <= PIECE


@pytest.mark.parametrize("method", METHODS)
@pytest.mark.parametrize(("stated", "cause"), [(b"12", "more than the 2 bytes"), (b"1234", "ends too early"), (b"321", "checksum")])
def test_an_entry_must_be_what_the_zip_states(method, stated, cause):
    content = io.BytesIO(zip_file({"a": entry("123", method).stating(stated)}))

    with open_archive(content) as archive, pytest.raises(BadArchive, match=cause):
        archive.read(archive.entries[0], limit=9)
