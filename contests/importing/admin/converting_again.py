"""Ask before a wrongly converted problem is converted again."""

from collections.abc import Iterable
from typing import Any

from config.shared.admin.forms import ActionForm
from contests.admin.shared.page import limit_in
from contests.importing.problems.converting_again import wrong_conversion
from contests.problems.sharing import contests_with


class ConvertAgainForm(ActionForm):
    """Says what was wrong. It asks for no reason, since that is the reason."""

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.wrong = wrong_conversion(self.obj)

    def get_summary(self) -> Iterable[object]:
        """Yield what is corrected, and the other contests that have this problem."""
        for mistake in self.wrong.mistakes if self.wrong else ():
            yield f"Wrong until now: {mistake.value}"
        if self.wrong and self.wrong.was_edited:
            yield "What was changed with Edit is not in the original. Only the title and the time limit stay. Make the other changes again."
        for other in contests_with(self.obj.problem_id, only=limit_in(self.request)):
            if other.id != self.obj.round.activity_id:
                yield f"{other.title} keeps the old package until you convert it there too."

    def get_refusal(self) -> str:
        if self.wrong is None:
            return f"Problem {self.obj.slug} does not need another conversion."
        if self.wrong.refusal:
            return f"The original is now refused. {self.wrong.refusal} Correct the original, and choose Replace ZIP."
        return ""
