"""Export a contest package, and read it again."""

import io
import json
import zipfile
from datetime import timedelta

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import call_command
from django.test import TransactionTestCase
from django.utils import timezone
from PIL import Image

from contests.models import Activity, Assignment, Participant, StatementPdf, TeamProfile
from judging.files.facts import fill_missing_facts
from tests.factories import ActivityFactory, StaffFactory, UserFactory, logged_in, stored_file
from tests.support.pages.reading import attributes, texts, words
from tests.support.pages.site import pdf
from tests.support.problems.dropping import archive, problem, under

SETUP = ("contest", "problems", "teams", "groups", "organizations", "accounts", "judgement-types")


def exported(client, slug="cup"):
    response = client.get(f"/admin/contest/{slug}/package.zip")
    assert response.streaming
    with zipfile.ZipFile(io.BytesIO(response.getvalue())) as package:
        return {name: package.read(name) for name in package.namelist()}


def imported(files):
    contest, client = ActivityFactory(slug="cup", opens_at=timezone.now() + timedelta(days=1)), logged_in(UserFactory(superuser=True))
    address = f"/admin/contests/activity/{contest.id}/import-package/"
    preview = client.post(address, {"file": SimpleUploadedFile("cup.zip", archive(files))})
    assert "not used" not in words(preview).replace("scoreboard_thaw_time is not used", "")
    client.post(address, {"kept": attributes(preview, "[name=kept]", "value")[0], "past_start": "on"})
    return client


@pytest.mark.parametrize(("scoring", "phase"), [("icpc", "before"), ("subtasks", "results shown"), ("points and time", "before")])
def test_export_import_and_export_again_give_the_same(cup, jury, scoring, phase):
    cup.at(phase)
    Activity.objects.update(scoring=scoring, penalty_minutes=7, compile_errors_cost=True)
    Assignment.objects.update(points=30)
    Participant.objects.filter(id=cup.otters.id).update(affiliation="Universität Nord", groups=["北", "Schools, east"], seat="B 12")
    Participant.objects.filter(id=cup.ravens.id).update(name='="Ravens"', ranked=False, number=17)
    Image.new("RGBA", (64, 32), "red").save(logo := io.BytesIO(), "PNG")
    TeamProfile.objects.create(team=cup.otters, label="A7", icpc_id="088", country="NOR", logo=stored_file(logo.getvalue()))
    cup.new_version({"statement.en.pdf": pdf("Add"), "attachments/tool.py": b"print(2)"})
    Assignment.objects.get().statement_pdfs.create(language="de", file=stored_file(pdf("Addiere")))
    fill_missing_facts()
    first = exported(jury)
    TransactionTestCase()._fixture_teardown()
    assert not Activity.objects.exists()

    again = exported(imported(first))

    assert again.keys() == first.keys() >= {"problems/sum/sum.zip", "problems/sum/statement.en.pdf", "problems/sum/statement.de.pdf"}
    for name in (name for name in first if name.startswith(SETUP)):
        assert again[name] == first[name], name
    assert b"tool.py" not in first["problems.json"] + first["event-feed.ndjson"]
    assert (Activity.objects.get().scoring, StatementPdf.objects.get().language) == (scoring, "de")
    otters = Participant.objects.get(name="Otters")
    assert (otters.seat, otters.profile.country, otters.profile.icpc_id) == ("B 12", "NOR", "088")


def test_the_ids_of_another_system_are_kept_unless_they_are_invalid(transactional_db):
    lists = {
        "contest": {"name": "Cup", "duration": "5:00:00"},
        "problems": [{"id": "Oak_1", "label": "A"}],
        "groups": [{"id": "007", "name": "North"}],
        "organizations": [{"id": "sea.edu", "name": "Sea", "formal_name": "Sea University"}],
        "teams": [{"id": "t-01", "name": "Owls", "group_ids": ["007"], "organization_id": "sea.edu"}, {"id": "../x", "name": "Gulls"}],
    }
    files = exported(imported({f"{name}.json": json.dumps(data) for name, data in lists.items()} | under("A", problem("Oak"))))

    assert [json.loads(files[f"{name}.json"]) for name in ("groups", "organizations")] == [lists["groups"], lists["organizations"]]
    assert [team["id"] for team in json.loads(files["teams.json"])] == ["t-01", str(Participant.objects.get(name="Gulls").id)]
    assert "problems/Oak_1/Oak_1.zip" in files


def test_an_export_has_the_results_of_the_freeze_and_can_be_shadowed(cup, jury, second, tmp_path):
    cup.at("frozen")
    cup.judged(cup.ravens, "Accepted")
    files = exported(jury)
    (tmp_path / "cup.zip").write_bytes(archive(files))

    call_command("shadow", "second", str(tmp_path / "cup.zip"))
    cup.judge("Accepted")

    page = jury.get("/admin/contest/second/shadow/")
    assert json.loads(files["awards.json"])[0] == {"id": "winner", "citation": "Winner", "team_ids": [str(cup.ravens.id)]}
    assert "0 different, 1 the same, 0 waiting" in words(page)
    assert texts(page, "#ranks td, #awards td, #warnings p") == []
    assert logged_in(StaffFactory(permissions=["judging.view_submission"])).get("/admin/contest/cup/package.zip").status_code == 403
