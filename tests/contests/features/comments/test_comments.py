"""Comments on the lines of a program, through the jury's and the team's pages."""

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client

from contests.features.comments import changes
from contests.features.comments.threads import unread_answers
from contests.models import Activity, Operator
from contests.models.comments import LineComment
from contests.submissions.erase import erase_participant, reset_rehearsal
from judging import queue
from judging.models import Submission
from tests.factories import OrganizationFactory, StaffFactory, logged_in
from tests.support.harness.levels import first_in_gate
from tests.support.pages.reading import attributes, elements, links, texts, words
from tests.support.pages.site import files_apart

__all__ = ["files_apart"]

NOTICE = "The jury has commented on your program for A."
MARKUP = "<b>Why</b> {{ 1 }} & <script>?"


class Talk:
    """A judge, the Ravens, and a submission of theirs."""

    def __init__(self, cup):
        cup.at("running")
        self.cup = cup
        self.judge = logged_in(StaffFactory(username="judy", role="judge"))
        self.team = logged_in(cup.ravens.user)
        self.about(cup.sent(cup.ravens, b"s = 0\r\n\r\ns += input()\r\nprint(s)"))

    def about(self, sent):
        self.sent = sent
        self.page = f"/contests/cup/submissions/{sent.id}"
        self.jury_page = f"/admin/contest/cup/submissions/{sent.id}/"

    def comment(self, text="Use int.", line=3, **more):
        return self.judge.post(f"{self.jury_page}comments/", {"line": line, "text": text, **more})

    def answer(self, text="Thanks.", line=3, **more):
        return self.team.post(f"{self.page}/comments", {"line": line, "text": text, **more})


@pytest.fixture
def talk(cup):
    return Talk(cup)


def seen_on(page):
    return attributes(page, "[name=seen]", "value")[0]


@pytest.mark.exhaustive
def test_a_comment_is_read_beside_its_line_and_answered(talk):
    link = attributes(talk.judge.get(talk.jury_page), "#L3 a", "href")[0]
    assert attributes(talk.judge.get(talk.jury_page + link), "#comment-1 [name=line]", "value") == ["3"]
    assert talk.comment(MARKUP).url == f"{talk.jury_page}#L3"

    assert NOTICE in words(talk.team.get("/contests/cup/problems/A"))
    assert links(talk.team.get("/contests/cup"), "Read the comment") == [f"{talk.page}#L3"]
    page = talk.team.get(talk.page)
    assert texts(page, "pre:has(+ .thread) > :last-child") == ["s += input()"]
    assert texts(page, ".thread .typed") == [MARKUP]
    assert attributes(page, ".listing [data-line]", "id") == ["L1", "L2", "L3", "L4"]

    talk.answer(MARKUP, seen=seen_on(page))
    talk.answer(MARKUP, seen=seen_on(page))
    assert NOTICE not in words(talk.team.get("/contests/cup"))
    [unread] = unread_answers(talk.cup.activity)
    assert (unread.team, unread.submission, unread.count) == (talk.cup.ravens.id, talk.sent.id, 1)
    page = talk.judge.get(talk.jury_page)
    assert "The team has answered a comment: line 3" in words(page)
    assert texts(page, "#L3 + .az-thread .az-comment-text") == [MARKUP, MARKUP]
    assert texts(page, ".az-comment-head b") == ["judy", "Ravens"]

    talk.answer("One more thing.")
    talk.judge.post(f"{talk.jury_page}comments/read", {"seen": seen_on(page)})
    assert [unread.count for unread in unread_answers(talk.cup.activity)] == [1], "the judge has not seen the second answer"


def test_a_comment_that_came_after_the_page_stays_unread(talk):
    talk.comment()
    page = talk.team.get(talk.page)
    talk.comment("And here.", line=1)

    talk.team.post(f"{talk.page}/comments/read", {"seen": seen_on(page)})

    assert links(talk.team.get("/contests/cup"), "Read the comment") == [f"{talk.page}#L1"]


def test_only_the_team_and_its_jury_read_and_write(talk):
    talk.comment()
    foreign = StaffFactory(username="foreign", role="judge")
    Operator.objects.create(user=foreign, organization=OrganizationFactory(slug="other"))
    operators = [StaffFactory(username=role, role=role) for role in ("observer", "clarifications")]
    strangers = [Client(), *map(logged_in, [talk.cup.otters.user, foreign, *operators])]
    jury_posts = [f"{talk.jury_page}comments/{end}" for end in ("", "read", f"{LineComment.objects.get().id}/remove")]
    fields = {"line": 3, "text": "Hello", "seen": 10**9}

    for stranger in strangers:
        for address in (talk.page, talk.jury_page, "/contests/cup"):
            assert b"Use int" not in stranger.get(address).content
        for address in (*jury_posts, f"{talk.page}/comments", f"{talk.page}/comments/read"):
            stranger.post(address, fields)
    for address in jury_posts:
        talk.team.post(address, fields)
        assert talk.judge.get(address).status_code == 405

    assert list(LineComment.objects.values_list("text", "is_read")) == [("Use int.", False)]


@pytest.mark.exhaustive
def test_what_is_refused_is_given_back_with_the_reason(talk, monkeypatch):
    talk.comment()
    for send in (talk.comment, talk.answer):
        for fields in ({"line": 0}, {"line": 5}, {"line": "x"}, {"line": 10**17}, {"file": 2}, {"seen": "-1"}, {"text": " \n"}):
            assert send(**fields).status_code == 422, fields
        refused = send("x" * 2001)
        assert "The limit is 2000 characters." in words(refused)
        assert texts(refused, "textarea[name=text]") == ["x" * 2001]
    assert "There is no comment at this line." in words(talk.answer(line=1))
    assert LineComment.objects.count() == 1

    monkeypatch.setattr(changes, "MAX_A_MINUTE", 2)
    assert [talk.answer(text).status_code for text in ("a\0", "ž\r\n" * 999 + "ab", "c")] == [302, 302, 429]
    monkeypatch.setattr(changes, "MAX_AT_A_SUBMISSION", 2)
    assert "more than 2 times" in words(talk.answer("c"))
    assert talk.comment("The jury has its own share.").status_code == 302


@pytest.mark.quick
def test_each_file_has_its_own_lines(talk):
    files = [
        SimpleUploadedFile("main.py", b"import other\n"),
        SimpleUploadedFile("other.py", b"a = 1\x0c\nb = 2\n" + b"\n" * 5000 + b"end"),
    ]
    talk.team.post("/contests/cup/submit", {"file": files, "problem": "A", "key": "k"})
    talk.about(Submission.objects.latest("created_at"))

    assert talk.comment(file=1, line=2).status_code == 422
    assert talk.comment(file=2, line=2).url.endswith("#F2L2")

    page = talk.team.get(talk.page)
    assert texts(page, "pre:has(+ .thread) > #F2L2") == ["b = 2"]
    assert elements(page, ".listing")[1].select("pre")[-1].text.endswith("\nend")
    assert texts(talk.judge.get(talk.jury_page), "#F2L2:has(+ .az-thread)") == ["b = 2"]


@first_in_gate("how", ["remove", "erase", "reset", "delete"])
def test_comments_go_with_what_they_belong_to(talk, how):
    talk.comment()
    talk.answer()

    if how == "remove":
        talk.judge.post(f"{talk.jury_page}comments/{LineComment.objects.first().id}/remove")
    elif how == "erase":
        erase_participant(talk.cup.ravens.id, by="user:1", reason="Asked for it")
    elif how == "reset":
        Activity.objects.update(demo=True)
        reset_rehearsal(talk.cup.activity.id, by="user:1", reason="Again")
    else:
        queue.delete_submission(talk.sent.id, by="user:1", reason="A mistake")

    assert unread_answers(talk.cup.activity) == []
    assert NOTICE not in words(talk.team.get("/contests/cup", follow=True))
    # A deleted submission keeps its program for the jury, and so its comments.
    assert LineComment.objects.exists() == (how == "delete")
