"""A class has its own defaults and words, and an existing contest keeps its own."""

import pytest

from config.shared.admin.forms import NO_REASON
from config.shared.words import filled
from contests.models import Activity, ContestOptions, Disqualification, Feedback, Participant
from contests.publishing.medals import proposed_medals
from contests.site.wording import WORDS, translated, worded
from contests.standings.awards import Medals
from contests.visibility.access import Role
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import attributes, elements, texts, words
from tests.support.scenes.classes import as_class

SETTINGS = "/admin/contest/cup/settings/"


@pytest.mark.quick
@pytest.mark.parametrize(
    ("text", "kind", "expected"),
    [
        ("The $jury to $your_team:", "class", "The teacher to you:"),
        ("The $jury to $your_team:", "olympiad", "The jury to you:"),
        ("The $jury to $your_team:", "", "The jury to your team:"),
        ("Place %(place)s of %(teams)s $teams, {team}", "class", "Place %(place)s of %(teams)s pupils, {team}"),
        ("The $contest's contest.yaml for the Contest API", "class", "The class's contest.yaml for the Contest API"),
        ("$Teams without steam", "olympiad", "Contestants without steam"),
    ],
)
def test_a_text_in_the_words_of_a_kind(text, kind, expected):
    assert filled(text, WORDS[kind]) == expected


@pytest.mark.quick
@pytest.mark.parametrize(("kind", "runs"), [("icpc", False), ("olympiad", True), ("class", True)])
def test_a_new_contest_stores_its_kind(client, kind, runs):
    client.post("/admin/contests/activity/add/", {"title": "New", "kind": kind, "opens_at": "2027-03-15T10:00"})

    options = ContestOptions.objects.get()
    assert (options.kind, options.runs) == (kind, runs)
    assert (options.feedback == Feedback.FAILED_TEST) == (kind == "class")
    assert len(options.languages) == (5 if kind == "class" else 0)


def test_operators_read_a_classs_parts_as_weeks(cup):
    lesson = as_class(cup).activity
    other_meanings = "Who takes part, or took no part, writes a part of a program, partly in {part}."

    assert worded("$Parts end at the $part's deadline.", lesson) == "Weeks end at the week's deadline."
    assert worded(other_meanings, lesson) == other_meanings
    assert translated("The $team's part", lesson) == "The pupil's part"


def settings_of(page):
    """Return what the untouched form sends."""
    sent = {}
    for field in elements(page, "#live form input[name]:not([type=checkbox]), #live form input[checked]"):
        sent.setdefault(field["name"], []).append(field.get("value", "on" if field.has_attr("checked") else ""))
    for option in elements(page, "#live form option[selected]"):
        sent[option.parent["name"]] = option["value"]
    return sent


def test_the_kind_is_changed_in_the_settings_and_changes_nothing_else(cup, client):
    before = client.get(SETTINGS)
    assert "Teams can run programs" in words(before)
    assert client.post(SETTINGS, {"kind": "class", "runs": "on", "reason": "It is one"}).status_code == 302

    after = client.get(SETTINGS)
    assert "Pupils can run programs" in words(after)
    assert "Gold medals" not in words(after)
    assert client.post(SETTINGS, settings_of(after) | {"title": "7b"}).status_code == 302, "a class asks for no reason"

    options = ContestOptions.objects.get()
    assert (options.kind, options.runs, options.gold_medals, options.balloons_in_freeze) == ("class", True, 4, False)
    assert Activity.objects.get().title == "7b"


def test_a_classs_settings_leave_out_what_does_not_apply_and_keep_its_values(cup, client):
    as_class(cup)
    Activity.objects.update(penalty_minutes=7, compile_errors_cost=True)

    page = client.get(SETTINGS)
    OpenForm(client, SETTINGS).save(scoreboard_hidden="False")

    assert texts(page, ".az-groups h2") == ["Who joins", "What pupils see", "How points count"]
    assert [text for text in ("Minutes added", "World Finals", "resolver", "Shadow", "Retag") if text in words(page)] == []
    assert Activity.objects.values_list("penalty_minutes", "compile_errors_cost", "scoreboard_hidden").get() == (7, True, False)
    assert client.post(SETTINGS, settings_of(client.get(SETTINGS)) | {"scoreboard_hidden": "on", "scoring": "icpc"}).status_code == 302
    assert Activity.objects.get().scoreboard_hidden
    assert "Minutes added" in words(client.get(SETTINGS))


def test_a_reason_is_optional_only_in_a_class(cup, client):
    address = f"/admin/contests/participant/{cup.otters.id}/disqualify/"
    assert "This field is required." in words(client.post(address))

    as_class(cup)

    assert "Reason (optional)" in words(client.get(address))
    assert client.post(address).status_code == 302
    assert Disqualification.objects.get().reason == NO_REASON


def test_a_class_has_dates_and_no_balloons_and_leaves_names_alone(cup, client):
    as_class(cup).at("running")
    Participant.objects.filter(id=cup.otters.id).update(name="Team jury")
    sent = cup.judged(cup.otters, "Accepted")

    overview = client.get("/admin/contest/cup/")

    assert "Team jury" in words(overview)
    assert "Pupil teacher" not in words(overview)
    assert "Balloons" not in words(overview)
    assert "Team jury" not in words(client.get("/admin/contest/cup/balloons/"))
    assert "Award ceremony" not in words(client.get("/admin/contest/cup/scoreboard/"))
    assert f"{sent.created_at:%H:%M}" in texts(client.get("/admin/contest/cup/submissions/"), "tbody td")[1]
    assert attributes(cup.browser(Role.TEAM).get("/contests/cup/clarifications"), "[name=about] option", "value") == [".general", "A"]


def test_a_pupil_reads_of_the_teacher_and_has_no_empty_scoreboard_tab(cup):
    cup.at("running")
    pupil = cup.browser(Role.TEAM)
    assert "Ask the jury" in words(pupil.get("/contests/cup"))

    as_class(cup)

    page = pupil.get("/contests/cup")
    assert "Ask the teacher" in words(page)
    assert "jury" not in words(page)
    assert attributes(page, "nav.tabs a", "href") == ["/contests/cup", "/contests/cup/clarifications"]
    Activity.objects.update(scoreboard_hidden=False)
    assert "solved by 0 pupils" in words(pupil.get("/contests/cup/scoreboard"))
    assert "Scoreboard" in texts(pupil.get("/contests/cup"), "nav.tabs a")


def test_a_contest_that_became_a_class_gives_no_medals(cup):
    ContestOptions.objects.create(activity=cup.activity, kind="class", medal_shares="1/12, 1/4, 1/2")

    assert proposed_medals(Activity.objects.get()) == Medals(0, 0, 0)
