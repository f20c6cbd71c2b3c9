"""A team's computer dies in an exam."""

import pytest

from contests.access import Role
from contests.models import Computer, ContestOptions
from tests.support.browser import LAPTOP, PHONE
from tests.system.browser.asking import answer, told

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True), pytest.mark.exhaustive]


@pytest.fixture
def window(chromium, live_server):
    """Opens a browser of its own for each computer."""
    contexts = []

    def opened(size=PHONE):
        contexts.append(chromium.new_context(base_url=live_server.url, viewport=size))
        contexts[-1].set_default_timeout(60_000)
        return contexts[-1].new_page()

    yield opened
    for context in contexts:
        context.close()


def test_the_jury_moves_a_team_to_another_computer_in_two_clicks(window, live_server, cup, shoot):
    cup.at("running")
    ContestOptions.objects.create(activity=cup.activity, networks=["127.0.0.0/8", "::1/128"], one_computer=True)
    for team in (cup.otters, cup.ravens):
        team.user.set_password("secret")
        team.user.save()
    neighbour, old, new, jury = window(), window(), window(), window(LAPTOP)
    cookies = cup.browser(Role.JURY).cookies
    jury.context.add_cookies([{"name": name, "value": one.value, "url": live_server.url} for name, one in cookies.items()])

    def sit_down(page, name):
        page.goto("/login?next=/contests/cup/problems/A")
        page.locator("[name=username]").fill(name)
        page.locator("[name=password]").fill("secret")
        page.get_by_role("button", name="Log in").click()

    # All browsers have one address here, as behind a router.
    for page, name in ((neighbour, "otters"), (old, "ravens")):
        sit_down(page, name)
        page.get_by_role("button", name="Use this computer").wait_for()
        shoot(page, "rooms-question")
        page.get_by_role("button", name="Use this computer").click()
        page.get_by_role("heading", name="Zebra crossing").wait_for()
    sit_down(new, "ravens")
    told(new, "You have confirmed another computer")
    shoot(new, "rooms-refused")
    new.set_viewport_size(LAPTOP)
    shoot(new, "rooms-refused-laptop")

    jury.goto("/admin/contest/cup/")
    shoot(jury, "rooms-overview")
    jury.get_by_role("button", name="Allow this computer").click()
    told(jury, "It replaces")
    shoot(jury, "rooms-allow")
    jury.set_viewport_size(PHONE)
    shoot(jury, "rooms-allow-phone")
    answer(jury.get_by_role("dialog"), "Allow it")

    new.get_by_role("heading", name="Zebra crossing").wait_for()
    told(old, "You have confirmed another computer")
    assert Computer.objects.filter(is_bound=True).count() == 2
    for name in ("settings", "teams"):
        jury.goto(f"/admin/contest/cup/{name}/")
        shoot(jury, f"rooms-{name}")
