"""The level of feedback for classes shows the first failed test as a sample is shown, and never more than samples show."""

import json
import re

import pytest

from config.shared.database import database_now
from contests.models import Activity, ContestOptions
from contests.models.contests import LatePeriod
from contests.schedule.kinds import KINDS
from contests.site.differences import Excerpt, explain
from contests.visibility.access import WITH_TEST_DATA, Feedback, Role
from judging.models import Problem
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import texts, words
from tests.support.pages.site import judged_with
from tests.support.runner.real_judging import CRASH, SUM_OF_ABSOLUTES, SUM_OF_NUMBERS
from tests.support.scenes.parts import give_extra_time

pytestmark = pytest.mark.quick

VALIDATOR = "output_validator/check.py"
CHECKER = """#!/usr/bin/env python3
import sys
wanted = open(sys.argv[2]).read().split()[0]
open(sys.argv[3] + "judgemessage.txt", "w").write("the jury's hint")
sys.exit(42 if sys.stdin.read().split() == [wanted] else 43)
"""
INTERACTOR = """#!/usr/bin/env python3
import sys
print(open(sys.argv[1]).read(), end="", flush=True)
sys.exit(42 if input() == open(sys.argv[2]).read().strip() else 43)
"""


@pytest.mark.gate
def test_no_other_level_shows_the_reported_data_of_a_secret_test(cup):
    cup.at("running")
    test = {"no": 2, "group": "secret", "status": "Wrong answer", "timeMs": 1}
    excerpt = {"text": "-31337", "size": 6}
    data = {"no": 2, "name": "secret/2"} | dict.fromkeys(("input", "expected", "output", "error"), excerpt)
    files = {"details": json.dumps({"tests": [test]}).encode(), "jury": json.dumps({"tests": [data]}).encode()}
    sent = judged_with(cup, files)
    pupil = cup.browser(Role.TEAM)

    for level in Feedback:
        ContestOptions.objects.update_or_create(activity=cup.activity, defaults={"feedback": level})
        page = words(pupil.get(f"/contests/cup/submissions/{sent.id}"))
        assert ("-31337" in page) is (level in WITH_TEST_DATA), level


def failing_at(cup, number, **more):
    """Return a submission that fails this test, whose data and message are `data-NUMBER`. Test 1 is a sample."""
    tests = [{"no": no, "group": "secret" if no > 1 else "sample", "status": "Accepted", "timeMs": 1} for no in range(1, number + 1)]
    tests[-1] |= {"status": "Wrong answer", "teamMessage": f"data-{number}"}
    excerpt = {"text": f"data-{number}", "size": 6}
    data = {"no": number} | dict.fromkeys(("input", "expected", "output", "error"), excerpt)
    files = {"details": json.dumps({"tests": tests}).encode(), "jury": json.dumps({"tests": [data]}).encode()}
    return judged_with(cup, files, **more)


def collected(cup, submissions):
    """Return the tests whose data each submission's page has, after checking that the API has the same."""
    pupil, found = cup.browser(Role.TEAM), []
    for sent in submissions:
        page = pupil.get(f"/contests/cup/submissions/{sent.id}").content.decode()
        document = pupil.get(f"/api/v1/activities/cup/submissions/{sent.id}").content.decode()
        shown = set(re.findall(r"data-(\d)", page))
        assert shown == set(re.findall(r"data-(\d)", document)), document
        found.append("".join(shown))
    return found


@pytest.mark.parametrize("names_the_test", [True, False])
def test_a_pupil_collects_only_one_secret_test_while_the_work_counts(cup, names_the_test):
    cup.at("running")
    Problem.objects.update(shows_messages=True)
    ContestOptions.objects.create(activity=cup.activity, feedback=KINDS["class"].feedback)
    numbers = [1, 3, 4, 2, 3, 1]
    sent = [failing_at(cup, number, props=json.dumps({"failedTest": number} if names_the_test else {})) for number in numbers]

    assert collected(cup, sent) == ["1", "3", "", "", "3", "1"]
    page = words(cup.browser(Role.TEAM).get(f"/contests/cup/submissions/{sent[2].id}"))
    assert "only one secret test of this problem: test 3." in page

    ContestOptions.objects.update(feedback=Feedback.EACH_FAILED_TEST)
    assert collected(cup, sent) == list("134231")

    ContestOptions.objects.update(feedback=Feedback.FAILED_TEST)
    Activity.objects.update(closes_at=database_now(), freeze_at=None)
    assert collected(cup, sent) == list("134231")

    LatePeriod.objects.create(activity=cup.activity, round=cup.activity.rounds.get(), percent_per_day=10, days=1)
    assert collected(cup, sent) == ["1", "3", "", "", "3", "1"]


@pytest.mark.gate
def test_further_tests_wait_for_everybody_and_more_time_asks_about_them(cup, clock):
    cup.at("running")
    Problem.objects.update(shows_messages=True)
    ContestOptions.objects.create(activity=cup.activity, feedback=Feedback.FAILED_TEST, practice_after_end=True)
    give_extra_time(cup.otters, minutes=120)
    sent = [failing_at(cup, number) for number in (2, 3, 4)]
    teacher = cup.browser(Role.JURY)

    def is_asked(team) -> bool:
        form = OpenForm(teacher, f"/admin/contests/participant/{team.id}/extra-time/")
        form.send(minutes=600)
        return any(f"{team.name} has already been able to see several secret tests of problem A" in effect for effect in form.effects)

    clock.forward(hours=5)
    assert collected(cup, sent) == ["2", "", ""]

    clock.forward(hours=2)
    assert collected(cup, sent) == ["2", "3", "4"]
    assert (is_asked(cup.ravens), is_asked(cup.otters)) == (True, False)

    # The part is no longer over, but the Ravens have seen them.
    give_extra_time(cup.otters, minutes=700)
    assert collected(cup, sent) == ["2", "", ""]
    assert is_asked(cup.ravens)


@pytest.mark.sandbox
def test_only_this_level_shows_the_first_failed_test(cup, really_judged):
    address = really_judged(SUM_OF_ABSOLUTES, Feedback.FAILED_TEST)
    pupil = cup.browser(Role.TEAM)

    page = pupil.get(address)
    assert "Test 3: Wrong answer Expected -397, found 403 in line 1 of your output." in words(page)
    assert texts(page, ".failed-run pre") == ["3 -400 1 2", "-397", "403"]
    assert "-900" not in words(page)
    for level in set(Feedback) - set(WITH_TEST_DATA):
        ContestOptions.objects.update(feedback=level)
        shown = " ".join(texts(pupil.get(address), "main"))
        assert not any(secret in shown for secret in ("-400", "-397", "found 403")), level

    crashed = pupil.get(really_judged(CRASH, Feedback.FAILED_TEST))
    [error] = texts(crashed, ".failed-run > div:last-child pre")
    assert "Sample 1: Runtime error" in words(crashed)
    assert 'File "main.py", line 3' in error
    assert error.endswith("unsupported operand type(s) for +=: 'int' and 'str'")


@pytest.mark.sandbox
@pytest.mark.parametrize(
    ("files", "yaml", "shown"),
    [
        ({VALIDATOR: CHECKER}, "", ["3 -400 1 2", "-397", "403"]),
        ({VALIDATOR: CHECKER, "data/sample/1.ans": "7 hint\n", "data/sample/1.out": "7\n"}, "", ["3 -400 1 2", "403"]),
        ({VALIDATOR: INTERACTOR}, "type: interactive\n", []),
    ],
    ids=["checker", "answers with hints", "interactive"],
)
def test_a_secret_test_shows_only_the_files_that_samples_show(cup, really_judged, files, yaml, shown):
    address = really_judged(SUM_OF_ABSOLUTES, Feedback.FAILED_TEST, files=SUM_OF_NUMBERS | files, yaml=yaml)
    page = cup.browser(Role.TEAM).get(address)

    assert "Test 3: Wrong answer" in words(page)
    assert texts(page, ".failed-run pre") == shown
    assert "hint" not in words(page)


@pytest.mark.parametrize(
    ("reason", "output", "sentence"),
    [
        ("token 1 is wrong", Excerpt("How many\n7 8"), "Expected 7, found How in line 1 of your output."),
        ("token 2 is wrong", Excerpt("7\r\n\n9\n"), "Expected 8, found 9 in line 3 of your output."),
        ("token 1 is missing", Excerpt(""), "Expected 7, but your program wrote nothing."),
        ("token 2 is missing", Excerpt("7"), "Expected 8, but your output ends before that."),
        ("token 3 is one too many", Excerpt("7 8 bye"), "Expected nothing more, found bye in line 1 of your output."),
        ("token 2 is wrong", Excerpt("7 8", is_cut=True), "Your output differs from the expected one at word 2."),
        ("exit code 1", Excerpt(""), "exit code 1"),
    ],
)
def test_a_difference_is_told_with_its_tokens(reason, output, sentence):
    assert explain(reason, expected=Excerpt("7 8\n"), output=output) == sentence


@pytest.mark.parametrize(
    ("reason", "output", "quoted", "code"),
    [
        ("token 1 is wrong", "good\u200b day", "Expected good, found good[U+200B] in", "U+200B"),
        ("token 1 is wrong", "good\u00a0day", "Expected good, found good[U+00A0]day in", "U+00A0"),
        ("token 1 is wrong", "\ufeffgood day", "found [U+FEFF]good in", "U+FEFF"),
        ("token 2 is wrong", "good day\ufe0f", "found day[U+FE0F] in", "U+FE0F"),
        ("token 3 is one too many", "good day \x1a", "found [U+001A] in", "U+001A"),
    ],
    ids=["zero width", "no break", "byte order mark", "variation", "one too many"],
)
def test_an_invisible_character_is_named(reason, output, quoted, code):
    sentence = explain(reason, expected=Excerpt("good day\n"), output=Excerpt(output))

    assert quoted in sentence
    assert sentence.endswith(f"[{code}] is an invisible character, which often comes with copied text.")


@pytest.mark.parametrize(
    ("expected", "output", "ending"),
    [
        ("-1", "\u22121", "\u2212 [U+2212] in place of - [U+002D]."),
        ("caf\u00e9", "cafe\u0301", "e [U+0065] in place of \u00e9 [U+00E9]."),
        ("cat", "cut", "of your output."),
        ("\u2764\ufe0f:3", "\u2764\ufe0f:4", "of your output."),
    ],
    ids=["minus", "accent", "plain", "the same invisible one in both"],
)
def test_a_character_that_looks_like_the_expected_one_is_named(expected, output, ending):
    assert explain("token 1 is wrong", expected=Excerpt(expected), output=Excerpt(output)).endswith(ending)


def test_long_tokens_are_quoted_where_they_differ():
    sentence = explain("token 1 is wrong", expected=Excerpt("1" * 500 + "2"), output=Excerpt("1" * 500 + "3"))
    assert sentence.startswith(f"Expected …{'1' * 20}2, found …{'1' * 20}3")


@pytest.mark.parametrize(
    ("expected", "output", "has_hint"),
    [("8", "Number? 8", True), ("8", "The sum is: 8", True), ("8", "7", False), ("Case 1: 8", "case 1: 8", False), ("8", "12:30", False)],
)
def test_a_beginner_reads_that_a_prompt_is_output_too(expected, output, has_hint):
    sentence = explain("token 1 is wrong", expected=Excerpt(expected), output=Excerpt(output))

    assert ("Print only the result" in sentence) is has_hint


@pytest.mark.sandbox
def test_only_the_jury_reads_a_failed_dialogue(cup, really_judged):
    files = SUM_OF_NUMBERS | {VALIDATOR: INTERACTOR}
    address = really_judged(SUM_OF_ABSOLUTES, Feedback.FAILED_TEST, files=files, yaml="type: interactive\n")

    page = cup.browser(Role.JURY).get(f"/admin/contest/cup/submissions/{address.rpartition('/')[2]}/", follow=True)

    assert texts(page, "[aria-label=Dialogue] li") == ["< 3", "< -400 1 2", "> 403"]
    assert "Team's output" not in words(page)
    assert "-400" not in words(cup.browser(Role.TEAM).get(address))
