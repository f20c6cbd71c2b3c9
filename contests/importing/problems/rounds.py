"""Tell the folders of a year, a day or a round from those that only sort files by their kind."""

import re
from pathlib import PurePosixPath

from contests.importing.formats import plain
from contests.importing.formats.account import JURY_WORD
from contests.importing.formats.documents import letters_of
from contests.importing.formats.statements import STATEMENT_WORD
from contests.importing.problems.splitting import PART_OF_PACKAGE

KIND_OF_FILE = re.compile(r"(?:la)?tex|html|pdfs?|md|texts?|src|code|judges?|jury|release")


def is_of_another_round(folder: PurePosixPath, problem: PurePosixPath) -> bool:
    """Return True for a folder such as `2020/tex` or `practice`, beside `2019/A` or `final/A`."""
    own, others = rounds_of(problem.parent, folder), rounds_of(folder, problem)
    return not (own <= others or others <= own)


def rounds_of(folder: PurePosixPath, other: PurePosixPath) -> set[str]:
    """Return the names on the way to a folder that could be those of a year, a day or a round."""
    shared = {other, *other.parents}
    names = [above.name for above in (folder, *folder.parents) if above not in shared]
    return {letters_of(name) for name in names if not says_what_it_holds(name)}


def says_what_it_holds(folder: str) -> bool:
    patterns = (KIND_OF_FILE, PART_OF_PACKAGE, JURY_WORD, plain.TEST_FOLDER)
    if any(pattern.fullmatch(folder.casefold()) for pattern in patterns):
        return True
    return bool(STATEMENT_WORD.match(folder)) and folder.isalpha()
