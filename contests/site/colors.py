"""The balloons' colours as one small stylesheet a contest. Styles inside pages are forbidden by the content policy."""

from collections.abc import Iterable

from contests.scoreboard.board import Balloon

LIGHT_PAGE, DARK_PAGE = "#ffffff", "#11151b"
WHITE_IN_THE_DARK = "#dfe4eb"
"""Pure white glares on a dark page."""
FEWEST_COLUMNS = 8
"""On a phone a team's name stands across the columns of the problems, and needs the room."""
DISTINCT = 1.3
"""A colour with less contrast than this to the page gets the edge of a field."""


def stylesheet(balloons: Iterable[Balloon]) -> str:
    """Return a class for each problem: its colour, black or white text on it, and its rim."""
    shown = list(balloons)
    rules = [f":root{{--problems:{max(len(shown), FEWEST_COLUMNS)}}}"]
    for balloon in shown:
        rules.append(f".p-{balloon.letter}{{{_variables(balloon.color, LIGHT_PAGE)}}}")
        dark = WHITE_IN_THE_DARK if balloon.color.lower() == "#ffffff" else balloon.color
        rules.append(f".dark .p-{balloon.letter}{{{_variables(dark, DARK_PAGE)}}}")
        rules.append(f"@media(prefers-color-scheme:dark){{.auto .p-{balloon.letter}{{{_variables(dark, DARK_PAGE)}}}}}")
    return "\n".join(rules) + "\n"


def _variables(color: str, page: str) -> str:
    text = max(("#000000", "#ffffff"), key=lambda ink: contrast(ink, color))
    rim = (
        "var(--edge)" if contrast(color, page) < DISTINCT else f"color-mix(in srgb,{color} 75%,{'#000' if page == LIGHT_PAGE else '#fff'})"
    )
    return f"--p:{color};--on:{text};--rim:{rim}"


def contrast(one: str, other: str) -> float:
    """Return the contrast ratio of two colours as WCAG 2 defines it, from 1 to 21."""
    bright, dim = sorted((_luminance(one), _luminance(other)), reverse=True)
    return (bright + 0.05) / (dim + 0.05)


def _luminance(color: str) -> float:
    parts = [int(color[place : place + 2], 16) / 255 for place in (1, 3, 5)]
    red, green, blue = (part / 12.92 if part <= 0.04045 else ((part + 0.055) / 1.055) ** 2.4 for part in parts)
    return 0.2126 * red + 0.7152 * green + 0.0722 * blue
