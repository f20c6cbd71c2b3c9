"""Tell a contest's director which secrets its teams can learn: of included files, and of its problems elsewhere on the site."""

from collections import defaultdict
from collections.abc import Iterator, Mapping
from dataclasses import replace
from datetime import datetime

from django.urls import reverse

from config.shared.limit import Limit, reaches
from contests.admin.contest.twins import secrets_elsewhere
from contests.admin.shared.consequences import MOST_NAMED
from contests.changes.effects import Effect, Effects, sentences_of
from contests.changes.sentences import leaks_in_words, names_of
from contests.models import Activity, AllowedTwin
from contests.notices import WARNING, WRONG, Button, Notice
from contests.problems.hidden_output import unguarded_files
from contests.problems.twins import read_twins
from contests.site.problem_set import problem_set_of
from contests.site.wording import worded
from contests.situations.elsewhere import leaks_of, read_neighbours
from contests.situations.secrets import Secret
from contests.situations.setup import read_setup
from contests.situations.stopped_teams import allowing_address, hidden_here, name_for, problems_are, readers_of, stops_soon
from contests.visibility.access import has_ended, is_exam
from contests.visibility.hidden_twins import ALLOW, SecretTwin
from judging.errors import StorageUnavailable
from judging.files.blobs import storage
from judging.text import listed


def included_file_notices(contest: Activity, now: datetime) -> Iterator[Notice]:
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
            title = f"A program can print {files[0]} of problem {problem.slug}."
            detail = "That file is no download. Under More, choose Hide output, or Show output if it holds no secret."
            address = reverse("jury_problem", args=[contest.slug, problem.slug])
            button = Button(f"Open {problem.slug}", address)
            yield Notice(WARNING, title, detail, button, icon="visibility", for_setup=True)


def leak_notices(contest: Activity, now: datetime, limit: Limit | None) -> Iterator[Notice]:
    """Yield the lines about problems that other contests have too. The clock, a copy or a program can share one without a question."""
    if not read_twins(contest.id):
        return
    elsewhere = secrets_elsewhere(contest, now)
    yield from _leaks(contest, now, limit, elsewhere)
    for other, twins in elsewhere.items():
        if hidden := [twin for twin in twins if twin.is_hidden]:
            yield Notice(
                WRONG if stops_soon(hidden, now) else WARNING,
                f"{problems_are(twin.secret for twin in hidden)} hidden in {name_for(limit, other)},",
                f"from {_named(hidden, contest)}, for as long as it is a secret here.",
                Button.dialog("Allow it there", allowing_address(contest, other), ALLOW),
                key=f"hidden in {other.id}",
                icon="visibility_off",
            )
    yield from hidden_here(contest, now, limit)


def _leaks(
    contest: Activity,
    now: datetime,
    limit: Limit | None,
    elsewhere: Mapping[Activity, list[SecretTwin]],
) -> Iterator[Notice]:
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
        notice = Notice(
            WARNING,
            f"A problem of this {'exam' if is_exam(contest) else worded('$contest', contest)} is not secret.",
            " ".join(sentences_of(Effects(contest, effects), limit=limit)),
            Button("Open problems", reverse("jury_problems", args=[contest.slug])),
            key=f"secrets in {place.id}",
            icon="visibility",
        )
        if place in elsewhere:
            is_early = any(twin.is_seen_early(now) for twin in elsewhere[place])
            shown_to = [twin for twin in elsewhere[place] if not twin.is_hidden]
            has_joined = any(twin.has_joined_later for twin in shown_to)
            cause = "They had their places there first" if has_joined else "They could do so before"
            who = f"That concerns {_named(shown_to, contest)}. " if shown_to else ""
            detail = f"{notice.detail} {who}{cause}, so nothing is hidden from them. Use another problem, or allow it."
            button = Button.dialog("Allow it there", allowing_address(contest, place), ALLOW)
            notice = replace(notice, level=WRONG if is_early else WARNING, detail=detail, button=button)
        elif place != contest and reaches(limit, place):
            notice = replace(notice, button=Button(f"Open {place.title}", reverse("jury_settings", args=[place.slug])))
        yield notice


def _named(twins: list[SecretTwin], keeper: Activity) -> str:
    """Return the readers for an operator of the contest with the secret. They are its own teams, so a few are named."""
    teams = {twin.theirs.team for twin in twins}
    if None in teams or len(teams) > MOST_NAMED:
        return readers_of(twins, keeper)
    return listed(list(names_of(keeper, [str(team) for team in teams]).values()))
