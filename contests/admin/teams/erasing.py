"""The dialogs that erase what was sent, with how much it is."""

from collections.abc import Iterator

from django.db.models import Count

from contests import publishing
from contests.admin.shared.actions import Reason
from contests.admin.shared.confirmation import Sworn
from contests.models import Activity
from judging.text import many


class Erasing(Sworn):
    """Why, and by whom; `row` is the participant, or the activity that is emptied."""

    def effects(self) -> Iterator[object]:
        numbers = self.row.submissions.existing().aggregate(count=Count("id"), judged=Count("verdict"))
        count, judged = numbers["count"], numbers["judged"]
        yield f"{many(count, 'submission')} {'is' if count == 1 else 'are'} deleted, {judged} of them with a verdict."
        published = publishing.newest(self.row if isinstance(self.row, Activity) else self.row.activity)
        if published is not None and count:
            yield f"The final results, number {published.number}, are superseded by this."


class Removing(Reason):
    """Name the contest that is deleted."""

    @property
    def named(self) -> str:
        """Return its title, for the heading."""
        title: str = self.row.title
        return title
