"""Choose the program of each team that is compared, and read it."""

from contextlib import suppress
from uuid import UUID

from contests.features.similarity.tokens import MAX_SOURCE_KB, NotComparable, Token, tokens_of
from contests.models import Assignment, ContestSubmission, SubmissionKind
from contests.standings.points import ACCEPTED
from judging.files.blobs import open_whole, storage
from judging.models import SubmissionFile
from runners.agent.errors import Unavailable
from runners.agent.packages import output_only
from runners.agent.rules.language_table import find_language

LINES_OF_A_FILE = 1_000_000
"""Line 7 of a program's second file is its line 1,000,007."""


def chosen_submissions(assignment: Assignment) -> list[ContestSubmission]:
    """Return one submission of each team, in the order in which they were sent. More would make a team's code look common.

    It is the first that reached the team's best result, so a later disguise does not hide a copy. If none scored, it is the last.
    """
    sent = ContestSubmission.objects.existing().filter(assignment=assignment, team__isnull=False).exclude(language=output_only.LANGUAGE)
    columns = ("team", "number", "created_at", "language", "kind", "verdict", "score", "max_score")
    best: dict[UUID | None, ContestSubmission] = {}
    for submission in sent.only(*columns).order_by("created_at", "number"):
        earlier = best.get(submission.team_id)
        if earlier is None or _replaces(submission, earlier):
            best[submission.team_id] = submission
    return sorted(best.values(), key=lambda submission: (submission.created_at, submission.number))


def _replaces(later: ContestSubmission, earlier: ContestSubmission) -> bool:
    if earlier.kind == SubmissionKind.COUNTING and later.kind != SubmissionKind.COUNTING:
        return False
    return _share(later) > _share(earlier) or _share(earlier) == 0


def _share(submission: ContestSubmission) -> float:
    """Return how much of the problem it solved. This only orders a team's tries."""
    if submission.score is not None and submission.max_score:
        return submission.score / submission.max_score
    return float(submission.verdict == ACCEPTED)


def tokens_of_submission(submission: ContestSubmission) -> list[Token]:
    """Return the tokens of all its files. Raises NotComparable, StorageUnavailable."""
    tokens: list[Token] = []
    for place, sent in enumerate(files_of(submission.id)):
        with storage(), open_whole(sent.file.sha256) as stored:
            source = stored.read((MAX_SOURCE_KB << 10) + 1)
        offset = place * LINES_OF_A_FILE
        in_file = tokens_of(source, name_for_lexer(submission.language, sent.file_name))
        tokens += [Token(token.text, token.spelling, token.line + offset) for token in in_file]
    if not tokens:
        raise NotComparable("it has no code")
    return tokens


def files_of(submission: UUID) -> list[SubmissionFile]:
    return list(SubmissionFile.objects.filter(submission=submission).select_related("file").order_by("position"))


def name_for_lexer(language: str, file_name: str) -> str:
    """Return a name that tells the language. A team can send Python in a file called notes.txt."""
    with suppress(Unavailable):
        if known := find_language(language):
            return f"main{known.extensions[0]}"
    return file_name
