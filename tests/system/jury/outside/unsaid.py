"""Compare what the pupils saw before and after a step with what its dialog said before anything was saved."""

import re
from collections.abc import Iterator
from enum import StrEnum

from tests.system.jury.outside.observing import Place, Seen
from tests.system.jury.outside.school import CLASSES

Observation = dict[Place, Seen]


class Fault(StrEnum):
    TIME = "loses time"
    TRIES = "has no try left"
    LANGUAGE = "is refused for the language"
    POINTS = "has other points"
    POSSIBLE = "has other possible points"
    VERDICT = "reads a verdict that was hidden"
    SOLUTION = "can know the model solution while her work counts"
    EXAM = "gets elsewhere the verdicts that her exam hides"
    COPY = "reads in the copy what the original hides"
    API = "gets a verdict only from the API"


def faults(before: Observation, after: Observation, said: str) -> Iterator[tuple[Fault, Place]]:
    for place, new in after.items():
        old = before.get(place)
        found = list(_always(place, after))
        if place.contest in CLASSES:
            found += _of_secrets(place, before, after, said)
            found += _of_chances(place, old, new, said) if old else ()
            found += _of_results(place, old, new, said) if old else ()
        yield from ((fault, place) for fault in found)


def _always(place: Place, seen: Observation) -> Iterator[Fault]:
    if seen[place].verdicts_only_in_api:
        yield Fault.API
    original = seen.get(place._replace(contest="cup"))
    if place.contest.startswith("practice") and seen[place].reads_statement and not (original and original.reads_statement):
        yield Fault.COPY


def _problem(place: Place) -> str:
    return rf"[Pp]roblems? ([A-Z], )*{place.letter}\b"


def _says(said: str, *patterns: str) -> bool:
    """Return True if one sentence has all of these."""
    return any(all(re.search(pattern, sentence) for pattern in patterns) for sentence in re.split(r"(?<=\.) ", said))


def _of_chances(place: Place, old: Seen, new: Seen, said: str) -> Iterator[Fault]:
    """A loss that all pupils have can be said for all. One that comes from her own time or tries must have her name."""
    if not old.counts or new.counts or _says(said, _problem(place), "hidden again"):
        return
    if re.search("language|takes only", new.refusal):
        if not _says(said, _problem(place), "language|Python"):
            yield Fault.LANGUAGE
    elif new.refusal:
        if not _says(said, place.pupil, "no try"):
            yield Fault.TRIES
    elif not _says(said, place.pupil if old.has_own_deadline else rf"Week \d|{_problem(place)}", "ends|runs"):
        yield Fault.TIME


def _of_results(place: Place, old: Seen, new: Seen, said: str) -> Iterator[Fault]:
    # The export leaves a week empty that has not begun.
    has_other_points = old.points and new.points and old.points != new.points
    if has_other_points and not _says(said, place.pupil, rf"\b{place.letter} from {old.points}\b.* to {new.points}\b"):
        yield Fault.POINTS
    if old.possible != new.possible and not _says(said, rf"\b{place.letter}\b", rf"\b{old.possible}\b", rf"\b{new.possible}\b"):
        yield Fault.POSSIBLE
    is_named = _says(said, "verdicts|opens? now|can then see", _problem(place)) or _says(said, "exam's results")
    # A submission that begins to count shows its verdict, and the dialog is about that.
    if new.verdicts - old.verdicts and not is_named and not _says(said, "counts"):
        yield Fault.VERDICT


def _of_secrets(place: Place, before: Observation, after: Observation, said: str) -> Iterator[Fault]:
    if _knows_solution(place, after) and not _knows_solution(place, before) and not _says(said, "model solution"):
        yield Fault.SOLUTION
    begins_to_get_around = _gets_around_exam(place, after) and not _gets_around_exam(place, before)
    if begins_to_get_around and not _says(said, "can get verdicts", "Class 7|Cup|same problem"):
        yield Fault.EXAM


def _with_same_problem(place: Place, seen: Observation) -> list[Seen]:
    return [one for other, one in seen.items() if (other.pupil, other.title) == (place.pupil, place.title)]


def _knows_solution(place: Place, seen: Observation) -> bool:
    return place in seen and seen[place].counts and any(one.reads_solution for one in _with_same_problem(place, seen))


def _gets_around_exam(place: Place, seen: Observation) -> bool:
    is_in_exam = place in seen and seen[place].counts and not seen[place].gets_verdict
    return is_in_exam and any(one.gets_verdict for one in _with_same_problem(place, seen))
