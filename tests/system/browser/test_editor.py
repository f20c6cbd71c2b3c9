"""The editor beside a problem, and its drafts, in a real browser."""

import pytest
from playwright.sync_api import expect

from contests.models import Activity, Assignment, ContestOptions
from judging.models import Submission
from tests.support.pages.browser import PASSWORD, PHONE, come_back_to, contest, log_in

__all__ = ["contest"]

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True), pytest.mark.exhaustive]
PROBLEM = "/contests/cup/problems/A"
PROGRAM = "secret = 'žluť'\nprint(secret)"
DROP = """editor => {
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File(["int main() {}"], "A.cpp"));
    editor.dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true, cancelable: true, composed: true }));
}"""
STARTERS = {"attachments/template/python/a.py": b"n = int(input())\n", "attachments/template/cpp/a.cpp": b"int main() {\n}\n"}


@pytest.fixture
def lesson(contest):
    contest.at("running")
    ContestOptions.objects.update_or_create(activity=contest.activity, defaults={"kind": "class"})
    return contest


def opened(page, address=PROBLEM):
    """Open a page, and return its editor once that is shown."""
    page.goto(address)
    page.locator(".cm-content").wait_for()
    return page.get_by_label("Code")


def holds(page, text):
    expect(page.locator("#id_code")).to_have_value(text)


def wait_for_draft(page):
    page.wait_for_function("() => Object.keys(localStorage).some((name) => name.startsWith('assize-draft:'))")


def test_a_program_is_written_and_sent_by_keyboard_and_stays(visit, shoot, lesson):
    lesson.new_version({"statement/problem.en.md": b"Add.", **STARTERS})
    page = visit(refused="422")
    log_in(page)
    editor = opened(page)
    holds(page, "int main() {\n}\n")
    page.locator("#id_language").select_option("python3")
    holds(page, "n = int(input())\n")
    page.get_by_role("button", name="Submit to A").click()
    page.get_by_text("You have not changed the starter code.").wait_for()

    editor.press("Control+End")
    page.keyboard.type("for i in range(3):\nif i:  # odd\n")
    page.keyboard.press("Shift+Tab")
    page.keyboard.press("Tab")
    page.keyboard.type("print('a b')")
    written = "n = int(input())\nfor i in range(3):\n    if i:  # odd\n        print('a b')"
    holds(page, written)
    shoot(page, "editor-desktop")
    page.keyboard.press("Escape")
    page.keyboard.press("Shift+Tab")
    page.keyboard.press("Shift+Tab")
    expect(page.locator("#id_file")).to_be_focused()

    page.locator("#id_language").select_option("pypy3")
    page.evaluate("codeEditor.goToLine(document.getElementById('id_code'), 2)")
    assert page.evaluate("String(getSelection())") == "for i in range(3):"
    page.keyboard.press("Control+Enter")
    page.get_by_text("Queued").first.wait_for()
    holds(page, written)
    assert Submission.objects.get().files.get().file.size_bytes == len(written)

    page.get_by_role("button", name="Use a plain field").click()
    page.reload()
    holds(page, written)
    page.get_by_role("button", name="Use the editor").click()
    expect(page.locator(".cm-content")).to_be_focused()

    page.locator(".cm-content").evaluate(DROP)
    page.get_by_text("A.cpp, 13 B").wait_for()
    holds(page, written)


def test_only_the_same_pupil_gets_a_draft_back(visit, shoot, lesson):
    lesson.otters.user.set_password(PASSWORD)
    lesson.otters.user.save()
    page = visit(PHONE, dark=True, is_mobile=True, has_touch=True)
    # As over plain HTTP.
    page.add_init_script("delete Crypto.prototype.subtle")
    log_in(page)
    opened(page).fill(PROGRAM)
    page.get_by_role("button", name="Indent", exact=True).tap()
    holds(page, PROGRAM.replace("print", "    print"))
    page.get_by_role("button", name="Unindent").tap()
    wait_for_draft(page)
    shoot(page, "editor-phone")
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")
    stored = page.evaluate("JSON.stringify([localStorage, sessionStorage])")
    assert "secret" not in stored
    assert "Ravens" not in stored

    # The session ends without a logout. The next person goes back in the history, then logs in.
    page.goto("/")
    page.context.clear_cookies()
    page.go_back()
    page.wait_for_load_state("networkidle")
    assert page.get_by_text("secret").count() == 0
    assert page.evaluate("document.getElementById('id_code')?.value ?? ''") == ""
    log_in(page, "otters")
    editor = opened(page)
    holds(page, "")
    editor.fill("print('otter')")

    page.context.clear_cookies()
    log_in(page)
    opened(page)
    holds(page, PROGRAM)

    other_tab = page.context.new_page()
    other_tab.goto("/")
    other_tab.get_by_role("banner").get_by_role("button", name="Log out").click()
    page.locator(".cm-content").wait_for(state="hidden")


def test_an_edited_old_program_does_not_replace_work_that_was_never_sent(visit, lesson):
    sent = lesson.sent(lesson.ravens, b"\nprint(1)")
    page = visit()
    log_in(page)
    opened(page).fill(PROGRAM)
    wait_for_draft(page)

    editor = opened(page, f"{PROBLEM}?edit={sent.id}")
    holds(page, "\nprint(1)")
    editor.fill("print(2)")
    page.get_by_role("button", name="Submit to A").click()
    expect(page.locator("#sent [data-id]")).to_have_count(2)
    holds(page, "print(2)")

    opened(page)
    holds(page, PROGRAM)


def test_a_draft_that_cannot_be_opened_is_not_replaced(visit, lesson):
    page = visit(refused="ERR_FAILED")
    log_in(page)
    opened(page).fill(PROGRAM)
    wait_for_draft(page)

    page.route("**/draft-key", lambda route: route.abort())
    opened(page).fill("# meanwhile")
    page.get_by_text("Your draft cannot be kept now.").wait_for()

    page.unroute("**/draft-key")
    page.keyboard.type("!")
    holds(page, f"{PROGRAM}\n# meanwhile!")
    page.get_by_text("Your draft cannot be kept now.").wait_for(state="hidden")

    # On a slow line, a pupil types into the empty field before the scripts have shown the draft.
    page.add_init_script("document.addEventListener('DOMContentLoaded', () => (document.getElementById('id_code').value = '# early'))")
    opened(page)
    holds(page, f"{PROGRAM}\n# meanwhile!\n# early")


def test_the_request_to_choose_a_language_goes_when_one_is_chosen(visit, lesson):
    page = visit(refused="422")
    log_in(page)
    opened(page).fill("print(1)")
    page.locator("#id_language").select_option("")
    page.get_by_role("button", name="Submit to A").click()
    page.get_by_text("Choose the language.").wait_for()

    page.locator("#id_language").select_option("python3")

    expect(page.get_by_text("Choose the language.")).to_have_count(0)


def test_a_languages_note_is_shown_while_it_is_chosen(visit, lesson):
    page = visit()
    log_in(page)
    opened(page)
    note = page.locator("[data-note-of=javascript]")

    page.locator("#id_language").select_option("javascript")
    expect(note).to_be_visible()
    expect(note).to_contain_text("typed array")

    page.locator("#id_language").select_option("python3")
    expect(note).to_be_hidden()


def test_a_team_that_sends_a_file_loads_neither_the_editor_nor_a_key(visit, contest):
    contest.at("running")
    page = visit()
    asked = []
    page.on("request", lambda request: asked.append(request.url))
    log_in(page)
    page.locator("#id_file").set_input_files({"name": "A.py", "mimeType": "text/plain", "buffer": b"print(1)"})
    page.get_by_role("button", name="Submit to A").click()
    page.get_by_text("Queued").first.wait_for()
    assert [url for url in asked if "codemirror" in url or "draft-key" in url] == []

    page.get_by_label("Code").click()
    expect(page.locator(".cm-content")).to_be_focused()


def test_an_open_page_follows_its_problem_and_keeps_the_code(visit, shoot, lesson):
    lesson.new_version({"statement/problem.en.txt": b"Add."})
    page = visit(PHONE, refused="404")
    log_in(page)
    opened(page).fill(PROGRAM)
    wait_for_draft(page)

    lesson.new_version({"statement/problem.en.txt": b"Subtract."})
    Assignment.objects.update(slug="C")
    come_back_to(page)

    expect(page.locator(".statement")).to_contain_text("Subtract.")
    expect(page.locator("#changed")).to_be_visible()
    expect(page.get_by_role("button", name="Submit to C")).to_be_visible()
    holds(page, PROGRAM)
    shoot(page, "problem-changed")
    page.reload()
    holds(page, PROGRAM)
    assert page.url.endswith("/problems/C")

    Assignment.objects.all().delete()
    come_back_to(page)

    expect(page.locator("#gone")).to_be_visible()
    holds(page, PROGRAM)


def test_typing_over_coloured_code_leaves_the_console_clean(visit, lesson):
    page = visit()
    log_in(page)
    editor = opened(page)
    page.locator("#id_language").select_option("python3")
    editor.press_sequentially("def one():\nreturn 'a'")

    editor.press("Control+a")
    page.keyboard.type("x = 1")

    holds(page, "x = 1")


def test_other_versions_stay_a_group_when_the_languages_are_listed_anew(visit, lesson):
    page = visit()
    log_in(page)
    opened(page)
    page.locator("#id_language").select_option("cpp")
    menus = {"": [["", "Language"], ["c", "C"], ["Other versions", [["cpp", "C++"]]]]}
    offer = "(list, menus) => list.dataset.taken = JSON.stringify(menus)"
    page.locator("#id_language").evaluate(offer, menus)

    page.locator("#id_problem").dispatch_event("change")

    expect(page.locator("optgroup[label='Other versions'] option")).to_have_text(["C++"])
    expect(page.locator("#id_language")).to_have_value("cpp")


def test_every_page_of_a_team_says_when_its_contest_is_no_longer_at_its_address(visit, lesson):
    page = visit(PHONE, refused="404")
    log_in(page)
    page.goto("/contests/cup")

    Activity.objects.update(slug="other")
    come_back_to(page)

    expect(page.get_by_text("This page is no longer there.")).to_be_visible()
