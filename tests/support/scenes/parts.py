"""Short forms of the changes to parts and personal time, which show no dialog."""

from contests.models import Participant, Round
from contests.schedule.part_changes import GiveExtraTime, SavePart
from contests.schedule.store import change_times
from contests.visibility.access import Window


def save_part(part: Round, *, title: str, period: Window, minutes: int | None) -> None:
    """Add a part as the last one, or change it. `minutes` is the length of each team's window."""
    change_times(part.activity_id, SavePart(part.id, title, period, minutes))


def give_extra_time(team: Participant, *, minutes: int, part: Round | None = None) -> None:
    """Set a team's extra minutes in one part, or in each part. 0 takes them back."""
    change_times(team.activity_id, GiveExtraTime(team.id, minutes, part.id if part else None))
