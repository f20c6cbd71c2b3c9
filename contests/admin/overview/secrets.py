"""Tell a contest's director which secrets its teams can learn: of included files, and of its problems elsewhere on the site."""

from collections import defaultdict
from collections.abc import Iterator
from datetime import datetime

from django.urls import reverse

from config.shared.limit import Limit, reaches
from contests.access import has_ended, is_exam
from contests.changes.effects import Effect, Effects, sentences_of
from contests.changes.sentences import leaks_in_words
from contests.matters import Matter
from contests.models import Activity
from contests.problems.hidden_output import unguarded_files
from contests.site.problem_set import problem_set_of
from contests.site.wording import worded
from contests.situations.elsewhere import leaks_of, read_neighbours
from contests.situations.secrets import Secret
from contests.situations.setup import read_setup
from contests.situations.twins import read_twins
from judging.errors import StorageUnavailable
from judging.files.blobs import storage


def included_file_matters(contest: Activity, now: datetime) -> Iterator[Matter]:
    """Ask about each stored problem whose programs can print a file that teams were not given."""
    if has_ended(contest, at=now):
        return
    try:
        with storage():
            problems = problem_set_of(contest)
            found = [(one, unguarded_files(one, problems.versions.get(one.id))) for one in problems.assignments]
    except StorageUnavailable:
        return
    for problem, files in found:
        if files:
            yield Matter(
                matter=f"included {problem.id}",
                bold=f"A program can print {files[0]} of problem {problem.slug}.",
                rest="That file is no download. Under More, choose Hide output, or Show output if it holds no secret.",
                button=f"Open {problem.slug}",
                address=reverse("jury_problem", args=[contest.slug, problem.slug]),
                red=False,
                icon="visibility",
                for_setup=True,
            )


def leak_matters(contest: Activity, now: datetime, limit: Limit | None) -> Iterator[Matter]:
    """Yield a line for each other place. The clock, a copy of a contest or a program can open one without any question."""
    if not read_twins(contest.id):
        return
    setup = read_setup(contest.id)
    if setup is None:
        return
    neighbours = read_neighbours(setup)
    by_place: dict[Activity, list[Effect]] = defaultdict(list)
    for lane, leaks in leaks_of(setup, neighbours, now=now).items():
        # Outside an exam, a problem that teams can read is often practised elsewhere on purpose.
        told = leaks if is_exam(contest) else frozenset(leak for leak in leaks if leak.secret is Secret.STATEMENT)
        for effect in leaks_in_words(setup, lane, told, neighbours):
            by_place[effect.other_contest or contest].append(effect)

    for place, effects in by_place.items():
        button, address = "Open problems", reverse("jury_problems", args=[contest.slug])
        if place != contest and reaches(limit, place):
            button, address = f"Open {place.title}", reverse("jury_settings", args=[place.slug])
        yield Matter(
            matter=f"secrets in {place.id}",
            bold=f"A problem of this {'exam' if is_exam(contest) else worded('$contest', contest)} is not secret.",
            rest=" ".join(sentences_of(Effects(contest, effects), limit=limit)),
            button=button,
            address=address,
            red=False,
            icon="visibility",
        )
