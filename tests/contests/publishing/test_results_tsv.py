"""results.tsv below the medals."""

import json

import pytest

from config.shared.database import database_now
from contests.models import Publication, TeamProfile
from contests.publishing.admin.exports import results_tsv
from tests.factories import ActivityFactory, ParticipantFactory


@pytest.mark.quick
def test_teams_that_share_a_rank_stand_in_alphabetical_order_and_guests_are_left_out(db):
    teams = [("Gulls", None, 3), ("Owls", 1, 2), ("Foxes", 2, 1), ("Écureuils", 3, 1), ("Terns", 4, 0), ("bats", 4, 0)]
    awards = [("gold-medal", "", ["Owls"]), ("highest-honors", "", ["Owls"]), ("honorable-mention", "", ["Terns", "bats"])]
    awards += [("rank", "2", ["Foxes", "Écureuils"]), ("high-honors", "", ["Foxes", "Écureuils"]), ("group-winner", "=1\t+1", ["Foxes"])]
    document = {
        "standings": [{"team": name, "name": name, "place": place, "solved": solved, "score": "0"} for name, place, solved in teams],
        "awards": [{"kind": kind, "subject": subject, "teams": winners} for kind, subject, winners in awards],
    }
    facts = {"number": 1, "at": database_now(), "by": "user:1", "reason": "over", "results_sha256": "0" * 64}

    text = results_tsv(Publication.objects.create(activity=ActivityFactory(), document=json.dumps(document), **facts))

    assert [line.split("\t") for line in text.splitlines()] == [
        ["results", "1"],
        ["Owls", "1", "Gold Medal", "2", "0", "0", ""],
        ["Écureuils", "2", "High Honors", "1", "0", "0", ""],
        ["Foxes", "2", "High Honors", "1", "0", "0", "'=1 +1"],
        ["bats", "", "Honorable", "0", "0", "0", ""],
        ["Terns", "", "Honorable", "0", "0", "0", ""],
    ]


@pytest.mark.quick
def test_a_team_is_known_by_its_icpc_id_or_else_its_number_and_has_its_times_in_minutes(db):
    contest = ActivityFactory()
    owls, foxes, terns = (ParticipantFactory(activity=contest, number=number) for number in (11, 12, None))
    TeamProfile.objects.create(team=owls, icpc_id="870001", external_id="cds-owls", label="A1")
    TeamProfile.objects.create(team=foxes, external_id="cds-foxes", label="A2")
    standings = [
        {"team": str(team.id), "name": team.name, "place": place, "solved": 4 - place, "score": "0"}
        | {"time": f"PT{100 * place}M", "problems": {"1/A": {"at": f"PT{30 * place}M59S"}}}
        for place, team in enumerate((owls, foxes, terns), start=1)
    ]
    facts = {"number": 1, "at": database_now(), "by": "user:1", "reason": "over", "results_sha256": "0" * 64}
    document = json.dumps({"standings": standings, "awards": []})

    text = results_tsv(Publication.objects.create(activity=contest, document=document, **facts))

    assert text.splitlines()[1:] == [
        "870001\t1\tRanked\t3\t100\t30\t",
        "12\t2\tRanked\t2\t200\t60\t",
        f"{terns.id}\t3\tRanked\t1\t300\t90\t",
    ]
