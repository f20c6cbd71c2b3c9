"""The rows of a contest that the ledger covers, whole: what results are computed from besides submissions, and what was published.

Triggers record every change of them (contests/sql/record_row.sql). An audit reads them here and compares each column.
"""

from contextlib import suppress
from uuid import UUID

from django.db.models import QuerySet

from contests.models import Assignment, ContestSubmission
from judging.ledger.covered import Covered, row_form
from judging.models import LedgerRecord, VersionFacts
from judging.rules.states import RecordType

WHOLE = row_form("r")
TABLES = (
    Covered("activity", "contests_activity r", thread="r.id", key="r.id", form=WHOLE, label="r.title", noun="contest"),
    Covered("interruption", "contests_interruption r", thread="r.activity_id", key="r.id", form=WHOLE, label="r.reason"),
    Covered("round", "contests_round r", thread="r.activity_id", key="r.id", form=WHOLE, label="r.title", noun="part"),
    Covered("window_length", "contests_windowlength r", thread="r.activity_id", key="r.id", form=WHOLE),
    Covered("late_period", "contests_lateperiod r", thread="r.activity_id", key="r.id", form=WHOLE),
    Covered("own_judge", "contests_ownjudge r", thread="r.activity_id", key="r.id", form=WHOLE),
    Covered("earlier_worth", "contests_earlierworth r", thread="r.activity_id", key="r.id", form=WHOLE),
    Covered("personal_time", "contests_personaltime r", thread="r.activity_id", key="r.id", form=WHOLE),
    # The scoreboard has no problem without its row in the library, so neither has this.
    Covered(
        "assignment",
        "contests_assignment r JOIN contests_round o ON o.id = r.round_id JOIN judging_problem p ON p.id = r.problem_id",
        thread="o.activity_id",
        key="r.id",
        form=WHOLE,
        label="r.slug",
        noun="problem",
    ),
    Covered(
        "participant",
        "contests_participant r",
        thread="r.activity_id",
        key="r.id",
        form=row_form("r", digested=("affiliation", "name", "penalty_reason", "seat")),
        label="r.name",
        noun="team",
    ),
    Covered(
        "disqualification",
        "contests_disqualification r JOIN contests_participant p ON p.id = r.team_id",
        thread="p.activity_id",
        key="r.id",
        form=row_form("r", digested=("reason",)),
        label="'of ' || p.name",
    ),
    Covered(
        "manual_verdict",
        "contests_manualverdict r",
        thread="r.activity_id",
        key="r.id",
        # Earlier releases recorded the reason as it is.
        form=f"CASE WHEN r.salts = jsonb_build_object() THEN {WHOLE} ELSE {row_form('r', digested=('reason',))} END",
        label="r.verdict",
    ),
    Covered(
        "grade",
        "contests_manualgrade r JOIN contests_participant p ON p.id = r.team_id",
        thread="p.activity_id",
        key="r.id",
        form=row_form("r", digested=("note",)),
        label="'of ' || p.name",
    ),
    Covered(
        "publication",
        "contests_publication r",
        thread="r.activity_id",
        key="r.id",
        form=row_form("r", digested=("anchor", "document")),
        label="'number ' || r.number",
        decides=False,
    ),
    Covered(
        "withdrawal",
        "contests_publicationwithdrawal r JOIN contests_publication p ON p.id = r.publication_id",
        thread="p.activity_id",
        key="r.id",
        form=WHOLE,
        label="'of number ' || p.number",
        decides=False,
    ),
    # In a thread of its own, so that no contest's anchor or published ledger has it.
    Covered(
        "opinion",
        "contests_opinion r",
        thread="r.result_id",
        key="r.id",
        form=WHOLE,
        label="r.verdict",
        decides=False,
    ),
)


def lanes_of(activity: UUID) -> list[UUID]:
    """Return the lanes of a contest's problems."""
    return list(Assignment.objects.filter(round__activity=activity).order_by("lane").values_list("lane", flat=True))


def audited_of(activity: UUID) -> list[UUID]:
    """Return the ids that an audit of one activity looks at: its own, those of its lanes, and the problems whose facts it uses.

    The checker chooses the same from the ledger: `_anchored` in contests/standings/anchored.py.
    """
    lanes = lanes_of(activity)
    # A contest that changes a shared problem gets a copy, and earlier jobs keep the versions of the original.
    assignments = Assignment.objects.filter(round__activity=activity).values("id")
    problems = _ids_in(_changes_of_assignments(activity).filter(job__in=assignments), "problem_id")
    # The first release did not record which problems an assignment had.
    sent = ContestSubmission.objects.filter(lane__in=lanes, team__isnull=False).values("submission__version")
    problems |= set(VersionFacts.objects.filter(version__in=sent).values_list("version__problem", flat=True))
    return [activity, *lanes, *sorted(_with_facts(problems))]


def ever_audited_of(activity: UUID) -> list[UUID]:
    """Return `audited_of` with the lanes and problems that the contest no longer has. Its earlier publications rest on them."""
    present = audited_of(activity)
    changes = _changes_of_assignments(activity)
    former = (_ids_in(changes, "lane_id") | _with_facts(_ids_in(changes, "problem_id"))) - set(present)
    return [*present, *sorted(former)]


def _with_facts(problems: set[UUID]) -> set[UUID]:
    """Return the problems that have facts by the ledger or by the table. An audit must notice if either has lost them."""
    recorded = LedgerRecord.objects.filter(thread__in=problems).values_list("thread", flat=True)
    stored = VersionFacts.objects.filter(version__problem__in=problems).values_list("version__problem", flat=True)
    return {*recorded, *stored}


def _changes_of_assignments(activity: UUID) -> QuerySet[LedgerRecord]:
    return LedgerRecord.objects.filter(thread=activity, type=RecordType.CHANGED, data__table="assignment")


def _ids_in(changes: QuerySet[LedgerRecord], column: str) -> set[UUID]:
    """Return every id that these records give a column."""
    found = set()
    for value in changes.values_list(f"data__now__{column}", flat=True):
        # Most records leave the column alone. A damaged one must not stop the audit that names it.
        with suppress(ValueError):
            found.add(UUID(str(value)))
    return found
