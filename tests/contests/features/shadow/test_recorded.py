"""Shadow a contest from a package, and read the jury's page."""

import io
import json

import pytest
from django.core.management import CommandError, call_command

from contests.errors import ActivityClosed
from contests.models import Assignment, Shadow, ShadowObject
from contests.submissions import rulings
from contests.submissions.erase import erase_participant
from judging.models import Submission
from tests.factories import StaffFactory, logged_in
from tests.support.pages.reading import attributes, texts, words
from tests.support.pages.site import Cup
from tests.support.problems.dropping import archive, under

PAGE = "/admin/contest/second/shadow/"
SETUP = [
    ("contest", {"id": "final", "start_time": "2020-03-01T10:00:00.000+01", "duration": "5:00:00", "penalty_time": 10}),
    ("languages", {"id": "py-17", "name": "Python 3"}),
    ("problems", {"id": "zebra", "label": "A"}),
    ("accounts", {"id": "owls", "password": "sea-and-mountains"}),
    ("teams", {"id": "1", "name": "Owls"}),
    ("teams", {"id": "2", "name": "Möwen"}),
    ("teams", {"id": "9", "name": "Jury", "hidden": True}),
]


def sent(key, team="1", at="0:10:00", **more):
    return "submissions", {"id": key, "team_id": team, "problem_id": "zebra", "language_id": "py-17", "contest_time": at, **more}


def judged(key, verdict, **more):
    return "judgements", {"id": f"{key}{verdict}", "submission_id": key, "judgement_type_id": verdict, **more}


def feed(events, **members):
    return "".join(json.dumps({"type": kind, "data": data, **members}, ensure_ascii=False) + "\n" for kind, data in events)


@pytest.fixture
def follow(second, tmp_path):
    def run(text, *flags, slug="second", beside=None, **documents):
        sources = {f"submissions/{key}/files.zip": archive({"main.py": "print(1)", "other.py": "print(2)"}) for key in "abcde"}
        files = {f"{name}.json": json.dumps(data) for name, data in documents.items()} | ({"event-feed.ndjson": text} if text else {})
        (tmp_path / "final.zip").write_bytes(archive(under("final", files | sources | (beside or {}))))
        call_command("shadow", slug, str(tmp_path / "final.zip"), *flags, stdout=(out := io.StringIO()), stderr=out)
        return out.getvalue()

    return run


@pytest.mark.exhaustive
def test_a_difference_shows_in_verdicts_ranks_and_awards_and_is_checked(follow, cup, jury):
    events = [*SETUP, sent("a"), judged("a", "NO"), sent("b", at="0:20:00"), judged("b", "AC", max_run_time=0.98)]
    events += [sent("c", "2", "0:40:00"), judged("c", "AC"), judged("c", "WA", current=False), sent("d", "9"), sent("e", at="5:00:00")]
    left_out = "Left out: 2 submissions from the jury, from hidden teams or outside the contest's time."
    assert f"{left_out}\n3 of 5 submissions taken" in follow(feed(events))
    summary = texts(jury.get(PAGE), "#summary h2, #summary p")
    assert summary[0] == "Verdicts: 0 different, 0 the same, 3 waiting"
    assert summary[1].endswith(left_out)

    for verdict in ("Wrong answer", "Time limit exceeded", "Accepted"):
        cup.judge(verdict)

    page = jury.get(PAGE)
    assert texts(page, "#verdicts td") == ["b", "#1 Owls", "A", "AC 0.98 s", "TLE", "Mark as checked"]
    assert texts(page, "#ranks td")[:4] == ["#1 Owls", "Rank 1: 1 solved, 30 min", "Rank 2: 0 solved, 0 min", "verdicts"]
    assert texts(page, "#awards td")[:4] == ["Winner", "#1 Owls", "#2 Möwen", "verdicts"]
    assert texts(jury.get(PAGE + attributes(page, "#summary a", "href")[0]), "#verdicts td a") == ["c"]
    assert texts(jury.get(PAGE, {"q": "a"}), "#verdicts td a") == ["a"]

    check = {"submission": "b", "verdicts": "AC / TLE", "note": "Near the limit"}
    assert logged_in(StaffFactory(permissions=["judging.view_submission"])).post(PAGE, check).status_code == 403
    assert logged_in(StaffFactory(role="clarifications")).get(PAGE).status_code == 403
    assert texts(jury.post(PAGE, check, follow=True), "#verdicts td")[-1] == "chief Near the limit"

    follow(feed([*events, judged("b", "RTE")]))
    assert texts(jury.get(PAGE), "#verdicts td")[-3:] == ["RTE", "TLE", "Mark as checked"]
    assert "mountains" not in str(list(ShadowObject.objects.values()))


@pytest.mark.quick
def test_equal_verdicts_with_other_results_are_a_difference_in_scoring(follow, cup, jury):
    rows = [{"rank": 1, "team_id": "1", "score": {"num_solved": 1, "total_time": 11}}, {"rank": 2, "team_id": "2", "score": {}}]
    events = [*SETUP[1:], sent("a"), judged("a", "AC"), ("awards", {"id": "first-to-solve-zebra", "team_ids": ["2"]})]
    follow(
        None,
        contest=SETUP[0][1],
        scoreboard={"rows": rows},
        **{name: [data for kind, data in events if kind == name] for name, _ in events},
    )
    cup.judge("Accepted")

    page = jury.get(PAGE)
    assert texts(page, "#ranks td") == ["#1 Owls", "Rank 1: 1 solved, 11 min", "Rank 1: 1 solved, 10 min", "scoring"]
    assert texts(page, "#awards td") == ["First to solve problem A", "#2 Möwen", "#1 Owls", "scoring"]


@pytest.mark.exhaustive
def test_a_scoreboard_that_is_older_than_the_feed_is_no_difference(follow, cup, jury):
    rows = [{"rank": 1, "team_id": "1", "score": {"num_solved": 1, "total_time": 10}}, {"rank": 2, "team_id": "2", "score": {}}]
    events = [*SETUP, sent("a"), judged("a", "AC", end_time="2020-03-01T09:11:00Z")]
    events += [sent("b", "2", "0:09:00"), judged("b", "AC", end_time="2020-03-01T09:13:00Z")]
    follow(feed(events), scoreboard={"time": "2020-03-01T09:12:00Z", "rows": rows})
    cup.judge("Accepted")
    cup.judge("Accepted")
    assert texts(jury.get(PAGE), "#ranks td") == []

    follow(feed(events), scoreboard={"time": "2020-03-01T09:14:00Z", "rows": rows})
    assert texts(jury.get(PAGE), "#ranks td")[3::4] == ["scoring", "scoring"]


def test_a_package_without_a_feed_can_have_yaml_and_odd_names(follow, second):
    contest = "id: final\nstart_time: 2020-03-01T10:00:00+01:00\nduration: 5:00:00\npenalty_time: 7\n"
    yaml = {"contest.yaml": contest, "problems.yaml": "- {id: zebra, label: A}"}
    teams = [{"id": "1", "name": "O\x1bw\u202els"}, {"id": "2"}]

    output = follow(None, beside=yaml, teams=teams, submissions=[sent("a", language_id="c")[1], sent("b", "2")[1]])

    second.refresh_from_db()
    assert (second.closes_at.isoformat(), second.penalty_minutes) == ("2020-03-01T14:00:00+00:00", 7)
    assert second.participants.get().name == "Owls"
    assert [line.partition(":")[0] for line in output.splitlines()[:2]] == ["Teams 2", "Submissions b"]
    assert "1 of 2 submissions taken" in output


def test_teams_that_domjudge_ranks_apart_are_guests(follow, second):
    orders = {"system": {"sortorder": 0, "hidden": True}, "students": {"sortorder": 1}, "firms": {"sortorder": 2}, "north": {}}
    groups = [("groups", {"id": key, "name": key, **more}) for key, more in orders.items()]
    teams = [("teams", {"id": key, "name": key, "group_ids": [key, "north"]}) for key in orders]

    follow(feed([SETUP[0], *groups, *teams]))

    assert dict(second.participants.values_list("name", "ranked")) == {"system": False, "students": True, "firms": False, "north": True}


def test_a_replaced_problem_that_stays_in_the_feed_does_not_take_the_letter(follow):
    output = follow(feed([*SETUP, ("problems", {"id": "old-zebra", "label": "A"}), sent("a")]))

    assert "Problems zebra, old-zebra: The primary has several problems with the letter A." in output
    assert "1 of 1 submission taken" in output


@pytest.mark.exhaustive
def test_deleted_and_changed_submissions_are_followed_in_old_and_new_feeds(follow):
    counted = Submission.objects.filter(excluded_at=None).values_list("created_at__minute", flat=True)
    old = feed([("contests", SETUP[0][1]), *SETUP[1:], sent("a", entry_point="other.py")], op="create", id="7")
    for text, minutes in (
        (old.replace("\n", "\r\n").strip().encode("utf-16"), [10]),
        (old + feed([("submissions", {"id": "a"})], op="delete", id="8"), []),
        (old.encode("utf-8-sig"), [10]),
        (old + feed([("submissions", None)], id="a"), []),
        (old + feed([sent("a", at="0:12:00")]), [12]),
        (old + feed([("submissions", [])]), []),
    ):
        follow(text)
        assert list(counted.all()) == minutes

    assert [one.files.first().file_name for one in Submission.objects.order_by("number")] == ["other.py", "main.py"]


@pytest.mark.exhaustive
def test_what_cannot_be_used_is_named_and_tried_again(follow, jury):
    text = feed([*SETUP, sent("a", language_id="snake"), sent("b", "3"), sent("c", at="soon"), sent("../a"), sent("d", note="\0")])
    assert "1 of 5 submissions taken" in follow(text + "[1]\n")
    assert texts(jury.get(PAGE), "#warnings p") == [
        "Line 13 of the feed is left out. It is not an event with a type.",
        "Submissions a: Language 'snake' is not known here. Map it with --language THEIRS=OURS.",
        "Submissions b: Team '3' is not known here.",
        "Submissions c: contest_time must be hours, minutes and seconds, such as 1:30:00.",
        "Submissions ../a: The package has no submissions/ID/files.zip.",
    ]

    assert "3 of 5" in follow(text + feed([("teams", {"id": "3", "name": "Owls"})]), "--language", "snake=pypy3")
    assert len(texts(jury.get(PAGE), "#warnings p")) == 2


@pytest.mark.exhaustive
def test_a_shadow_is_never_mixed_with_another_contest(follow, cup, second, jury):
    cup.sent(cup.otters)
    with pytest.raises(CommandError, match="submissions of its own"):
        follow(feed(SETUP), slug="cup")
    with pytest.raises(CommandError, match="not an event feed"):
        follow("<contest/>")
    assert not Shadow.objects.exists()
    assert "shadow second https://" in words(jury.get(PAGE))

    follow(feed([*SETUP, sent("a")]))
    with pytest.raises(CommandError, match="the feed is of 'practice'"):
        follow(feed(SETUP).replace("final", "practice"))
    with pytest.raises(CommandError, match="does not describe the contest"):
        follow(feed([sent("b")]))
    assert not Submission.objects.exclude(excluded_at=None).exists()
    second.refresh_from_db()
    here = Cup(second, *second.participants.order_by("number"))
    with pytest.raises(ActivityClosed):
        here.sent(here.otters)

    call_command("shadow", "second", "--stop")
    here.sent(here.otters)
    assert erase_participant(here.otters.id, by="system", reason="They asked.") == 2
    assert "Owls" not in words(jury.get(PAGE)) + str(list(ShadowObject.objects.values()))


@pytest.mark.exhaustive
def test_the_primary_does_not_bring_an_erased_team_back(follow, second, jury):
    events = feed([*SETUP, sent("a"), judged("a", "AC"), sent("b", "2")])
    follow(events)
    erase_participant(second.participants.get(name="Owls").id, by="system", reason="They asked.")

    said = follow(events + feed([sent("c")]))

    assert [team.name for team in second.participants.all()] == ["Möwen"]
    assert "1 of 1 submission taken" in said
    assert "Owls" not in words(jury.get(PAGE)) + str(list(ShadowObject.objects.values()))


def test_points_are_compared_as_they_count_and_written_in_full(follow, second, cup, jury):
    contest = ("contest", SETUP[0][1] | {"scoreboard_type": "score"})
    events = [contest, *SETUP[1:], sent("a"), judged("a", "AC", score=1234567), sent("b", "2"), judged("b", "WA", score=5)]
    follow(feed(events))
    cup.judge("Accepted", score=1, most=1)
    by_hand = second.submissions.get(verdict=None)
    rulings.set_verdict(by_hand.id, verdict="Partial", points=[50], max_score=100, by="user:1", reason="Appeal.")
    Assignment.objects.update(points=10)

    page = jury.get(PAGE)

    assert texts(page, "#verdicts td")[:5] == ["a", "#1 Owls", "A", "AC 1234567", "AC 10"]
    assert texts(page, "#summary h2") == ["Verdicts: 1 different, 1 the same, 0 waiting"]
    assert texts(page, "#ranks td") == ["#1 Owls", "Rank 1: 1234567 points", "Rank 1: 10 points", "verdicts"]
