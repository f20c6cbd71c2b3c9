"""Say where each medal ends in the jury's ranking."""

from django.utils.translation import override

from config.shared.database import database_now
from contests.models import Activity
from contests.scoreboard.board import Board, board_of
from contests.site.cells import reached
from contests.site.wording import worded
from contests.standings.awards import MEDALS, Medals, awards
from contests.visibility.access import EVERYTHING
from judging.text import many


def cut_offs(contest: Activity, medals: Medals) -> list[str]:
    """Return a sentence for each medal. They tell results of the freeze, so only the jury may read them."""
    board = board_of(contest, EVERYTHING.to_standings(), now=database_now())
    winners = {award.kind: award.teams for award in awards(board.table, medals, scoring=board.scoring)}
    counts = (medals.gold, medals.silver, medals.bronze + medals.extra_bronze)
    sentences, last = [], 0
    team = worded("$team", contest)
    for kind, count in zip(MEDALS, counts, strict=True):
        first, last = last + 1, last + count
        name = kind.removesuffix("-medal").capitalize()
        if count and first > board.teams:
            sentences.append(f"{name}: no {team}.")
        elif count:
            last_taken = min(last, board.teams)
            places = f"place {first}" if first == last_taken else f"places {first} to {last_taken}"
            sentences.append(f"{name}, {places} of {board.teams}: {_winners(board, winners[kind], team)}.")
    return sentences


def _winners(board: Board, teams: tuple[str, ...], word: str) -> str:
    """Ties and teams without points make the number of teams differ from that of the places."""
    weakest = board.row_of(teams[-1]) if teams else None
    if weakest is None:
        return f"no {word}"
    with override("en"):
        return f"{many(len(teams), word)}, down to {reached(weakest, board)}"
