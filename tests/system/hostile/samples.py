"""Valid inputs for each reader, with as many of its settings as fit together. An archive is a map of names to contents."""

import hashlib
import json

from tests.runners.agent.icpc import ADD, legacy, new
from tests.support.problems import foreign_problems as foreign
from tests.support.problems import other_systems, recipes
from tests.support.problems.dropping import tar, under
from tests.support.problems.zip_files import workbook_files, zip_file

ANSWERS = {"answers.zip": {"answers/1a.out": "3\n" * 50, "answers/1b.out": "42\n", "__MACOSX/._1a.out": "x"}}
SOURCES = {"files.zip": {"main.py": "import other\n" * 20, "other.py": ADD}}

_CONFIG = """type: standard-io@1
limits: {timeMs: 1000, memoryBytes: 268435456, outputBytes: 1000}
overrideLimits: {python: {timeMs: 3000}}
languages: [python3, cpp17]
groups:
- {group: 1, points: 40, examples: true}
- {group: 2, points: 60, limits: {timeMs: 2000}}
checker: {source: checker/check.py, language: python3}
modelSolution: {source: solutions/a.py, language: python3}
"""
_TESTS = {f"tests/{name}.{ending}": "3\n" for name in ("1a", "2a") for ending in ("in", "out")}
_SUBTASKS = {
    "data/secret/test_group.yaml": "max_score: 100\nscore_aggregation: sum\noutput_validator_args: [float_tolerance, '1e-6']\n",
    "data/secret/g1/test_group.yaml": "max_score: 40\nscore_aggregation: pass-fail\nrequire_pass: sample\n",
    "data/secret/g2/test_group.yaml": "max_score: 60\nscore_aggregation: min\nrequire_pass: [secret/g1]\nargs: [a]\n",
    "data/secret/g1/1.yaml": "description: small\nargs: ['{{most}}']\nfull_feedback: true\n",
    **{f"data/secret/{group}/1.{ending}": "3\n" for group in ("g1", "g2") for ending in ("in", "ans")},
    **dict.fromkeys(f"data/secret/{number}.{ending}" for number in (1, 2) for ending in ("in", "ans")),
    "submissions/submissions.yaml": "accepted/a.py: {language: python3, score: [90, 100], permitted: [AC], secret/g1: {required: [AC]}}\n",
}
_LEGACY = """name: Sum
type: scoring
validation: custom score
validator_flags: case_sensitive
languages: all
grading: {objective: max, show_test_data_groups: true}
limits: {memory: 256, output: 8, code: 128, time_multiplier: 5, time_safety_margin: 2, validation_time: 60}
"""
_GRADED = {
    "data/testdata.yaml": "on_reject: continue\nrange: 0 100\ngrader_flags: ignore_sample sum\n",
    "data/secret/testdata.yaml": "accept_score: 50\nreject_score: 0\ninput_validator_flags: {name: takes, flags: a}\n",
    "output_validators/check/check.py": "exit(42)\n",
    "domjudge-problem.ini": "name = 'Sum'\ntimelimit = 1\nspecial_compare = check\n",
    "submissions.json": '{"submissions/accepted/a.py": {"language": "py3", "entry_point": "a.py"}}',
}
PACKAGES = {
    "standard-io@1": _TESTS | {"config.yml": _CONFIG, "checker/check.py": foreign.NEAR, "solutions/a.py": ADD},
    "output-only@1": _TESTS | {"config.yml": "type: output-only@1\ngroups:\n- {group: 1, points: 40}\n- {group: 2, points: 60}\n"},
    "icpc@1 new": new(),
    "icpc@1 subtasks": new("type: [scoring]\nconstants: {most: 5, least: {value: 1, tex: one}}\nlanguages: [python3]\n", **_SUBTASKS),
    "icpc@1 legacy": legacy(_LEGACY, **_GRADED),
}

_POLYGON = foreign.polygon(
    tests='<test sample="true" group="0" points="0"/><test group="1" points="30"/><test group="2" points="70"/>',
    groups='<group name="0" points-policy="each-test"/><group name="1" points="30" points-policy="complete-group"/>'
    '<group name="2" points-policy="complete-group"><dependencies><dependency group="1"/></dependencies></group>',
    assets='<solutions><solution tag="main"><source path="solutions/a.py" type="python.3"/></solution></solutions>',
    more='<statements><statement language="english" path="statements/problem.html" type="text/html" charset="UTF-8"/></statements>',
)
_LISTED = "- {id: sum, label: B, rgb: '#112233', time_limit: 2.5, memory_limit: 256, ordinal: 1, name: Sum}\n"


def _present(files):
    return {name: text for name, text in files.items() if text is not None}


DROPPED = PACKAGES | {
    "polygon": _POLYGON | {"solutions/a.py": ADD, "statements/problem.html": "<p>Add.</p>"},
    "cms": foreign.cms(),
    "cms with parameters": foreign.cms("score_type: GroupMin\nscore_type_parameters: [[30, 2], [70, 1]]\npublic_testcases: 0, 1\n"),
    "tps": foreign.tps(has_checker=False, has_grader=False),
    "dmoj": foreign.dmoj("checker: {name: floats, args: {precision: 6}}\ntime_limit: 2\n")
    | {"t.zip": zip_file(foreign.pairs("t/{}.in", "t/{}.out"))},
    "domjudge": foreign.domjudge(),
    "hydro": other_systems.hydro_subtasks("type: sum, time: 2s,", "if: [1],", "checker_type: testlib\nchecker: wcmp\nmemory: 64m\n")
    | {"problem_zh.md": "![a](file://a.png) @[pdf](file://a.pdf)\n```input1\n1 2\n```\n", "additional_file/a.pdf": foreign.PDF},
    "sinol": other_systems.sinol(
        "scores: {1: 30, 2: 70}\nsubtask_dependencies: {2: [1]}\ntime_limits: {2: 2000}\noverride_limits: {py: {time_limit: 3000}}\n"
        "extra_execution_files: {py: [addlib.py]}\nsinol_expected_scores: {add.py: {points: 100}}\n"
    )
    | {"prog/add.py": ADD, "prog/addlib.py": ""},
    "boca": other_systems.boca(),
    "uoj": other_systems.uoj("use_builtin_checker ncmp\nn_subtasks 2\nsubtask_end_1 1\nsubtask_end_2 3\nsubtask_dependence_2 1\n"),
    "fps": other_systems.fps('<img><src>a.png</src><base64>QQ==</base64></img><solution language="Python">1</solution>'),
    "plain": foreign.pairs("{}.in", "{}.out") | {"statement.md": "# Sum\nAdd.\n"},
    "cms with a recipe": _present(recipes.CMS),
    "task-maker": _present(recipes.RECIPES_OF["task-maker"]),
    "tps with a recipe": _present(recipes.TPS),
    "rime with a generator": recipes.RIME,
    "unknown names": foreign.pairs("t{}.dat", "t{}.res"),
    "tar": {"sum.tgz": tar(foreign.pairs("{}.in", "{}.out"))},
    "repository": under("sum", new()) | {"problems.yaml": _LISTED, "other.zip": zip_file(new())},
}

_TEAMS = [
    {"id": "17", "label": "17", "name": "Owls", "organization_id": "oslo", "group_ids": ["no"], "location": {"description": "B 12"}},
    {"id": "18", "icpc_id": "5501", "name": "Käuze", "display_name": "Käuze", "hidden": True},
]
TEAMS = {
    "teams.csv": "No.;Team;School;Login;Password;Group;Guest\r\n"
    '7;Käuze;"École; du Port";owls;tide-and-wind;Year 9;no\r\n8;Voles;;;;;yes\r\n',
    "names.txt": "Otters\nVoles, the\n",
    "teams.tsv": "File_Version\t2\n7\t550123\t31\tKäuze\tÉcole du Port\tEP\tFRA\n",
    "accounts.tsv": "accounts\t1\nteam\tKäuze\tteam-007\ttide-and-wind\njudge\tJury\tjury1\tanother-long-one\n",
    "teams.json": json.dumps(_TEAMS),
    "accounts.yaml": "- id: a\n  username: owls\n  password: tide-and-wind\n  type: team\n  team_id: 17\n  name: Owls\n",
}
WORKBOOKS = {"teams.xlsx": workbook_files(["No", "Team", "School"], [7, "Käuze", "École du Port"])}

_CONTEST = {
    "id": "final",
    "name": "Final",
    "start_time": "2090-03-01T10:00:00.000+01",
    "duration": "5:00:00.000",
    "scoreboard_freeze_duration": "1:00:00",
    "scoreboard_thaw_time": "2090-03-01T18:00:00Z",
    "scoreboard_type": "pass-fail",
    "penalty_time": 20,
}
_PROBLEM = {"id": "sum", "label": "A", "name": "Sum", "ordinal": 0, "rgb": "#112233", "time_limit": 1, "test_data_count": 3}
_DOCUMENTS = {
    "contest": _CONTEST,
    "problems": [_PROBLEM | {"max_score": 100, "package": [{"filename": "sum.zip"}]}],
    "teams": _TEAMS,
    "organizations": [{"id": "oslo", "name": "Oslo", "formal_name": "University of Oslo", "country": "NOR", "logo": [{"filename": "a"}]}],
    "groups": [{"id": "no", "name": "Norway"}],
    "judgement-types": [{"id": "CE", "penalty": False, "solved": False}, {"id": "AC", "penalty": False, "solved": True}],
}
CONTESTS = {
    "contest.zip": {f"{name}.json": json.dumps(document) for name, document in _DOCUMENTS.items()}
    | {"problems/sum/sum.zip": zip_file(new())}
}

_SUBMISSION = {"id": "a", "team_id": "17", "problem_id": "sum", "language_id": "python3", "contest_time": "0:10:00", "entry_point": "a.py"}
_ROW = {"rank": 1, "team_id": "17", "score": {"num_solved": 1, "total_time": 10}, "problems": [{"problem_id": "sum", "solved": True}]}
_EVENTS = [
    ("contest", _CONTEST | {"start_time": "2020-03-01T10:00:00.000+01", "scoreboard_thaw_time": None}),
    *((kind, document) for kind, document in _DOCUMENTS.items() if kind != "contest"),
    ("languages", {"id": "python3", "name": "Python 3"}),
    ("submissions", _SUBMISSION | {"time": "2020-03-01T10:10:00+01", "files": [{"filename": "files.zip"}]}),
    ("judgements", {"id": "j", "submission_id": "a", "judgement_type_id": "AC", "score": 100, "current": True}),
    ("awards", {"id": "winner", "team_ids": ["17"]}),
    ("state", {"started": "2020-03-01T09:00:00Z", "ended": "2020-03-01T14:00:00Z", "end_of_updates": "2020-03-01T16:00:00Z"}),
]
FEEDS = {
    "final.zip": {
        "event-feed.ndjson": "".join(json.dumps({"type": kind, "data": data, "token": kind}) + "\n" for kind, data in _EVENTS),
        "scoreboard.json": json.dumps({"rows": [_ROW]}),
        "submissions/a/files.zip": zip_file({"a.py": ADD}),
    }
}

_DIGEST = hashlib.sha256(b"SELECT 1;\n").hexdigest()
_MANIFEST = {"format": 1, "made_at": "2024-03-01T00:00:00Z", "schema": "public", "migrations": [["a", "b"]], "database": _DIGEST}
BACKUPS = {
    "backup.zip": {
        "manifest.json": json.dumps(_MANIFEST | {"files": {"a/b": _DIGEST}}),
        "database.sql": "SELECT 1;\n",
        "files/a/b": "SELECT 1;\n",
    }
}
