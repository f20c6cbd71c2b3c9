"""Tell by their names which files are a test's input and answer. Drops and the form for writing problems share these rules."""

import filecmp
import re
from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path

from contests.importing.formats.programs import HEADERS, family_of
from contests.importing.formats.source import MAX_TEXT_MB, natural
from contests.importing.formats.statements import KINDS, PICTURES

ROLE = re.compile(r"(?<![a-z])(?:(?P<input>inputs?|in|inp)|outputs?|out|answers?|ans|expected)(?![a-z])|(?<=\.)(?:a|ok|sol)$")
"""The word in a file's path that makes it an input or an answer."""

JOINED_ROLE = re.compile(r"(?<=[a-z])(?:(?P<input>in)|out)(?:put)?(?=[-_ 0-9]*$)")
"""A role at the end of a word, as in `sumin1.txt`. It counts only if `sumout1.txt` exists too."""

LEADING_ROLE = re.compile(r"(?<![a-z])(?:(?P<input>in)|out)(?:put)?(?=[a-z]+[-_ ]?[0-9]+$)")
"""The same at the start of a word, as in `inSum1.txt`. The number keeps `inline.txt` and `outline.txt` apart."""

NO_TEST = frozenset(
    {*KINDS, *PICTURES, *HEADERS, ".zip", ".gz", ".doc", ".docx", ".odt", ".ppt", ".pptx", ".xlsx", ".eps", ".asy", ".dot", ".sh", ".bat"}
    | {".exe", ".o", ".class", ".pyc", ".log", ".aux", ".bak", ".err", ".desc", ".hint", ".yaml", ".yml", ".json", ".xml", ".interaction"}
    | {".validation", ".statement", ".download", ".args", ".visual", ".ini", ".cfg", ".toml"}
)
"""Files with these endings can be numbered like tests, and lie beside them."""

NEVER_WITH_ROLE = frozenset({*KINDS, *HEADERS, ".png", ".jpg", ".zip"})

LIKE_INPUT = re.compile(r"entr[aé]|eingabe|ingresso|wej|vstup|vhod|вход|ввод|输入|入力|\.(?:dat|tst|test|i)$")
LIKE_ANSWER = re.compile(r"sa[ií]da|salida|sortie|ausgabe|uscita|wyj|v[yý]stup|izhod|выход|вывод|输出|出力|res|exp|\.(?:cor|o)$")
"""These only say which of two readings is proposed."""

NUMBER = re.compile(r"[0-9]+")
MAX_UNKNOWN_KINDS = 20

Pair = tuple[Path, Path]
"""An input and its answer."""

ByKey = dict[str, list[Path]]


def pairs_among(files: Iterable[Path], root: Path) -> list[Pair]:
    """Return the inputs that have an answer, each with that answer. Only the names are looked at."""
    inputs, answers = by_test(files, root)
    return [(given[0], answers[key][0]) for key, given in inputs.items() if key in answers]


def by_test(files: Iterable[Path], root: Path) -> tuple[dict[str, list[Path]], dict[str, list[Path]]]:
    """Return the inputs and the answers, by what is left of their paths without the words for their role."""
    inputs: dict[str, list[Path]] = {}
    answers: dict[str, list[Path]] = {}
    texts: dict[str, list[Path]] = {}
    diffs: dict[str, list[Path]] = {}
    for path in files:
        name = str(path.relative_to(root)).lower().removesuffix(".txt")
        roles = list(ROLE.finditer(name))
        if name.endswith(".diff"):
            diffs[ROLE.sub("", name.removesuffix(".diff"))] = [path]  # Rime's 1.diff is the answer if 1.in has no other
        elif (roles or Path(name).name.isdigit()) and _may_have_role(path):
            side = answers if roles and not roles[-1]["input"] else inputs
            side.setdefault(ROLE.sub("", name).rstrip("."), []).append(path)
        elif path.suffix.lower() == ".txt":
            texts[name] = [path]  # case1.txt is the input if case1.out has no other
    for joined in (JOINED_ROLE, LEADING_ROLE):
        _pair_by_joined_roles(inputs, answers, texts, joined)
    answers = {name: diffs[name] for name in diffs.keys() & inputs.keys()} | answers
    inputs = {name: texts[name] for name in texts.keys() & answers.keys()} | inputs
    _pair_by_folders(inputs, answers, root)
    return inputs, answers


def _may_have_role(path: Path) -> bool:
    return not family_of(path) and path.suffix.lower() not in NEVER_WITH_ROLE


def _pair_by_joined_roles(inputs: ByKey, answers: ByKey, texts: ByKey, joined: re.Pattern[str]) -> None:
    """Add the pairs such as `sumin1.txt` and `sumout1.txt`, among the files without a partner."""
    alone = {key: inputs.get(key) or answers[key] for key in inputs.keys() ^ answers.keys()}
    alone |= texts
    keys_of_inputs: dict[str, str] = {}
    keys_of_answers: dict[str, str] = {}
    for key in alone:
        if role := joined.search(key):
            side = keys_of_inputs if role["input"] else keys_of_answers
            side[joined.sub("", key)] = key
    taken = inputs.keys() | answers.keys()
    for shared in (keys_of_inputs.keys() & keys_of_answers.keys()) - taken:
        given, answer = keys_of_inputs[shared], keys_of_answers[shared]
        inputs.pop(given, None)
        answers.pop(answer, None)
        inputs[shared] = alone[given]
        answers[shared] = alone[answer]


def _pair_by_folders(inputs: ByKey, answers: ByKey, root: Path) -> None:
    """Add the pairs such as `in/1.in` and `out/1.in`, among the files without a partner. Their folders say what they are."""
    lone_keys = inputs.keys() ^ answers.keys()
    if not lone_keys:
        return
    keys = {path: key for side in (inputs, answers) for key, paths in side.items() for path in paths}
    of_inputs: defaultdict[str, list[Path]] = defaultdict(list)
    of_answers: defaultdict[str, list[Path]] = defaultdict(list)
    for path in filter(_may_be_test, keys):
        folder = str(path.parent.relative_to(root)).lower()
        if roles := list(ROLE.finditer(folder)):
            side = of_inputs if roles[-1]["input"] else of_answers
            side[ROLE.sub("", folder)].append(path)
    for folder in of_inputs.keys() & of_answers.keys():
        for given, answer in _namesakes(of_inputs[folder], of_answers[folder]):
            if not lone_keys >= {keys[given], keys[answer]}:
                continue
            # Both can have the same key, and then lie in one list.
            for key in (keys[given], keys[answer]):
                inputs.pop(key, None)
                answers.pop(key, None)
                lone_keys.discard(key)
            inputs[keys[given]], answers[keys[given]] = [given], [answer]


def _namesakes(inputs: list[Path], answers: list[Path]) -> Iterator[Pair]:
    """Yield the files that agree in their names, but for endings and roles. In two plain series, the numbers are enough."""
    are_series = all(len({NUMBER.sub("0", path.name) for path in side}) == 1 for side in (inputs, answers))
    sides: tuple[ByKey, ByKey] = {}, {}
    for side, paths in zip(sides, (inputs, answers), strict=True):
        for path in paths:
            numbers = NUMBER.findall(path.name)
            mark = " ".join(numbers) if are_series and numbers else _without_role(path)
            side.setdefault(mark, []).append(path)
    for mark, given in sides[0].items():
        if len(given) == len(sides[1].get(mark, [])) == 1:
            yield given[0], sides[1][mark][0]


def _without_role(path: Path) -> str:
    name = path.stem if path.suffix[1:].isalpha() else path.name
    return re.sub(r"^(?:in|out)(?:put)?", "", ROLE.sub("", name.lower()))


def rival_answers(tests: Iterable[Pair], others: Iterable[Path], root: Path) -> Iterator[Pair]:
    """Yield each answer with every other file that could be that test's answer: by its role, or by differing only in its ending."""
    candidates = [path for path in others if _may_be_test(path)]
    if not candidates:
        return
    by_stem: defaultdict[Path, list[Path]] = defaultdict(list)
    for path in candidates:
        by_stem[path.with_suffix("")].append(path)
    inputs, by_role = by_test(candidates, root)
    are_inputs = {path for paths in inputs.values() for path in paths}
    for given, answer in tests:
        if not (given.is_relative_to(root) and answer.is_relative_to(root)):
            continue
        same_role = [path for key in by_test([answer], root)[1] for path in by_role.get(key, [])]
        namesakes = [path for stem in (answer.with_suffix(""), given.with_suffix("")) for path in by_stem.get(stem, [])]
        for rival in dict.fromkeys([*same_role, *namesakes]):
            if rival not in are_inputs and rival not in (given, answer):
                yield answer, rival


def say_the_same(first: Path, second: Path) -> bool:
    """Return True if two files have the same words. Large ones must have the same bytes."""
    if max(first.stat().st_size, second.stat().st_size) > MAX_TEXT_MB << 20:
        return filecmp.cmp(first, second, shallow=False)
    return first.read_bytes().split() == second.read_bytes().split()


def _may_be_test(path: Path) -> bool:
    return path.suffix.lower() not in NO_TEST and not family_of(path)


@dataclass(frozen=True, slots=True)
class UnknownPairs:
    """Files that come in pairs, with the likelier input first."""

    pairs: list[Pair]
    has_hint: bool
    """False if nothing in the names says which is the input."""

    @property
    def swapped(self) -> list[Pair]:
        return [(second, first) for first, second in self.pairs]


def unknown_pairs(files: Iterable[Path], root: Path) -> UnknownPairs | None:
    """Return the two largest series of files that have the same numbers in their names, as `t01.dat` and `t01.res` have."""
    series: defaultdict[str, dict[tuple[str, ...], Path]] = defaultdict(dict)
    for path in filter(_may_be_test, files):
        name = str(path.relative_to(root)).lower()
        if numbers := tuple(NUMBER.findall(name)):
            series[NUMBER.sub("0", name)][numbers] = path
    largest = sorted(series, key=lambda shape: (-len(series[shape]), shape))[:MAX_UNKNOWN_KINDS]
    for at, first in enumerate(largest):
        for second in largest[at + 1 :]:
            shared = series[first].keys() & series[second].keys()
            lean = _lean(first) - _lean(second)
            # Two series of inputs are not tests, and a single pair under unknown names can be anything.
            is_enough = len(shared) > 1 or (shared and abs(lean) > 1)
            if is_enough and 2 * len(shared) > len(series[first]) and _lean(first) * _lean(second) <= 0:
                found = sorted(((series[first][key], series[second][key]) for key in shared), key=lambda pair: natural(str(pair[0])))
                unknown = UnknownPairs(found, has_hint=bool(lean))
                return UnknownPairs(unknown.swapped, has_hint=True) if lean < 0 else unknown
    return None


def _lean(name: str) -> int:
    """Return a positive number if a name suggests an input, and a negative one for an answer."""
    if roles := list(ROLE.finditer(name.removesuffix(".txt"))):
        return 2 if roles[-1]["input"] else -2
    return bool(LIKE_INPUT.search(name)) - bool(LIKE_ANSWER.search(name))
