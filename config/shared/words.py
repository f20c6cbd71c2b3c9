"""PURE: fill the placeholders of a text whose words depend on the kind of its contest, as in "No $teams yet."."""

from collections.abc import Mapping
from string import Template


def with_capitals(words: Mapping[str, str]) -> dict[str, str]:
    """Add each placeholder's form for the start of a sentence: `$Team` beside `$team`."""
    capitals = {name.capitalize(): word.capitalize() for name, word in words.items()}
    return {**words, **capitals}


USUAL_WORDS = with_capitals(
    {
        "team": "team",
        "teams": "teams",
        "jury": "jury",
        "organisers": "organisers",
        "contest": "contest",
        "contests": "contests",
        "part": "part",
        "parts": "parts",
        "clarification": "clarification",
        "clarifications": "clarifications",
        # Phrases that would be wrong word by word.
        "your_team": "your team",
        "team_name": "team name",
        "team_or_affiliation": "team or affiliation",
    },
)


def filled(text: str, words: Mapping[str, str] = USUAL_WORDS) -> str:
    """Return a text of our source with these words. It must hold nothing that a user typed."""
    return Template(text).safe_substitute(words)
