"""The numbers of medals that a contest gives. Shares of the teams become numbers here, and nowhere else."""

import math
import re
from dataclasses import replace
from fractions import Fraction

from contests.models import Activity, ContestOptions, options_of
from contests.models.options import is_class
from contests.publishing.published import newest
from contests.publishing.ranking import ranking_of
from contests.standings.awards import Medals

USUAL_SHARES = "1/12, 1/4, 1/2"
TEAMS_PER_MEDAL = 12
"""With the usual four of each kind from 48 teams on, a quarter of the teams get a medal."""
_FRACTION = re.compile(r"0|1|[0-9]+/[1-9][0-9]*|0\.[0-9]+")
_PERCENTAGE = re.compile(r"([0-9]+(?:\.[0-9]+)?)%")


def medals_of(activity: Activity) -> Medals:
    """Return the numbers of the newest published results, or before that those of the contest's options.

    Shares are counted again if the number of teams has changed since the results were published.
    """
    options, published = options_of(activity), newest(activity)
    ranking = ranking_of(published.id) if published else None
    if ranking is None or ranking.medals is None:
        if is_class(activity):
            return Medals(0, 0, 0)
        if options.medal_shares:
            return medals_by_shares(options.medal_shares, ranked_teams(activity))
        if follows_teams(options):
            return fitting_medals(activity)
        return Medals(options.gold_medals, options.silver_medals, options.bronze_medals)
    if options.medal_shares and not is_class(activity):
        teams = ranked_teams(activity)
        if teams != sum(line.place is not None for line in ranking.lines):
            return replace(medals_by_shares(options.medal_shares, teams), extra_bronze=ranking.medals.extra_bronze)
    return ranking.medals


def proposed_medals(activity: Activity) -> Medals:
    """Return the numbers to offer for the next publication. Shares go before the numbers of an earlier one."""
    present, shares = medals_of(activity), options_of(activity).medal_shares
    if not shares or is_class(activity):
        return present
    return replace(medals_by_shares(shares, ranked_teams(activity)), extra_bronze=present.extra_bronze)


def follows_teams(options: ContestOptions) -> bool:
    """Return True while a new contest's numbers are untouched. A program can set them too."""
    numbers = Medals(options.gold_medals, options.silver_medals, options.bronze_medals)
    return options.fits_medals and numbers == Medals()


def fitting_medals(activity: Activity) -> Medals:
    """Return one to four medals of each kind, by the number of teams."""
    count = min(max(1, ranked_teams(activity) // TEAMS_PER_MEDAL), Medals().gold)
    return Medals(count, count, count)


def ranked_teams(activity: Activity) -> int:
    """Return the number of teams that shares are of: those with a place, with or without points."""
    return activity.participants.filter(ranked=True, disqualification=None).count()


def medals_by_shares(shares: str, teams: int) -> Medals:
    """Return how many places get each medal. A share is rounded up, so that a small contest has a gold medal too.

    Ties and teams without points are left to `awards`, as with any numbers.
    """
    gold, silver, bronze = (math.ceil(share * teams) for share in read_shares(shares))
    return Medals(gold, silver - gold, bronze - silver)


def read_shares(text: str) -> list[Fraction]:
    """Return the shares at which gold, silver and bronze end. Raises ValueError with a sentence for the jury."""
    compact = re.sub(r"\s*/\s*", "/", re.sub(r"\s+%", "%", text))
    shares = [_share(word) for word in re.findall(r"[^\s,;]+", compact)]
    if len(shares) != 3:
        raise ValueError(f"Give three shares, for gold, silver and bronze, such as {USUAL_SHARES}.")
    if shares != sorted(shares):
        raise ValueError(f"Each share includes the better medals, so it cannot be less than the one before: {USUAL_SHARES}.")
    if shares[-1] > 1:
        raise ValueError("A share cannot be more than all teams.")
    return shares


def _share(word: str) -> Fraction:
    if percentage := _PERCENTAGE.fullmatch(word):
        return Fraction(percentage[1]) / 100
    if _FRACTION.fullmatch(word):
        return Fraction(word)
    raise ValueError(f"“{word}” is not a share. Write a fraction such as 1/12, or a percentage such as 8.5%.")
