"""The rows besides jobs that the ledger covers, in the form in which it holds them.

A verb, or a trigger, puts this form of a row into its record; an audit reads the tables in the same form and compares. The SQL
stands here and not in a function of the database, which the database's owner could replace.
"""

import json
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Any
from uuid import UUID

from django.db import connection

from config.shared.database import prepared_cursor
from judging.models import LedgerRecord
from judging.rules.states import RecordType

INSTANT = """to_char({} AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"')"""
DIGEST = "encode(sha256(convert_to({}, 'UTF8')), 'hex')"


@dataclass(frozen=True, slots=True)
class Covered:
    """The covered columns of one table. All but the name are SQL: where the rows are, and of a row its thread, key and form.

    `label` is what people call a row. `decides` says whether results are computed from the table.
    `noun` is the pages' word for a row, if that is not the table's name.
    """

    name: str
    rows: str
    thread: str
    key: str
    form: str
    label: str = "''"
    decides: bool = True
    noun: str = ""

    @property
    def stream(self) -> str:
        """The query of an audit: thread, key and form of each row, by thread. The scope's condition takes the place of {}."""
        selected = f"SELECT uuid_send({self.thread}), {self.key}::text, {self.form} FROM {self.rows}"
        return f"{selected} WHERE {self.thread} {{}} ORDER BY {self.thread}"

    def one(self, key: str) -> str:
        """Return the query for the form of one row, as JSON text. `key` is SQL."""
        return f"SELECT {self.form} FROM {self.rows} WHERE {self.key} = {key}"

    def read(self, key: UUID) -> dict[str, Any] | None:
        """Return the form of one row, None when there is none."""
        with prepared_cursor() as cursor:
            cursor.execute(self.one("%s"), [key])
            found = cursor.fetchone()
        return json.loads(found[0]) if found else None


# Of people the ledger has no names, so a team is called by its number or its account.
_LABEL_BY_LEDGER = """
SELECT coalesce(now->>'title', now->>'slug', now->>'number', (SELECT u.username FROM auth_user u WHERE u.id::text = now->>'user_id'),
    now->>'reason')
FROM (SELECT r.data->'now' AS now FROM judging_ledgerrecord r WHERE r.job::text = %s AND r.type = 'changed' ORDER BY r.n LIMIT 1) added
"""


def label_of(name: str, key: object) -> str:
    """Return what people call a row of a covered table; where it is gone, by what the ledger says of it."""
    found = next((table for table in TABLES if table.name == name), None)
    if found is None:
        return ""
    with connection.cursor() as cursor:
        cursor.execute(f"SELECT {found.label} FROM {found.rows} WHERE {found.key}::text = %s", [str(key)])
        row = cursor.fetchone()
        if row is None:
            cursor.execute(_LABEL_BY_LEDGER, [str(key)])
            row = cursor.fetchone()
    return str(row[0] or "") if row else ""


def names_of_rows(keys: Collection[UUID]) -> dict[UUID, str]:
    """Return what each of these changed rows is, and its title or letter when it was added."""
    nouns = {table.name: table.noun for table in TABLES}
    changes = LedgerRecord.objects.filter(job__in=keys, type=RecordType.CHANGED)
    names = {}
    for key, data in changes.order_by("job", "n").distinct("job").values_list("job", "data"):
        noun = nouns.get(data["table"]) or data["table"].replace("_", " ")
        row = data["now"] or data["was"] or {}
        label = row.get("title") or row.get("slug") or row.get("number") or ""
        names[key] = f"{noun} {label}".strip()
    return names


def columns_form(columns: Mapping[str, str]) -> str:
    """Return SQL for the form of a row with these members, each under its name in the ledger."""
    members = ", ".join(f"'{name}', {column}" for name, column in columns.items())
    return f"json_build_object({members})::text"


def row_form(row: str, *, digested: Sequence[str] = ()) -> str:
    """Return SQL for the form of a whole row, every column as text. Of `digested` ones it has the SHA-256, with the row's `salts`."""
    names = ", ".join(f"'{name}'" for name in digested)
    digest = DIGEST.format(f"coalesce(to_jsonb({row})->'salts'->>c.key, '') || c.value")
    value = f"CASE WHEN c.key = ANY (ARRAY[{names}]::text[]) THEN {digest} ELSE c.value END"
    return f"(SELECT json_object_agg(c.key, {value}) FROM jsonb_each_text(to_jsonb({row}) - 'salts') c)::text"


def _salted(column: str) -> str:
    """Return SQL for a text of a submission as the ledger has it: its salted digest, or itself if the submission has no salt."""
    return f"CASE s.salt WHEN '' THEN {column} ELSE {DIGEST.format(f's.salt || {column}')} END"


_FILE = f"json_build_array({_salted('f.name')}, {_salted('f.file_name')}, f.file_id, {_salted('d.sha256')})"
_FILES = f"""
(SELECT coalesce(json_agg({_FILE} ORDER BY f.position), '[]')
FROM judging_submissionfile f LEFT JOIN judging_storedfile d ON d.id = f.file_id WHERE f.submission_id = s.id)
"""
# The server's own reasons, and those from before 0.11.0, have no salt.
_EXCLUDED_REASON = f"""
coalesce((SELECT {DIGEST.format("r.salt || r.text")} FROM judging_ledgerreason r
    WHERE r.subject = s.id AND r.at = s.excluded_at AND r.text = s.excluded_reason LIMIT 1), s.excluded_reason)
"""
SUBMISSION = Covered(
    name="submission",
    rows="judging_submission s",
    thread="s.thread_id",
    key="s.id",
    form=columns_form(
        {
            "attempts": "s.attempts",
            "author": "s.author",
            "created_at": INSTANT.format("s.created_at"),
            "deleted_at": INSTANT.format("s.deleted_at"),
            "excluded_at": INSTANT.format("s.excluded_at"),
            "excluded_reason": _EXCLUDED_REASON,
            "files": _FILES,
            "lane": "s.lane_id",
            "late": "s.late",
            "number": "s.number",
            "organization": "s.organization",
            "props": DIGEST.format("s.salt || s.props"),
            "version": "s.version_id",
        }
    ),
)
TICKET = Covered(
    name="ticket",
    rows="judging_ticket k JOIN judging_submission s ON s.id = k.submission_id",
    thread="s.thread_id",
    key="k.submission_id",
    form=columns_form(
        {
            "content": _salted("k.content"),
            "created_at": INSTANT.format("k.created_at"),
            "job": "k.job",
            "key": _salted("k.key"),
            "organization": "k.organization",
            "scope": "k.scope",
        }
    ),
)
HOLD = Covered(
    name="hold",
    rows="judging_rejudgingitem i JOIN judging_submission s ON s.id = i.submission_id AND i.aside AND i.job IS NOT NULL",
    thread="s.lane_id",
    key="i.job",
    form=columns_form({"rejudging": "i.rejudging_id"}),
)
"""An attempt whose result a rejudging keeps on hold. A lane's thread tells of those of its submissions."""
CONFIGURATION = Covered(
    name="configuration",
    rows="judging_lane l JOIN judging_problem p ON p.id = l.problem_id AND l.config <> ''",
    thread="l.id",
    key="l.id",
    form=columns_form({"config": "judge_public_configuration(l.config, l.config_salt)"}),
    label="'of ' || p.title",
)
"""Runners are told this of a problem in a contest besides its package: another time limit, say.

Only a function can survive a text that is no JSON. An audit compares that function with its file too.
"""
VERSION_FACTS = Covered(
    name="version_facts",
    rows="judging_versionfacts f JOIN judging_problemversion v ON v.id = f.version_id JOIN judging_problem p ON p.id = v.problem_id",
    thread="v.problem_id",
    key="v.id",
    form=columns_form({"max_score": "to_jsonb(f.max_score)::text", "number": "v.number::text", "subtasks": "f.subtasks::text"}),
    label="'of ' || p.title || ', version ' || v.number",
)
"""The highest score and the subtasks of a problem's version. The problem has a thread with its own id."""
ONE_POINT = Covered(
    name="one_point",
    rows=(
        "judging_factssupplement f JOIN judging_problemversion v ON v.id = f.facts_id AND f.is_one_point "
        "JOIN judging_problem p ON p.id = v.problem_id"
    ),
    thread="v.problem_id",
    key="v.id",
    form=columns_form({"is_one_point": "f.is_one_point::text"}),
    label=VERSION_FACTS.label,
)
"""A version whose highest score of 1 is a point of its own, and does not stand for pass-fail."""
FLEET = Covered(
    name="fleet",
    rows="(SELECT * FROM runners_runner WHERE max_members IS NOT NULL) f",
    thread="f.id",
    key="f.id",
    form=columns_form(
        {
            "max_members": "f.max_members::text",
            "name": "f.name",
            "paused": "(f.paused_at IS NOT NULL)::text",
            "pools": "to_jsonb(f.tags)::text",
            "state": "f.state",
        }
    ),
    label="f.name",
    decides=False,
)
"""What operators decided about a fleet. Its thread has its own id, and also tells of its tokens and members."""
FLEET_TOKEN = Covered(
    name="fleet_token",
    rows="runners_fleettoken k JOIN runners_runner f ON f.id = k.fleet_id",
    thread="k.fleet_id",
    key="k.id",
    form=columns_form({"mark": "encode(sha256(k.digest), 'hex')", "until": "extract(epoch FROM k.expires_at)::bigint::text"}),
    label="'of ' || f.name",
    decides=False,
)
FLEET_MEMBER = Covered(
    name="fleet_member",
    rows="runners_runner m JOIN runners_runner f ON f.id = m.fleet_id",
    thread="m.fleet_id",
    key="m.id",
    form=columns_form({"fingerprint": "m.fingerprint", "name": "m.name"}),
    label="m.name || ' of ' || f.name",
    decides=False,
)
TABLES = [SUBMISSION, TICKET, HOLD, CONFIGURATION, VERSION_FACTS, ONE_POINT, FLEET, FLEET_TOKEN, FLEET_MEMBER]
"""Whatever an audit compares besides jobs. Other applications add theirs when they are loaded."""
