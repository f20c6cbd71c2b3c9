"""The dialog that moves a problem to another part, and so gives it that part's times."""

from typing import Any

from contests.admin.shared.part_field import PartField
from contests.admin.shared.time_change import TimeChangeForm
from contests.models import Activity
from contests.schedule.part_changes import MoveProblem
from contests.schedule.values import Change
from contests.site.wording import worded


class MoveForm(TimeChangeForm):
    """Another part of the same contest, in which the problem's letter is free."""

    offers_counting = True

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["part"] = PartField(self.contest.rounds.exclude(assignments__slug=self.obj.slug))
        self.fields["part"].label = worded("$Part", self.contest)
        self.order_fields(["part"])

    @property
    def contest(self) -> Activity:
        contest: Activity = self.obj.round.activity
        return contest

    def proposed(self) -> Change | None:
        return None

    def describe(self, cleaned_data: dict[str, Any]) -> Change:
        return MoveProblem(self.obj.id, cleaned_data["part"].id)
