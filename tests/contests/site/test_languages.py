"""The public and the teams' pages speak every language of the switch, completely."""

import ast
import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from django.conf import settings
from django.test import Client
from django.utils.translation import trans_real
from django.utils.translation.template import templatize

from config.shared.words import filled
from contests.models.options import ContestOptions
from contests.site.wording import WORDS
from contests.visibility.access import Role
from runners.agent.rules.language_table import languages
from runners.models import Runner
from tests import factories
from tests.support.pages.reading import attributes, elements, texts, words

MARKED = re.compile(r"""\b(?:_|n?gettext(?:_lazy|_noop)?)\(\s*u?(?:"((?:[^"\\]|\\.)*)"|'((?:[^'\\]|\\.)*)')""")
OTHERS = [code for code, _ in settings.LANGUAGES if code != "en"]


def words_of(path: Path) -> Iterator[str]:
    """Return every text that a page or a module marks for translation, in the words of each kind of contest."""
    text = templatize(path.read_text()) if path.suffix == ".html" else path.read_text()
    for one, other in MARKED.findall(text):
        message = ast.literal_eval(f'"{one}"' if one else f"'{other}'")
        for vocabulary in WORDS.values():
            yield filled(message, vocabulary)


def test_a_team_reads_how_its_programs_are_compiled_and_run(cup):
    page = words(cup.browser(Role.PUBLIC).get("/contests/cup/languages"))

    assert "g++ -std=gnu++20 -O2" in page
    assert "java -XmxMEMORY_LIMIT" in page
    assert "python3 main.py" in page
    assert f"A file can have {settings.LIMITS.submission_bytes // 1000} kB." in page


def machine_with(*languages: str, **declared: Any) -> None:
    """Allow a machine with the reference runner that has only these languages."""
    told = json.dumps({"host": "judge", "languages": languages})
    Runner.objects.filter(id=factories.box(**declared).id).update(product="assize-agent", machine=told)


def test_teams_choose_among_the_languages_that_a_machine_of_the_contest_can_judge(cup):
    cup.at("running")
    machine_with("python3")
    machine_with("java")
    machine_with("typescript", tags=("elsewhere",))

    form = cup.browser(Role.TEAM).get("/contests/cup")
    commands = words(cup.browser(Role.PUBLIC).get("/contests/cup/languages"))

    assert attributes(form, '[name=language] option:not([value=""])', "value") == ["python3", "java"]
    assert "python3 main.py" in commands
    assert "TypeScript" not in commands


@pytest.mark.parametrize(
    "others", [{"product": "another-judge", "machine": '{"languages": ["C++"]}'}, {"product": "assize-agent", "machine": ""}]
)
def test_a_machine_that_does_not_tell_its_languages_counts_as_able_to_judge_all(cup, others):
    cup.at("running")
    machine_with("python3")
    Runner.objects.filter(id=factories.box().id).update(**others)

    assert elements(cup.browser(Role.TEAM).get("/contests/cup"), "option[value=typescript]")


def test_the_list_before_the_start_names_languages_that_no_machine_can_judge(cup):
    cup.at("before")
    jury = cup.browser(Role.JURY)
    known = [language.id for language in languages() if language.id not in {"typescript", "ruby"}]
    before = words(jury.get("/admin/contest/cup/"))
    machine_with(*known)

    assert "No runner can judge" not in before
    unasked = words(jury.get("/admin/contest/cup/"))
    assert ("No runner can judge" in unasked, "Languages: " in unasked) == (False, True)
    ContestOptions.objects.create(activity=cup.activity, languages=["c", "typescript", "ruby"])
    assert "No runner can judge TypeScript, Ruby: teams cannot choose them Runners" in words(jury.get("/admin/contest/cup/"))
    machine_with("ruby")
    assert "No runner can judge TypeScript: teams cannot choose it Runners" in words(jury.get("/admin/contest/cup/"))


@pytest.mark.parametrize("language", OTHERS)
def test_every_word_of_the_site_is_translated(language):
    catalogue: Any = trans_real.translation(language)
    project = settings.BASE_DIR
    places = [
        *(project / "templates/site").rglob("*.html"),
        *(project / "templates").glob("4*.html"),
        *(project / "templates/gradebook").glob("*.html"),
        *(project / "contests/site").rglob("*.py"),
        *(project / "contests/accounts").glob("*.py"),
        *(project / "contests/features/comments").glob("*.py"),
        *(project / "contests/features/runs").glob("*.py"),
        project / "contests/features/clarifications/questions.py",
        project / "config/shared/accounts/login.py",
    ]
    words = {text for place in places for text in words_of(place) if text}

    assert len(words) > 140
    assert {text for text in words if text not in catalogue._catalog and (text, 0) not in catalogue._catalog} == set()


def test_a_reader_gets_the_language_of_the_browser_and_may_change_it(cup):
    cup.at("running")
    client = Client(headers={"Accept-Language": "es"})

    before = client.get("/contests/cup/scoreboard")
    client.post("/language", {"language": "de", "next": "/"})
    after = words(client.get("/contests/cup/scoreboard"))

    assert "Clasificación" in words(before)
    assert texts(before, "header button[name=language]") == ["English", "Español", "Português", "Deutsch"]
    assert "Rangliste" in after


@pytest.mark.parametrize(
    ("language", "ask", "empty"),
    [
        ("de", "Die Lehrkraft fragen", "Der Text ist leer."),
        ("es", "Preguntar al profesor", "El texto está vacío."),
        ("pt", "Perguntar ao professor", "O texto está vazio."),
    ],
)
def test_a_pupil_reads_the_words_of_a_class_and_a_refusal_in_the_chosen_language(cup, language, ask, empty):
    cup.at("running")
    ContestOptions.objects.update_or_create(activity=cup.activity, defaults={"kind": "class"})
    pupil = cup.browser(Role.TEAM)
    pupil.cookies[settings.LANGUAGE_COOKIE_NAME] = language

    page = words(pupil.post("/contests/cup/clarifications", {"question": " "}))

    assert ask in page
    assert empty in page


def test_the_list_of_contests_counts_the_pupils_of_a_class(cup):
    cup.at("results shown")
    ContestOptions.objects.update_or_create(activity=cup.activity, defaults={"kind": "class"})

    assert "2 alumnos" in words(Client(headers={"Accept-Language": "es"}).get("/"))
