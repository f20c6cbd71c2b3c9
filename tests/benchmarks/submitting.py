"""From the press of Submit to the verdict on the screen, in a real browser, through a real server and a real runner."""

import os
import shutil
import statistics
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from django.conf import settings

from judging.models import LeaseToken
from runners.agent.rules.compiler_search import find_installations
from runners.agent.rules.language_table import languages
from tests.benchmarks.measure import Figure, Spread
from tests.benchmarks.opening import stored_in, team_sessions
from tests.benchmarks.runs import PROGRAMS, _class_with_a_problem, _has_sandbox, _runner, fresh_program
from tests.benchmarks.server import serving
from tests.benchmarks.size import SMALL, Size
from tests.support.pages.chromium import FLAGS

WARM = 2
"""The first submissions make the runner fetch the package, and the server's threads load their code."""
PAGE = "/contests/class/problems/A"

# The verdict counts once its frame is drawn.
STOPWATCH = """
addEventListener("click", ({ target }) => {
  if (!target.matches("form[data-draft] button.main")) return;
  sessionStorage.pressedAt = Date.now();
  sessionStorage.earlier = document.querySelector("#sent [data-id]")?.dataset.id ?? "";
  delete sessionStorage.shownAt;
}, true);
(function look() {
  const newest = document.querySelector("#sent [data-id]")?.dataset;
  const isShown = newest?.verdict && newest.id !== sessionStorage.earlier;
  if (isShown && sessionStorage.pressedAt) setTimeout(() => (sessionStorage.shownAt ??= Date.now()));
  requestAnimationFrame(look);
})();
"""


def submitting(address: str, size: Size) -> Iterator[Figure]:
    """The judging itself is the time from the runner's claim to its report."""
    chromium = shutil.which(os.environ.get("ASSIZE_CHROMIUM", "chromium"))
    if chromium is None:
        raise RuntimeError("it needs Chromium: apt-get install chromium, or set ASSIZE_CHROMIUM to its path")
    rounds = 1 if size is SMALL else 2 * size.rounds + 1
    with TemporaryDirectory() as name, ExitStack() as stack:
        folder = Path(name)
        stack.enter_context(stored_in(folder / "data"))
        chosen = list(filter(None, map(find_installations(languages()).languages.get, PROGRAMS)))
        # A team for each submission, because teams may send only a few a minute.
        sessions = iter(team_sessions(_class_with_a_problem(), len(chosen) * (WARM + rounds)))
        server = stack.enter_context(serving(address, ASSIZE_DATA=str(folder / "data"), ASSIZE_SECRET_KEY=settings.SECRET_KEY))
        url = f"http://127.0.0.1:{server.port}"
        is_isolated = _has_sandbox(folder)
        stack.enter_context(_runner(url, folder, is_isolated=is_isolated))
        for language in chosen:
            # Django does not reach the database from a thread in which the browser's event loop runs.
            with ThreadPoolExecutor(1) as thread:
                teams = [next(sessions) for _ in range(WARM + rounds)]
                waits = thread.submit(_submit_all, chromium, url, language.id, teams).result()[WARM:]
            yield _figure(language.title, waits, note="" if is_isolated else "no sandbox")


def _figure(language: str, waits: list[float], *, note: str) -> Figure:
    latest = LeaseToken.objects.order_by("-claimed_at")[: len(waits)]
    judging = [(delivery.ended_at - delivery.claimed_at).total_seconds() for delivery in reversed(latest)]
    added = statistics.median(wait - judged for wait, judged in zip(waits, judging, strict=True))
    case = f"{language}: added to the judging"
    return Figure("submitting", case, "s", Spread.of(waits), Spread.of(judging), added, note=note)


def _submit_all(chromium: str, url: str, language: str, sessions: list[str]) -> list[float]:
    from playwright.sync_api import sync_playwright

    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=chromium, args=FLAGS)
        context = browser.new_context(base_url=url)
        context.set_default_timeout(120_000)
        context.add_init_script(STOPWATCH)
        page = context.new_page()
        waits = []
        for session in sessions:
            context.add_cookies([{"name": settings.SESSION_COOKIE_NAME, "value": session, "url": url}])
            waits.append(_submit(page, language))
        browser.close()
    return waits


def _submit(page: Any, language: str) -> float:
    """Return the seconds from the press to the verdict."""
    with page.expect_response(lambda response: "/events?" in response.url):
        page.goto(PAGE)
    page.locator("#id_language").select_option(language)
    page.evaluate("(text) => codeEditor.setText(document.getElementById('id_code'), text)", fresh_program(language))
    # A person's page has come to rest by then.
    time.sleep(0.5)
    page.locator("form[data-draft] button.main").click()
    page.wait_for_function("() => sessionStorage.shownAt", polling=100)
    verdict = page.locator("#sent [data-id]").first.get_attribute("data-verdict")
    if verdict != "Accepted: A":
        raise RuntimeError(f"a right program got {verdict}")
    return page.evaluate("sessionStorage.shownAt - sessionStorage.pressedAt") / 1000
