"""Pages of a contest are rendered once for all who wait, and no reader gets one that is older than the request."""

import gzip
import socket
import time

import httpx
import pytest

from tests.support.harness.patience import ANSWER_SECONDS, until

PAGE = "/contests/cup/scoreboard"


def anonymous(site, path=PAGE, **headers):
    """Ask as a browser that has never logged in."""
    told = {"Accept-Encoding": "identity"} | {name.replace("_", "-"): said for name, said in headers.items()}
    return site.http.get(site.url + path, headers=told)


@pytest.mark.exhaustive
def test_readers_who_wait_together_share_one_rendering(site):
    readers = [site.telling(anonymous, site, f"{PAGE}?seconds=0.05") for _ in range(20)]

    assert {reader.status for reader in readers} == {200}
    assert 1 <= site.count("pages") < 10


@pytest.mark.exhaustive
def test_no_reader_gets_a_page_that_is_older_than_the_request(site):
    crowd = [site.telling(anonymous, site) for _ in range(10)]
    until(lambda: site.count("pages") > 0)

    site.sql("INSERT INTO fake_count VALUES ('hidden', 1)")
    after = anonymous(site)

    assert after.text.startswith("hidden")
    assert {reader.status for reader in crowd} == {200}


@pytest.mark.exhaustive
def test_a_page_that_has_not_changed_is_not_sent_again(site):
    first = anonymous(site)
    again = anonymous(site, If_None_Match=first.headers["ETag"])
    other = anonymous(site, If_None_Match='"another"')

    assert (again.status_code, again.text, again.headers["ETag"]) == (304, "", first.headers["ETag"])
    assert other.status_code == 200


@pytest.mark.exhaustive
def test_a_page_is_compressed_for_browsers_that_can_read_it(site):
    plain = anonymous(site)
    with httpx.stream("GET", site.url + PAGE, headers={"Accept-Encoding": "gzip"}, timeout=ANSWER_SECONDS) as answer:
        sent = b"".join(answer.iter_raw())

    assert answer.headers["Content-Encoding"] == "gzip"
    assert len(sent) < len(plain.content) / 10
    assert gzip.decompress(sent)[:7] == plain.content[:7]
    assert anonymous(site, Accept_Encoding="gzip", If_None_Match=answer.headers["ETag"]).status_code == 304


@pytest.mark.exhaustive
def test_a_page_tells_one_reader_nothing_of_another(site):
    said = anonymous(site, Cookie="theme=dark; secret=mine", User_Agent="Mine", Accept_Language="de-CH, fr;q=0.3", Referer="/mine").text

    assert "mine" not in said.lower()
    assert "theme=dark" in said
    assert "'de" in said


@pytest.mark.exhaustive
def test_who_has_logged_in_gets_a_page_of_their_own(site):
    pages = [anonymous(site, Cookie=f"sessionid={name}").text for name in ("ada", "grace")]

    assert ["ada" in pages[0], "grace" in pages[1]] == [True, True]


@pytest.mark.exhaustive
def test_a_page_that_sets_a_cookie_is_not_shared(site):
    cookies = {anonymous(site, "/contests/cup/new").headers["Set-Cookie"] for _ in range(2)}

    assert len(cookies) == 2


@pytest.mark.exhaustive
def test_a_shared_page_does_not_wait_for_the_pages_of_single_readers(site):
    own = [site.telling(anonymous, site, "/slow?held") for _ in range(3)]
    until(lambda: site.count("slow") == 3)  # as many as there are threads for pages

    assert anonymous(site).status_code == 200
    site.let_go()
    assert {one.status for one in own} == {200}


@pytest.mark.exhaustive
def test_a_page_whose_readers_have_gone_is_not_rendered(site):
    busy = site.telling(anonymous, site, f"{PAGE}?seconds=0.5")
    until(lambda: site.count("pages") == 1)
    for number in range(50):
        with socket.create_connection(("127.0.0.1", site.port)) as line:
            line.sendall(f"GET {PAGE}?seconds=0.5&n={number} HTTP/1.1\r\nHost: x\r\n\r\n".encode())

    assert busy.status == 200
    assert anonymous(site, f"{PAGE}?last").status_code == 200
    assert site.count("pages") <= 4


@pytest.mark.exhaustive
def test_pages_leave_the_processor_to_others(site):
    began = time.monotonic()
    while time.monotonic() < began + 1.5:
        anonymous(site, f"{PAGE}?seconds=0.05")

    assert site.count("pages") <= 6  # each of them took 0.05 s, and rested for 0.3 s


@pytest.mark.exhaustive
def test_a_stranger_who_asks_for_many_pages_holds_up_neither_teams_nor_other_readers(site):
    strangers = [site.telling(anonymous, site, f"{PAGE}?seconds=0.12&n={number}") for number in range(60)]
    until(lambda: site.count("pages") > 0)

    team = site.telling(anonymous, site, "/contests/cup/problems", Cookie="sessionid=ada")
    readers = [site.telling(anonymous, site) for _ in range(3)]

    assert {one.status for one in (team, *readers)} == {200}
    assert any(one.pending for one in strangers)
    assert {one.status for one in strangers} == {200}
