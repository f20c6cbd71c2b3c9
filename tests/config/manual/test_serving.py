"""The site serves the manual that a wheel has, or renders a checkout's when it is first asked for."""

import threading

import pytest

from config.manual import on_demand, render, sources
from tests.support.harness.patience import until
from tests.support.pages.reading import words

pytestmark = pytest.mark.quick


@pytest.fixture
def shipped(tmp_path, monkeypatch):
    folder = tmp_path / "html"
    (folder / "_downloads").mkdir(parents=True)
    (folder / "index.html").write_text("<h1>Shipped</h1>")
    (folder / "_downloads" / "install.sh").write_text("echo hello")
    (tmp_path / "secret").write_text("beside the manual")
    monkeypatch.setattr(sources, "SHIPPED", folder)
    return folder


@pytest.fixture
def rendering(tmp_path, monkeypatch):
    ours = on_demand.Rendering(tmp_path / "rendered-manual" / "today")
    monkeypatch.setattr(on_demand, "rendering", lambda: ours)
    return ours


def test_a_shipped_manual_needs_no_login_and_no_database(client, shipped):
    answer = client.get("/manual", follow=True)

    assert answer.getvalue() == b"<h1>Shipped</h1>"
    assert "default-src 'self'" in answer["Content-Security-Policy"]
    assert "script-src" not in answer["Content-Security-Policy"]


def test_a_file_of_the_repository_is_shown_as_text(client, shipped):
    answer = client.get("/manual/_downloads/install.sh")

    assert answer["Content-Type"] == "text/plain; charset=utf-8"
    assert answer.getvalue() == b"echo hello"


@pytest.mark.parametrize(
    "name",
    ["missing.html", "_downloads/", "index.html/more", "../secret", "/secret", "a%00b", pytest.param("a" * 5000, id="long")],
)
def test_a_name_of_no_page_is_not_found(client, db, shipped, name):
    assert client.get(f"/manual/{name}").status_code == 404


def test_a_checkout_renders_once_while_its_readers_wait(client, rendering, monkeypatch):
    outdated = rendering.folder.with_name("yesterday")
    outdated.mkdir(parents=True)
    calls, may_finish = [], threading.Event()

    def generator(folder):
        calls.append(folder)
        may_finish.wait(60)
        draft = folder.with_name("draft")
        draft.mkdir()
        (draft / "index.html").write_text("Rendered")
        draft.rename(folder)

    monkeypatch.setattr(render, "render", generator)

    waiting = [client.get("/manual/") for _ in range(3)]
    may_finish.set()
    until(rendering.folder.is_dir)

    assert all("being prepared" in words(answer) for answer in waiting)
    assert client.get("/manual/").getvalue() == b"Rendered"
    assert calls == [rendering.folder]
    assert not outdated.exists()


def test_a_failure_is_told_and_readers_cannot_repeat_it(client, rendering, monkeypatch):
    calls = []

    def generator(folder):
        calls.append(folder)
        raise render.NotRendered("No module named sphinx")

    monkeypatch.setattr(render, "render", generator)

    until(lambda: client.get("/manual/").status_code == 503)

    assert "could not be prepared" in words(client.get("/manual/"))
    assert len(calls) == 1
