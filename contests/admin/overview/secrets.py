"""Tell a contest's director which secrets its teams can learn: of included files, and of its problems elsewhere on the site."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from datetime import datetime

from django.urls import reverse

from config.shared.limit import Limit, reaches
from contests.admin.contest.twins import name_for, secrets_elsewhere
from contests.admin.shared.consequences import MOST_NAMED
from contests.changes.effects import Effect, Effects, sentences_of
from contests.changes.sentences import leaks_in_words, names_of
from contests.matters import Matter
from contests.models import Activity, AllowedTwin, Assignment
from contests.problems.hidden_output import unguarded_files
from contests.problems.twins import read_twins
from contests.site.problem_set import problem_set_of
from contests.site.wording import worded
from contests.situations.elsewhere import leaks_of, read_neighbours
from contests.situations.secrets import Secret
from contests.situations.setup import read_setup
from contests.situations.stopped_teams import allowing_address, is_soon
from contests.visibility.access import has_ended, is_exam
from contests.visibility.hidden_twins import ALLOW, SecretTwin, secret_twins
from judging.errors import StorageUnavailable
from judging.files.blobs import storage
from judging.text import listed, many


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
    """Yield the lines about problems that other contests have too. The clock, a copy or a program can share one without a question."""
    if not read_twins(contest.id):
        return
    elsewhere = secrets_elsewhere(contest, now)
    yield from _leaks(contest, now, limit, elsewhere)
    for other, twins in elsewhere.items():
        if hidden := [twin for twin in twins if twin.is_hidden]:
            yield Matter(
                matter=f"hidden in {other.id}",
                bold=f"{_letters(twin.secret for twin in hidden)} hidden in {name_for(limit, other)},",
                rest=f"from {_named(hidden, contest)}, for as long as it is a secret here.",
                button="Allow it there",
                address=str(allowing_address(contest, other)),
                permission=ALLOW,
                red=_stops_soon(hidden, now),
                icon="visibility_off",
            )
    yield from _hidden_here(contest, now, limit)


def _hidden_here(contest: Activity, now: datetime, limit: Limit | None) -> Iterator[Matter]:
    by_contest = defaultdict(list)
    for twin in secret_twins(contest, at=now):
        if twin.is_hidden:
            by_contest[twin.secret.round.activity].append(twin)
    for other, hidden in by_contest.items():
        matter = Matter(
            matter=f"secret of {other.id}",
            bold=f"{_letters(twin.problem for twin in hidden)} hidden from {_readers(hidden, contest)}:",
            rest=f"it is still a secret in {name_for(limit, other)}. An operator of that contest can allow it here.",
            button="Open problems",
            address=reverse("jury_problems", args=[contest.slug]),
            red=_stops_soon(hidden, now),
            icon="visibility_off",
        )
        if reaches(limit, other):
            matter = replace(matter, button="Allow it here", address=str(allowing_address(other, contest)), permission=ALLOW)
        yield matter


def _leaks(
    contest: Activity,
    now: datetime,
    limit: Limit | None,
    elsewhere: Mapping[Activity, list[SecretTwin]],
) -> Iterator[Matter]:
    """Yield a line for each place that tells a secret, unless it is hidden there or was allowed."""
    setup = read_setup(contest.id)
    if setup is None:
        return
    neighbours = read_neighbours(setup)
    twins = [(other.id, twin) for other, found in elsewhere.items() for twin in found]
    shown = {(twin.secret.id, other) for other, twin in twins if not twin.is_hidden}
    settled = {(twin.secret.id, other) for other, twin in twins} - shown
    settled.update(AllowedTwin.objects.filter(secret__round__activity=contest).values_list("secret", "activity"))
    by_place: dict[Activity, list[Effect]] = defaultdict(list)
    for lane, leaks in leaks_of(setup, neighbours, now=now).items():
        told = [leak for leak in leaks if (setup.problems[lane].id, leak.place.contest) not in settled]
        # Outside an exam, a problem that teams can read is often practised elsewhere on purpose.
        if not is_exam(contest):
            told = [leak for leak in told if leak.secret is Secret.STATEMENT]
        for effect in leaks_in_words(setup, lane, told, neighbours):
            by_place[effect.other_contest or contest].append(effect)

    for place, effects in by_place.items():
        matter = Matter(
            matter=f"secrets in {place.id}",
            bold=f"A problem of this {'exam' if is_exam(contest) else worded('$contest', contest)} is not secret.",
            rest=" ".join(sentences_of(Effects(contest, effects), limit=limit)),
            button="Open problems",
            address=reverse("jury_problems", args=[contest.slug]),
            red=False,
            icon="visibility",
        )
        if place in elsewhere:
            is_early = any(twin.is_seen_early(now) for twin in elsewhere[place])
            shown_to = [twin for twin in elsewhere[place] if not twin.is_hidden]
            has_joined = any(twin.has_joined_later for twin in shown_to)
            cause = "They had their places there first" if has_joined else "They could do so before"
            who = f"That concerns {_named(shown_to, contest)}. " if shown_to else ""
            rest = f"{matter.rest} {who}{cause}, so nothing is hidden from them. Use another problem, or allow it."
            matter = replace(
                matter, rest=rest, red=is_early, button="Allow it there", address=str(allowing_address(contest, place)), permission=ALLOW
            )
        elif place != contest and reaches(limit, place):
            matter = replace(matter, button=f"Open {place.title}", address=reverse("jury_settings", args=[place.slug]))
        yield matter


def _stops_soon(twins: Iterable[SecretTwin], now: datetime) -> bool:
    return any(is_soon(twin.stops_from(now), now) for twin in twins)


def _letters(problems: Iterable[Assignment]) -> str:
    """Return the beginning of a sentence about these problems, with its verb."""
    letters = sorted({problem.slug for problem in problems})
    return f"Problems {', '.join(letters)} are" if len(letters) > 1 else f"Problem {letters[0]} is"


def _named(twins: list[SecretTwin], keeper: Activity) -> str:
    """Return the readers for an operator of the contest with the secret. They are its own teams, so a few are named."""
    teams = {twin.theirs.team for twin in twins}
    if None in teams or len(teams) > MOST_NAMED:
        return _readers(twins, keeper)
    return listed(list(names_of(keeper, [str(team) for team in teams]).values()))


def _readers(twins: Iterable[SecretTwin], contest: Activity) -> str:
    teams = {twin.team for twin in twins}
    readers = ["visitors"] if None in teams else []
    if count := len(teams - {None}):
        readers.insert(0, many(count, worded("$team", contest)))
    return " and ".join(readers)
