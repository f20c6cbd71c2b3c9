"""Make one table in text of the files that a director chose, whatever their form."""

from collections.abc import Sequence
from dataclasses import dataclass, field

from contests.errors import PackageRefused
from contests.importing.teams import workbooks
from contests.importing.teams.icpc import Registration, is_icpc
from runners.agent.text import unicode_encoding


@dataclass(slots=True)
class TeamList:
    """`notes` say what was left out."""

    text: str = field(repr=False, default="")
    notes: list[str] = field(default_factory=list)


def read_files(files: Sequence[tuple[str, bytes]]) -> TeamList:
    """Read files, each with its name. Raises PackageRefused."""
    texts = [(name, read_text(raw, name)) for name, raw in files]
    if len(texts) == 1 and not is_icpc(texts[0][1].text, texts[0][0]):
        return texts[0][1]
    registration = Registration()
    for name, file in texts:
        if not is_icpc(file.text, name):
            raise PackageRefused(f"Choose {name} by itself. Only the ICPC's files are read together.")
        registration.add(file.text, name)
    if not registration.teams():
        kinds = " and ".join(kind for kind in ("groups", "organizations") if registration.kinds[kind])
        advice = f"This is a list of {kinds}. Choose it together with teams.tsv or teams.json." if kinds else "There is no team in it."
        raise PackageRefused(" ".join([advice, *registration.notes()]))
    notes = [*(note for _, file in texts for note in file.notes), *registration.notes()]
    if any(team["organization"].get("logo") for team in registration.teams()):
        notes.append("Logos are not in these files. They come with a contest package.")
    return TeamList(registration.table(), notes)


def read_text(raw: bytes, name: str) -> TeamList:
    if workbooks.is_workbook(raw):
        return TeamList(*workbooks.read(raw, name))
    try:
        return TeamList(raw.decode(unicode_encoding(raw)))
    except UnicodeDecodeError as error:
        # Excel's plain CSV is in the computer's own code page, and no guess gets all names right.
        raise PackageRefused(f"{name} is not text in UTF-8. Save it as an Excel workbook or as CSV in UTF-8.") from error
