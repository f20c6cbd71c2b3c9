"""Store and read the jury's answer that outdated verdicts stand."""

from collections.abc import Iterable, Mapping
from uuid import UUID

from django.db.models import QuerySet

from contests.models import KeptVerdict
from contests.problems.earlier_limits import judge_alike
from contests.problems.own_types import is_own_type
from contests.problems.same_judging import with_other_tests
from judging.capacity import declared_judges, digests_in
from judging.models import Lane, ProblemVersion, Submission, present_versions

CHUNK = 1000


def keep_verdicts(submissions: QuerySet[Submission]) -> None:
    """Say that these submissions' verdicts stand, as their problems are judged now."""
    lanes = Lane.objects.filter(id__in=submissions.values("lane")).in_bulk()
    present, codes = present_versions(lanes.values()), _codes(lanes.values())
    rows = [
        KeptVerdict(submission_id=sent, version=present[lane].id, config=lanes[lane].config, code=codes[lane])
        for sent, lane in submissions.values_list("id", "lane")
    ]
    KeptVerdict.objects.bulk_create(
        rows,
        batch_size=CHUNK,
        update_conflicts=True,
        unique_fields=["submission"],
        update_fields=["version", "config", "code"],
    )


def kept_among(submissions: list[UUID], present: Mapping[UUID, ProblemVersion]) -> set[UUID]:
    """Return those whose verdicts stand, and whose problems have not changed since the jury said so."""
    return _still_kept(KeptVerdict.objects.filter(submission__in=submissions), present)


def published_in(lanes: Iterable[UUID], present: Mapping[UUID, ProblemVersion]) -> set[UUID]:
    """Return the submissions that an earlier release published as final, unless their problems have changed since."""
    return _still_kept(KeptVerdict.objects.filter(submission__lane__in=lanes, was_published=True), present)


def _still_kept(answers: QuerySet[KeptVerdict], present: Mapping[UUID, ProblemVersion]) -> set[UUID]:
    rows = list(answers.values_list("submission", "submission__lane", "version", "config", "code"))
    if not rows:
        return set()
    lanes = Lane.objects.in_bulk({row[1] for row in rows})
    codes = _codes(lanes.values())
    # All answers of one Discard are equal, so compare each kind once.
    kinds = {row[1:] for row in rows}
    changed = with_other_tests({kind: (kind[1], present[kind[0]].id) for kind in kinds})
    for lane, version, config, code in kinds:
        has_other_code = code and codes[lane] and code != codes[lane]
        if has_other_code or not judge_alike(config, lanes[lane].config, present[lane]):
            changed.add((lane, version, config, code))
    return {row[0] for row in rows if row[1:] not in changed}


def _codes(lanes: Iterable[Lane]) -> dict[UUID, str]:
    """Return by lane the digests of the own judge's code that its runners have now."""
    wanted = list(lanes)
    judges = declared_judges() if any(is_own_type(lane.problem_type) for lane in wanted) else {}
    digests = {lane.id: digests_in(lane.pools, judges.get(lane.problem_type, ())) for lane in wanted}
    return {lane: " ".join(sorted(found)) for lane, found in digests.items()}
