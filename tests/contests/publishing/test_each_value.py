"""The values that pages and files take from a publication, and the numbers of medals."""

import json

import pytest

from config.shared.database import database_now
from contests.models import Participant, Publication
from contests.publishing import medals, ranking
from contests.publishing.admin.exports import results_tsv
from contests.standings.awards import Medals
from contests.submissions import rulings
from tests.factories import ActivityFactory, ParticipantFactory


def published(document):
    facts = {"number": 1, "at": database_now(), "by": "user:1", "results_sha256": "0" * 64}
    text = json.dumps(document)
    return Publication.objects.create(
        activity=ActivityFactory(),
        document=text,
        reason="over",
        **facts,
    )


def test_points_without_a_solved_problem_give_a_rank_and_the_latest_cell_gives_the_time(db):
    cells = {
        "1/A": {"score": "10", "at": "0:50:00"},
        "1/B": {"score": "20", "at": "1:30:00"},
        "10/A": {"score": "5", "at": "0:10:00"},
    }
    rows = [
        {
            "team": "owls",
            "name": "Owls",
            "place": 1,
            "solved": 0,
            "score": "35",
            "problems": cells,
        },
        {"team": "bats", "name": "Bats", "place": 2, "solved": 0, "score": "0"},
    ]
    publication = published({"standings": rows, "problems": [{"id": name} for name in cells]})

    assert results_tsv(publication).splitlines()[1:] == [
        "owls\t1\tRanked\t0\t0\t90\t",
        "bats\t\tHonorable\t0\t0\t0\t",
    ]
    assert ranking.ranking_of(publication.id).lines[0].day_totals == (30, 5)


@pytest.mark.parametrize(("teams", "each"), [(0, 1), (23, 1), (24, 2), (47, 3), (48, 4), (60, 4)])
def test_twelve_teams_make_one_medal_of_each_kind(monkeypatch, teams, each):
    monkeypatch.setattr(medals, "ranked_teams", lambda _: teams)
    assert medals.fitting_medals(None) == Medals(each, each, each)


def test_guests_and_disqualified_teams_add_no_medals(cup):
    ParticipantFactory(activity=cup.activity, ranked=False)
    rulings.disqualify(cup.otters.id, by="user:1", reason="Copied.")
    assert (Participant.objects.count(), medals.ranked_teams(cup.activity)) == (3, 1)
