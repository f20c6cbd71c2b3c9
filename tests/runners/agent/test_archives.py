"""Archives from strangers."""

import contextlib
import errno
import io
import stat
import struct
import zipfile

import pytest

from runners.agent.errors import Invalid
from runners.agent.packages import archive
from runners.agent.packages.archive import unpack
from runners.agent.packages.formats import look_over
from runners.agent.packages.zip_reader import Archive, BadArchive, is_archive, open_archive
from tests.runners.agent.odd_zips import damaged_zips, zip_with_nameless_entry
from tests.support.harness.levels import first_in_gate

pytestmark = pytest.mark.quick


def zip_of(entries):
    """A zip of names and contents; a content that is a ZipInfo-and-text pair is written as given."""
    buffer = io.BytesIO()
    with zipfile.ZipFile(buffer, "w", zipfile.ZIP_DEFLATED) as made:
        for name, content in entries:
            made.writestr(name, content)
    buffer.seek(0)
    return buffer


def link(name):
    info = zipfile.ZipInfo(name)
    info.external_attr = (stat.S_IFLNK | 0o777) << 16
    return info


def faults(tmp_path, entries):
    with pytest.raises(Invalid) as caught:
        unpack(zip_of(entries), tmp_path)
    return " | ".join(caught.value.faults)


def test_files_and_folders_come_out_as_they_were_put_in(tmp_path):
    assert unpack(zip_of([("a.txt", "1"), ("b/c.txt", "2"), ("empty/", "")]), tmp_path) == ()

    assert (tmp_path / "a.txt").read_text() == "1"
    assert (tmp_path / "b" / "c.txt").read_text() == "2"


@pytest.mark.parametrize(
    ("name", "why"),
    [
        ("../../etc/passwd", "leads out"),
        ("a/../../b", "leads out"),
        ("..\\..\\b", "leads out"),
        ("/etc/passwd", "absolute"),
        ("C:/windows", "absolute"),
        ("a\nb", "control"),
        ("x" * 300, "too long"),
    ],
)
def test_a_name_that_leads_astray_refuses_the_archive_before_anything_is_written(tmp_path, name, why):
    assert why in faults(tmp_path, [("fine", "1"), (name, "2")])
    assert list(tmp_path.iterdir()) == []


def test_every_bad_name_is_listed(tmp_path):
    said = faults(tmp_path, [("/a", ""), ("../b", ""), ("fine", "")])

    assert "'/a'" in said
    assert "'../b'" in said


@pytest.mark.parametrize("aim", ["/etc/passwd", "../outside", "nowhere", "link", "."])
def test_a_link_that_leads_nowhere_is_a_fault_only_where_judging_needs_it(tmp_path, aim):
    (tmp_path / "outside").write_text("secret")
    notes = unpack(zip_of([("a", "1"), (link("statement/link"), aim)]), tmp_path / "noted")

    assert "which leads to nothing in the archive" in notes[0]
    assert sorted(path.name for path in (tmp_path / "noted").rglob("*")) == ["a"]
    for name in ("data/secret/1.ans", "tests/1a.in", "output_validator/v.py"):
        assert "a link to" in faults(tmp_path / "refused", [("a", "1"), (link(name), aim)])


def test_links_are_followed_through_other_links_and_to_folders(tmp_path):
    entries = [
        ("data/1.in", "1"),
        (link("data/2.in"), "3.in"),
        (link("data/3.in"), "../data/1.in"),
        (link("more"), "data"),
        (link("again"), "more"),
        (link("x"), "again/2.in"),
        ("c", ""),
    ]
    unpack(zip_of(entries), tmp_path)

    assert {str(path.relative_to(tmp_path)): path.read_text() for path in tmp_path.rglob("*") if path.is_file()} == {
        **{f"{folder}/{number}.in": "1" for folder in ("data", "more", "again") for number in (1, 2, 3)},
        "x": "1",
        "c": "",
    }


def test_folders_that_links_multiply_are_bounded(tmp_path, monkeypatch):
    monkeypatch.setattr(archive, "MAX_ENTRIES", 100)
    doubled = [(link(f"{level}/{side}"), f"../{level - 1}") for level in range(1, 20) for side in "ab"]

    assert "those behind links included" in faults(tmp_path, [("0/x", "1"), *doubled])


def test_a_folder_is_packed_as_its_archive_would_be(tmp_path):
    root = tmp_path / "package"
    (root / ".git").mkdir(parents=True)
    for name in (".git/x", ".timelimit", "a"):
        (root / name).write_text(name)
    (root / "b").symlink_to("a")
    with archive.packed(root) as made:
        unpack(made, tmp_path / "out")

    assert sorted(path.name for path in (tmp_path / "out").iterdir()) == [".timelimit", "a", "b"]


def test_a_link_to_a_file_of_the_archive_becomes_a_copy(tmp_path):
    unpack(zip_of([("a/real", "1"), (link("b/link"), "../a/real")]), tmp_path)

    assert not (tmp_path / "b" / "link").is_symlink()
    assert (tmp_path / "b" / "link").read_text() == "1"


def test_a_device_in_an_archive_is_refused(tmp_path):
    info = zipfile.ZipInfo("fifo")
    info.external_attr = (stat.S_IFIFO | 0o666) << 16
    assert "neither a file nor a folder" in faults(tmp_path, [(info, "")])


@pytest.mark.parametrize("names", [("Tests/1a.in", "tests/1a.out"), ("A", "a"), ("\u00c9", "E\u0301".lower())])
def test_names_that_differ_only_in_case_are_refused(tmp_path, names):
    assert "differ only in case" in faults(tmp_path, [(name, "") for name in (*names, "other")])


def test_a_file_that_would_have_to_be_a_folder_is_refused(tmp_path):
    assert "a file and a folder" in faults(tmp_path, [("a", "1"), ("a/b", "2")])


def test_hidden_entries_are_ignored_with_a_note(tmp_path):
    notes = unpack(zip_of([("a", "1"), ("__MACOSX/a", "x"), (".DS_Store", "x"), ("b/.git/c", "x"), ("d/e", "2")]), tmp_path)

    assert len(notes) == 3
    assert sorted(path.name for path in tmp_path.rglob("*") if path.is_file()) == ["a", "e"]


def test_one_outer_folder_is_stripped_with_a_note(tmp_path):
    notes = unpack(zip_of([("sum/config.yml", "1"), ("sum/tests/1a.in", "2"), ("__MACOSX/x", "")]), tmp_path)

    assert any("outer folder 'sum'" in note for note in notes)
    assert (tmp_path / "tests" / "1a.in").read_text() == "2"


def test_exactly_the_allowed_number_of_entries_is_taken_and_one_more_is_not(tmp_path, monkeypatch):
    monkeypatch.setattr(archive, "MAX_ENTRIES", 3)
    unpack(zip_of([(f"{n}", "") for n in range(3)]), tmp_path / "three")
    assert "more than 3 entries" in faults(tmp_path, [(f"{n}", "") for n in range(4)])


def test_a_file_that_is_no_zip_is_refused(tmp_path):
    with pytest.raises(Invalid, match="not a zip"):
        unpack(io.BytesIO(b"hello"), tmp_path)


def test_a_truncated_or_damaged_zip_is_refused(tmp_path):
    whole = zip_of([("a", "hello " * 1000), ("b", "x")]).getvalue()
    with pytest.raises(Invalid):
        unpack(io.BytesIO(whole[: len(whole) // 2]), tmp_path / "half")
    damaged = bytearray(whole)
    damaged[45] ^= 0xFF
    (tmp_path / "damaged").mkdir()
    with pytest.raises(Invalid, match="unreadable"):
        unpack(io.BytesIO(bytes(damaged)), tmp_path / "damaged")


@pytest.mark.gate
@pytest.mark.each_user
@first_in_gate("how", [zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED, zipfile.ZIP_BZIP2, zipfile.ZIP_LZMA])
def test_no_damage_raises_anything_but_that_the_archive_is_invalid(tmp_path, how):
    for attempt, content in enumerate(damaged_zips(how)):
        target = tmp_path / str(attempt)
        target.mkdir()
        with contextlib.suppress(Invalid):
            unpack(io.BytesIO(content), target)


def test_a_full_disk_is_not_the_archives_fault(tmp_path, monkeypatch):
    def full(*_):
        raise OSError(errno.ENOSPC, "No space left on device")

    monkeypatch.setattr(Archive, "pieces", full)

    with pytest.raises(OSError, match="No space left"):
        unpack(zip_of([("a", "x")]), tmp_path)
    looked = look_over(zip_of([("a", "x")]), "standard-io@1")
    assert looked is not None
    assert "not its fault" in looked.faults[0]


@pytest.mark.filterwarnings("ignore:Duplicate name")
def test_a_file_and_a_link_of_one_name_are_refused(tmp_path):
    assert "'a': occurs twice" in faults(tmp_path, [("a", "x"), ("b", "x"), (link("a"), "b")])


@pytest.mark.parametrize("name", ["./", ".", ".\\"])
def test_what_is_called_as_the_folder_itself_is_told_or_passed_over_and_never_breaks_the_reader(name):
    raw = zip_of([(name, ""), ("good.txt", "2")]).getvalue()
    said = look_over(io.BytesIO(raw), "standard-io@1")

    told = name == "."
    assert said is not None
    assert any("no name at all" in each for each in said.faults) == told


def test_an_entry_without_a_name_is_a_fault_and_no_crash():
    raw = zip_with_nameless_entry()

    said = look_over(io.BytesIO(raw), "standard-io@1")
    assert said is not None
    assert said.faults


def test_a_list_that_would_begin_before_the_archive_is_damage():
    stream = io.BytesIO()
    with zipfile.ZipFile(stream, "w") as made:
        made.writestr("a", "1")
    # The size of the list of entries stands ten bytes before the end.
    stream.seek(-10, io.SEEK_END)
    stream.write(struct.pack("<I", 1 << 29))

    assert is_archive(stream)
    with pytest.raises(BadArchive, match="damaged"), open_archive(stream):
        pass
