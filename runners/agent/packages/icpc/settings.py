"""The settings of folders and tests in `data/`: `testdata.yaml`, `test_group.yaml`, a test's own `.yaml`."""

from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from runners.agent.errors import Invalid
from runners.agent.packages.icpc.grading import DEFAULT, Grading, read_grading
from runners.agent.packages.icpc.grading import KEYS as GRADING_KEYS
from runners.agent.packages.icpc.metadata import Metadata
from runners.agent.packages.icpc.plans import KEYS as PLAN_KEYS
from runners.agent.packages.icpc.plans import NOTHING, STATIC_KEYS, Plan, StaticTest, read_plan, read_static
from runners.agent.packages.icpc.words import words
from runners.agent.rules.validation import Reading
from runners.agent.rules.yaml_documents import at_line, parse_yaml

FILES = ("test_group.yaml", "testdata.yaml")
"""The names of a folder's settings in the formats, the newest first. All names are read in all formats."""

ARGUMENTS = frozenset({"args", "input_visualizer_args", "output_visualizer_args"})
VALIDATORS = frozenset(f"{side}_validator_{word}" for side in ("input", "output") for word in ("args", "flags"))
SCORING_KEYS = PLAN_KEYS | {"accept_score", "reject_score", "range"}
KNOWN = ARGUMENTS | VALIDATORS | GRADING_KEYS | PLAN_KEYS | STATIC_KEYS | {"full_feedback", "hint", "description"}
Flags = Mapping[str, tuple[str, ...]] | tuple[str, ...]
"""Arguments for all programs, or by their names."""


@dataclass(frozen=True, slots=True)
class Settings:
    """A folder's settings for its tests. A folder below inherits those that it does not set itself."""

    args: tuple[str, ...] = ()
    flags: tuple[str, ...] = ()
    input_flags: Flags = ()
    grading: Grading = DEFAULT
    plan: Plan = NOTHING
    static: StaticTest | None = None
    description: str = ""
    """These three are of this folder or test alone."""


class SettingsReader:
    """Reads the settings of one package. Faults and notes go to the reading."""

    def __init__(self, data: Path, metadata: Metadata, reading: Reading) -> None:
        self._data = data
        self._metadata = metadata
        self._reading = reading
        self.has_graders = not metadata.version.is_new
        """True if folders are graded as in the legacy format. Tools do so in drafts of the new one too, where its keys are used."""

    def of_folder(self, folder: Path, above: Settings) -> Settings:
        """The folder's own over those of the folder above."""
        path = next((folder / name for name in FILES if (folder / name).is_file()), None)
        if path is None:
            return Settings(above.args, above.flags, above.input_flags, above.grading)
        return self.of_file(path, above)

    def of_file(self, path: Path, above: Settings) -> Settings:
        """One file's over `above`."""
        where = f"data/{path.relative_to(self._data)}"
        try:
            document = parse_yaml(path.read_bytes(), where)
        except Invalid as error:
            self._reading.faults += error.faults
            return above
        members = document if isinstance(document, Mapping) else {}
        if document is not None and not isinstance(document, Mapping):
            self._reading.fault(where, "must be a map")
        self._note_keys(members, where, path)
        self.has_graders = self.has_graders or bool(GRADING_KEYS & members.keys())
        graded = members if self._metadata.scoring else {key: value for key, value in members.items() if key not in SCORING_KEYS}
        return Settings(
            args=self._words(members, "args", where, above.args),
            flags=self._words(members, _spelt(members, "output_validator"), where, above.flags),
            input_flags=self._by_name(members, _spelt(members, "input_validator"), where, above.input_flags),
            grading=read_grading({**graded, **self._metadata.grading}, where, above.grading, self._reading),
            plan=read_plan(members, where, self._reading),
            static=read_static(members, where, self._reading),
            description=text if isinstance(text := members.get("description"), str) else "",
        )

    def _note_keys(self, members: Mapping[str, Any], where: str, path: Path) -> None:
        for key in members:
            if key in SCORING_KEYS and not self._metadata.scoring:
                self._reading.note(where, f"{key}: ignored, the problem is not scoring")
            elif key not in KNOWN:
                self._reading.note_key(at_line(where, path, key), key)

    def _words(self, members: Mapping[str, Any], key: str, where: str, above: tuple[str, ...]) -> tuple[str, ...]:
        value = members.get(key)
        if isinstance(value, Mapping) and key.endswith("_flags"):
            # The legacy format may name the validator that is meant; there is one to speak of.
            value = value.get("flags")
        return tuple(words(value, f"{where}: {key}", self._reading)) if key in members else above

    def _by_name(self, members: Mapping[str, Any], key: str, where: str, above: Flags) -> Flags:
        value = members.get(key)
        if not isinstance(value, Mapping):
            return self._words(members, key, where, ()) if key in members else above
        named = {str(value.get("name")): value.get("flags")} if key.endswith("_flags") else value
        return {str(name): tuple(words(item, f"{where}: {key}", self._reading)) for name, item in named.items()}


def _spelt(members: Mapping[str, Any], program: str) -> str:
    """Return the key of a program's arguments: the legacy format calls them flags."""
    return f"{program}_flags" if f"{program}_flags" in members else f"{program}_args"
