"""Lists of teams with headings in other languages, with names in parts, and with rows that are not teams."""

import pytest

from contests.errors import PackageRefused
from contests.importing.participant_import import read
from contests.importing.teams import columns, headings
from contests.importing.teams.files import read_files
from contests.importing.teams.table import parse

pytestmark = pytest.mark.quick

# ruff: noqa: RUF001
TEAM_AND_SCHOOL = [
    "Squadra;Scuola",
    "Nazwa drużyny;Szkoła",
    "DRUZYNA;SZKOLA",
    "Команда;Школа",
    "Назва команди;Навчальний заклад",
    "队名;学校",
    "隊伍名稱;學校",
    "チーム名;所属",
    "ﾁｰﾑ名;大学名",
    "팀명;학교",
    "Nom de l’équipe;Établissement",
    "Nombre del equipo;Colegio",
    "Time;Instituição",
    "Teamnaam;Universiteit",
    "Tým;Škola",
    "TAKIM ADI;Üniversite",
    "Tên đội;Trường",
    "اسم الفريق;الجامعة",
    "نام تيم;دانشگاه",
    "Tim;Sekolah",
    "Команда / Team;Вуз (University)",
]
TEAM = "7\t550123\t31\tOwls\tPort\tP\tFRA\n"


def teams_in(name, content):
    found = read_files([(name, content.encode() if isinstance(content, str) else content)])
    return read(found.text), found.notes


def test_headings_are_known_in_many_languages():
    found = {first: [(line.name, line.affiliation, line.login) for line in read(f"{first}\nAironi;Liceo Po")] for first in TEAM_AND_SCHOOL}

    assert found == {first: [("Aironi", "Liceo Po", "")] for first in TEAM_AND_SCHOOL}


def test_a_class_has_its_ids_and_addresses_under_chinese_headings():
    assert columns.columns_of_class(["学号", "姓名", "邮箱"]) == ["school_id", "name", "email"]


def test_no_heading_has_two_meanings():
    for by_kind in headings.BY_LANGUAGE.values():
        for kind, listed in by_kind.items():
            assert {heading: columns.KINDS[columns._word(heading)] for heading in listed.split(",")} == dict.fromkeys(
                listed.split(","), kind
            )
    assert columns.KINDS.keys() >= columns.AMBIGUOUS


@pytest.mark.parametrize(
    ("text", "code_page"),
    [
        ("Drużyna;Szkoła\nŻubry;I LO", "cp1250"),
        ("Команда;Вуз\nЁж;МГУ", "cp1251"),
        ("팀;학교\n곰;A", "cp949"),
        ("Takım;Okul\nAğ;A", "cp1254"),
    ],
)
def test_no_code_page_is_guessed(text, code_page):
    with pytest.raises(PackageRefused, match=r"list\.csv is not text in UTF-8\. Save it as an Excel workbook"):
        read_files([("list.csv", text.encode(code_page))])


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "utf-16-le", "utf-16-be", "utf-32"])
def test_unicode_is_read_with_or_without_a_mark(encoding):
    assert read_files([("list.csv", "Team\nJiří Dvořák".encode(encoding))]).text == "Team\nJiří Dvořák"


def test_a_full_width_comma_separates_below_headings():
    assert [(line.name, line.affiliation) for line in read("队名，学校\n白鹭，一中")] == [("白鹭", "一中")]


@pytest.mark.parametrize(
    ("table", "name"),
    [
        ("First name,Last name,Email\nAda,Lovelace,ada@example.org", "Ada Lovelace"),
        ("Surname,Given name\nLovelace,Ada", "Ada Lovelace"),
        ("Vorname;Name\nAda;Lovelace", "Ada Lovelace"),
        ("Name;Klasse;Vorname\nLovelace;7b;Ada", "Ada Lovelace"),
        ("Nom;Classe;Prénom\nLovelace;7b;Ada", "Ada Lovelace"),
        ("Name,School,First name\nOwls,Elm,Ada", "Owls"),
        ("Nom;Prénom\nLovelace;Ada", "Ada Lovelace"),
        ("Cognome;Nome\nLovelace;Ada", "Ada Lovelace"),
        ("Ad;Soyad\nAda;Lovelace", "Ada Lovelace"),
        ("Voornaam;Tussenvoegsel;Achternaam\nAda;;Lovelace", "Ada Lovelace"),
        ("Nombre;Primer apellido;Segundo apellido\nAda;Byron;King", "Ada Byron King"),
        ("Фамилия;Имя;Отчество\nКовалевская;Софья;Васильевна", "Софья Васильевна Ковалевская"),
        ("Họ;Tên\nHoàng;Tụy", "Hoàng Tụy"),
        ("名,姓\n孝和,関", "関 孝和"),
        ("Name,First name,Last name\nThe Countess,Ada,Lovelace", "The Countess"),
        ("First name,Last name,Team\nAda,Lovelace,Owls", "Owls"),
        ("Name,Time\nOwls,9:00", "Owls"),
    ],
)
def test_the_parts_of_a_name_are_joined(table, name):
    assert [(line.name, line.login, line.password, line.faults) for line in read(table)] == [(name, "", "", [])]


def test_a_joined_name_has_the_limit_of_a_name():
    assert read(f"First name,Last name\n{'a' * 150},{'b' * 150}")[0].faults == ["Team has more than 200 characters"]


@pytest.mark.parametrize(("table", "names"), [("Tim\nAnn", ["Tim", "Ann"]), ("tim,Tim\nann,Ann", ["Tim", "Ann"])])
def test_a_name_that_is_also_a_heading_is_not_dropped(table, names):
    assert [line.name for line in read(table)] == names


@pytest.mark.parametrize(
    ("table", "line"),
    [
        ("Joukkue;Koulu\nPöllöt;Satama", 1),
        ("joukkue;koulu\nPöllöt;Satama", 1),
        ("tunnus,Nimi\nteam1,Owls\nteam2,Bats", 1),
        ("Syksy 2030;\n\nJoukkue;Koulu\nPöllöt;Satama", 3),
        ("Our teams\nOwls\nBats", 1),
        ("Joukkueet:\nOwls", 1),
        ("ada,Ada Lovelace\nalan,Alan Turing", None),
        ("team1,Owls\nteam2,Bats", None),
        ("Owls\nBats", None),
        ("Red Team\nBlue Team", None),
        ("Team,Koulu\nOwls,Satama", None),
    ],
)
def test_a_row_that_may_be_unknown_headings_is_found(table, line):
    row = parse(table).doubtful_row()

    assert (row and row.number) == line


@pytest.mark.parametrize(
    ("text", "note"),
    [
        (f"Finals\n\nteams\t1\n{TEAM}", "teams.tsv, line 1 is a title and left out: Finals"),
        (f"teams\t1\nFinals\t\t\n{TEAM}", "teams.tsv, line 2 is a title and left out: Finals"),
        (f"Finals, day 1\n{TEAM}", "teams.tsv, line 1 is a title and left out: Finals, day 1"),
        (f"teams\t1\nNumber\tICPC id\tGroup\tTeam\n{TEAM}", "teams.tsv, line 2 is a title and left out: Number ICPC id Group Team"),
        (f"teams\t1\r\n#8\t1\t31\tBats\r\n{TEAM}", "teams.tsv: left out as comments, because they begin with #: line 2."),
        (f"teams\t1\n{TEAM[:-1]}\t5\tpaid", "teams.tsv: the format has 8 columns. Further cells are left out: line 2."),
    ],
)
def test_what_is_not_a_team_in_a_tsv_file_is_named(text, note):
    lines, notes = teams_in("teams.tsv", text)

    assert [(line.number_of_team, line.name) for line in lines] == [(7, "Owls")]
    assert note in notes


@pytest.mark.parametrize("error", ["#N/A", "#REF!", "#NAME?", "#DIV/0!", "#NV", "#ЗНАЧ!", "#¡VALOR!"])
@pytest.mark.parametrize("version", ["teams\t1", ""])
def test_a_spreadsheets_error_is_not_a_comment(version, error):
    with pytest.raises(PackageRefused) as refusal:
        teams_in("teams.tsv", f"{version}\n{error}{TEAM[1:]}{TEAM}")

    assert refusal.value.detail == f"teams.tsv, line 2 begins with {error}, a spreadsheet's error. Correct that cell."


def test_a_spreadsheets_error_in_a_table_is_shown():
    numbered, named = read("Number,Team,School\n#N/A,Owls,Port\n2,#REF!,Port")

    assert numbered.faults == ["#N/A is no number of a team"]
    assert (named.name, named.faults, named.details) == ("#REF!", [], ["Team looks like a spreadsheet's error"])


def test_a_list_in_yaml_keeps_its_names():
    lines, _ = teams_in("teams.yaml", "- {id: 010, name: 007}\n- {id: 2, name: No}\n- {id: 3, name: Null}")

    assert [(line.number_of_team, line.name) for line in lines] == [(10, "007"), (2, "No"), (3, "Null")]


def test_the_fence_around_a_copied_table_is_no_team():
    assert [line.name for line in read("```csv\nTeam,School\nOwls,Port\n```\n")] == ["Owls"]


def test_a_number_in_full_width_digits_is_a_number():
    lines, _ = teams_in("teams.tsv", f"teams\t1\n７{TEAM[1:]}")

    assert lines[0].number_of_team == 7


@pytest.mark.parametrize("heading", ["Class", "Klasse", "Classe", "Klasa", "Класс", "班级", "Turma"])
def test_a_pupils_class_is_the_group(heading):
    assert [(line.name, line.groups) for line in read(f"Name;{heading}\nAda;7b")] == [("Ada", ["7b"])]


def test_a_row_for_each_member_gives_each_team_once():
    lines = read("Team,First name,Last name,School\nOwls,Ada,Oak,Elm\nOwls,Bo,Ash,Elm\nOtters,Cy,Fir,Elm\nOwls,Di,Yew,Port")

    assert [(line.name, line.affiliation, line.details) for line in lines] == [
        ("Owls", "Elm", ["One team with line 3"]),
        ("Otters", "Elm", []),
        ("Owls", "Port", []),
    ]


@pytest.mark.parametrize("text", ["Name,Email\nAda,a@example.org\nAda,b@example.org", "Team,Student,Login\nOwls,Ada,ada\nOwls,Bo,bo"])
def test_namesakes_and_members_with_their_own_logins_stay_apart(text):
    assert len(read(text)) == 2
