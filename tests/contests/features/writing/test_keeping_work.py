"""What a teacher has typed is not lost: to an empty line, another tab, an ended login or a drop."""

import io
from datetime import timedelta

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.utils import timezone
from PIL import Image

from contests.features.writing.drafts import forget_ended_drafts
from contests.models import Assignment
from contests.models.writing import ProblemDraft
from contests.problems import contest_settings
from judging.files import open_file
from judging.models import present_version
from tests import factories
from tests.support.harness.levels import first_in_gate
from tests.support.harness.tasks import run_tasks
from tests.support.pages.reading import attributes, elements, texts, words
from tests.support.problems.dropping import archive, drop_from_page, under
from tests.support.problems.writing import Form, unzipped

pytestmark = pytest.mark.django_db(transaction=True)
LIST = "/admin/contest/cup/problems/"
WRITE, EDIT = f"{LIST}write", f"{LIST}A/edit?language=en"
ECHO = {"statement.md": "Print it.", "samples/1.in": "1\n", "samples/1.out": "1\n", "1.in": "2\n", "1.out": "3\n"}


@pytest.fixture
def contest():
    return factories.ActivityFactory(slug="cup", opens_at=timezone.now() + timedelta(days=1))


@pytest.fixture
def client(contest):
    return factories.logged_in(factories.UserFactory(superuser=True))


def echo(client, title="Echo", address=WRITE):
    return Form(client, address).fill(title=title, text="Print it.").row(1, input="1", output="1").row(2, input="2", output="2")


def files(letter="A"):
    with open_file(present_version(Assignment.objects.get(slug=letter)).package) as content:
        return unzipped(content.read())


def answers():
    return [text for name, text in files().items() if name.endswith(".ans")]


def dropped(client, contest, content, name="echo.zip"):
    drop_from_page(client, contest, {name: archive(content)})
    run_tasks()
    return client.get(LIST)


def agree(client, page):
    client.post(attributes(page, "[data-guesses]", "action")[0], {"candidate": attributes(page, "[name=candidate]", "value")})
    run_tasks()


def test_an_empty_line_is_a_test_and_a_row_with_only_points_is_refused(client):
    form = echo(client).fill(points_rule="tests").row(3, points="50")
    assert "Type the expected output" in words(form.post())

    form.row(3, input="\n", output="\n").save()
    Form(client, EDIT).row(2, output="two").save()

    assert answers() == [b"1\n", b"two\n", b"\n"]


@first_in_gate("second_begins_with_the_draft", [False, True])
def test_a_second_tab_takes_nothing_from_the_first(client, second_begins_with_the_draft):
    png = io.BytesIO()
    Image.new("RGB", (2, 2)).save(png, "PNG")
    first, second = echo(client), echo(client, "Other")
    name = first.post("/upload", picture=SimpleUploadedFile("map.png", png.getvalue())).json()["name"]
    first.fill(text=f"![]({name})").post("/draft")
    if second_begins_with_the_draft:
        second = echo(client, "Other")

    second.post("/draft")
    assert texts(client.get(WRITE), "a[href*='draft=']")[1:] == ([] if second_begins_with_the_draft else ["Echo"])
    second.save()
    first.save()

    assert files("B")[f"statement/{name}"] == png.getvalue()
    assert Form(client, WRITE).fields["title"] == [""]
    ProblemDraft.objects.update(kept_at=timezone.now() - timedelta(days=8))
    forget_ended_drafts()
    assert not ProblemDraft.objects.exists()


def test_a_tab_that_is_loaded_again_gets_its_own_draft(client):
    first, second = echo(client), echo(client, "Other")
    for form in (first, second):
        form.post("/draft")

    again = Form(client, f"{WRITE}?draft={first.fields['form'][0]}")

    assert again.fields["title"] == ["Echo"]
    assert Form(client, f"{WRITE}?draft=none").fields["title"] == [""]
    again.post(discard="")
    assert [draft.form for draft in ProblemDraft.objects.all()] == second.fields["form"]


def test_texts_are_given_back_when_the_problem_or_the_login_is_gone(client):
    echo(client).save()
    form = Form(client, EDIT).fill(text="A long text").row(2, input="secret input")
    Assignment.objects.all().delete()

    gone = form.post()
    client.logout()
    logged_out = form.post()
    comment = client.post(f"/admin/contest/cup/submissions/{factories.ActivityFactory().id}/comments/", {"text": "Well done"})

    assert (gone.status_code, logged_out.status_code) == (404, 403)
    assert all(typed in texts(page, "pre")[0] for page in (gone, logged_out) for typed in ("A long text", "secret input"))
    assert texts(comment, "pre") == ["Well done"]


@pytest.mark.exhaustive
def test_the_same_file_leaves_an_edit_and_another_one_asks(client, contest):
    dropped(client, contest, ECHO)
    Form(client, EDIT).row(2, output="2").save()

    assert "Unchanged: A" in words(dropped(client, contest, ECHO))
    page = dropped(client, contest, ECHO | {"1.out": "4\n"})
    assert "was written or edited on this site" in words(page)
    assert not elements(page, "[name=candidate][checked]")
    assert answers() == [b"1\n", b"2\n"]

    Form(client, EDIT).row(2, output="5").save()
    agree(client, page)
    assert answers() == [b"1\n", b"5\n"], "the question was about an older version"

    agree(client, client.get(LIST))
    assert answers() == [b"1\n", b"4\n"]


@pytest.mark.exhaustive
def test_replace_zip_asks_before_it_replaces_a_written_problem(client):
    echo(client).save()
    package = SimpleUploadedFile("new.zip", archive(ECHO))

    client.post(
        f"/admin/contests/assignment/{Assignment.objects.get().id}/replace/", {"package": package, "background": "1", "reason": "New"}
    )
    run_tasks()

    assert answers() == [b"1\n", b"2\n"]
    agree(client, client.get(f"{LIST}A/"))
    assert answers() == [b"1\n", b"3\n"]


@pytest.mark.exhaustive
def test_a_list_of_problems_asks_before_it_replaces_a_time_limit(client, contest):
    folder = under("echo", ECHO) | {"problems.yaml": "- {id: echo, label: A, time_limit: 1}\n"}
    dropped(client, contest, folder, "week.zip")
    contest_settings.set_time_limit(Assignment.objects.get(), 3)

    assert "has a time limit of 3 s here" in words(dropped(client, contest, folder, "week.zip"))
    assert contest_settings.time_limit(Assignment.objects.get()) == 3
