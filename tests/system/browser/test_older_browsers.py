"""A team submits with what Safari 15.0 has, with a broken script, and without JavaScript."""

import pytest
from playwright.sync_api import expect

from judging.models import Submission
from tests.support.pages.browser import contest, log_in

__all__ = ["contest"]

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True), pytest.mark.exhaustive]
PROGRAM = "print(sum(map(int, input().split())))"
WITHOUT_NEWER_FUNCTIONS = """
const newer = [
    [AbortSignal, "timeout any"],
    [Array.prototype, "at findLast findLastIndex toReversed toSorted toSpliced with"],
    [Crypto.prototype, "randomUUID"],
    [Document.prototype, "adoptedStyleSheets startViewTransition"],
    [Element.prototype, "checkVisibility"],
    [HTMLDialogElement.prototype, "showModal"],
    [HTMLFormElement.prototype, "requestSubmit"],
    [Map, "groupBy"],
    [Navigator.prototype, "locks"],
    [Object, "groupBy hasOwn"],
    [Promise, "withResolvers"],
    [Set.prototype, "difference intersection union"],
    [ShadowRoot.prototype, "adoptedStyleSheets"],
    [String.prototype, "at"],
    [SubmitEvent.prototype, "submitter"],
    [URL, "canParse parse"],
    [URLSearchParams.prototype, "size"],
    [window, "BroadcastChannel requestIdleCallback structuredClone"],
];
for (const [owner, names] of newer) for (const name of names.split(" ")) delete owner[name];
for (const { prototype } of [Document, DocumentFragment, Element]) {
    for (const name of ["closest", "matches", "querySelector", "querySelectorAll"]) {
        const find = prototype[name];
        if (!find) continue;
        prototype[name] = function (selector) {
            if (selector.includes(":has(")) throw new SyntaxError(selector);
            return find.call(this, selector);
        };
    }
}
"""


def write_a_program(page, contest):
    contest.at("running")
    log_in(page)
    page.get_by_role("link", name="Zebra crossing").first.click()
    page.locator("#id_language").select_option("python3")
    page.locator("#id_code").fill(PROGRAM)


def test_without_newer_functions_a_team_keeps_its_draft_and_submits_by_button_and_by_keys(visit, contest):
    page = visit()
    page.add_init_script(WITHOUT_NEWER_FUNCTIONS)
    write_a_program(page, contest)
    page.wait_for_function("() => Object.keys(localStorage).some((name) => name.startsWith('assize-draft:'))")
    page.reload()
    expect(page.locator("#id_code")).to_have_value(PROGRAM, timeout=60_000)
    page.evaluate("window.hasStayed = true")

    page.get_by_role("button", name="Submit to A").click()
    page.locator("#sent [data-id]").wait_for()
    page.locator("#id_code").fill("print(2)")
    page.keyboard.press("Control+Enter")
    page.locator("#sent [data-id]").nth(1).wait_for()

    assert Submission.objects.count() == 2
    assert page.evaluate("window.hasStayed")
    # The fixture fails at any error of a script.
    for address in ("", "/scoreboard", "/clarifications", "/hall"):
        page.goto(f"/contests/cup{address}")


def test_the_browser_sends_the_form_itself_if_the_script_cannot(visit, contest):
    page = visit()
    write_a_program(page, contest)
    page.evaluate("delete window.FormData")

    with page.expect_navigation():
        page.get_by_role("button", name="Submit to A").click()

    assert Submission.objects.count() == 1


def test_without_javascript_a_team_submits_code_and_a_file(visit, contest):
    page = visit(java_script_enabled=False)
    write_a_program(page, contest)
    problem = page.url

    page.get_by_role("button", name="Submit", exact=True).click()
    page.get_by_text("Queued").first.wait_for()
    page.goto(problem)
    page.locator("#id_file").set_input_files({"name": "a.py", "mimeType": "text/plain", "buffer": b"print(2)"})
    with page.expect_navigation():
        page.get_by_role("button", name="Submit", exact=True).click()

    assert Submission.objects.count() == 2
