"""Use the feature that was written for 0.5.0."""

import re

import django

django.setup()

from contests.kudos.models import Kudos

from tests import factories
from tests.system.features.visits.cup import team_in_a_contest

team = team_in_a_contest()
operator = factories.UserFactory(is_staff=True, is_superuser=True)
browser = factories.logged_in(operator)
observer = factories.logged_in(factories.StaffFactory(role="observer"))
teams_page = f"/admin/contests/participant/{team.id}/change/"
praise = f"/admin/contests/participant/{team.id}/praise/"


def read(address, client=browser):
    answer = client.get(address, follow=True)
    assert answer.status_code == 200, address
    return answer.content.decode()


def token_of(address):
    [token] = re.findall(r'name="form_token" value="([^"]*)"', read(address))
    return {"form_token": token}


assert read(teams_page).count("Praise this team") == read(teams_page).count("Message this team") == 1
assert praise not in read(teams_page, observer)
assert observer.post(praise).status_code == 403
assert "The team is praised." in read(praise)
assert browser.post(praise, {"reason": "Fair play"}).status_code == 302
kudos = Kudos.objects.get(team=team, text="Fair play", by=f"user:{operator.pk}")
assert praise not in read(teams_page)

assert "ranked__exact" in read("/admin/contests/participant/")
assert 'name="runs"' in read("/admin/judging/job/?deliveries=0")
assert "9 letters" in read("/admin/kudos/kudos/")

page = f"/admin/kudos/kudos/{kudos.id}"
assert f"{page}/reword/" in read(f"{page}/change/")
assert "Ravens reads it." in read(f"{page}/reword/")
old_form = token_of(f"{page}/change/") | {"team": team.id, "text": "Fair play", "by": "the jury"}
assert browser.post(f"{page}/reword/", token_of(f"{page}/reword/") | {"text": "Very fair"}).status_code == 302
assert browser.post(f"{page}/change/", old_form).status_code == 302
assert Kudos.objects.values_list("text", "by").get() == ("Very fair", "the jury")

assert browser.post(f"{page}/remove/").status_code == 422
assert browser.post(f"{page}/remove/", {"reason": "A mistake"})["Location"] == "/admin/kudos/kudos/"
assert not Kudos.objects.exists()
