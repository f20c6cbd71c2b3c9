"""Take a problem out of its contest."""

from django.db.models import ProtectedError, QuerySet

from contests.errors import ProblemInUse
from contests.models import Assignment
from contests.problems.twins import keep_hiding
from judging.models import Lane, Submission
from judging.senders import after_senders
from judging.transactions import one_transaction


def remove(task: Assignment) -> None:
    """Take a problem out of its contest. It stays in the library. Raises ProblemInUse."""
    lanes = Lane.objects.filter(id=task.lane_id)

    def require_unused() -> None:
        if Submission.objects.filter(lane=task.lane_id).exclude(author=None).exists():
            raise ProblemInUse

    def remove_lane() -> None:
        require_unused()
        # The ledger keeps what the jury has tried, and so its lane stays.
        _delete(lanes.filter(submissions=None))

    with one_transaction():
        # This waits for a team's first run, which adds a row that must go with the problem.
        list(Assignment.objects.select_for_update().filter(id=task.id))
        require_unused()
        if task.grades.exists():
            raise ProblemInUse("This problem has grades by hand. Take them back on Progress first.")
        keep_hiding(task.round.activity_id)
        _delete(task)
        after_senders(lanes, remove_lane)


def _delete(rows: Assignment | QuerySet[Lane]) -> None:
    try:
        rows.delete()
    except ProtectedError as error:
        raise ProblemInUse from error
