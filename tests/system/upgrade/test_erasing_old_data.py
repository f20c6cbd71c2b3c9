"""What 0.3.1 stored can be erased too, and the dialog says what its ledger keeps."""

import json
from pathlib import Path

import pytest
from django.contrib.auth.models import User
from django.core.files.storage import default_storage

from contests.models import Participant, Publication
from judging.models import Submission
from runners.agent.running import RUN_TYPE
from tests.support.jobs import marks
from tests.support.jobs.ledger import equal
from tests.support.pages.reading import words
from tests.support.scenes.checker import checked, publish
from tests.support.scenes.contests import PASSWORD, logged_in
from tests.support.servers.operating import run
from tests.support.servers.releases import FOURTH

pytestmark = [
    pytest.mark.django_db(transaction=True),
    pytest.mark.usefixtures("upgraded_site"),
    pytest.mark.parametrize("release", [FOURTH], indirect=True),
]
LEDGER = "judging_ledgerrecord.data"


def places_of(texts):
    hits = marks.found(texts, marks.in_database(), marks.in_folder(Path(default_storage.location)))
    return {place for places in hits.values() for place in places}


def test_prune_deletes_old_runs_and_what_is_left_of_an_erased_pupil():
    of_runs = ["print('an expired run')\n", "an expired input\n", "print('an erased run')\n", "an erased input\n", "20 22\n"]
    of_eve = ["print('an erased program')\n", "an erased answer", "eve_erased_7b.py", "Eve Erased"]
    assert len(marks.found([*of_runs, *of_eve], marks.in_database(), marks.in_folder(Path(default_storage.location)))) == 9

    said = run("prune")

    assert "The files of 1 submission of erased teams were deleted" in said
    assert places_of([*of_runs, *of_eve]) == {LEDGER}
    assert not Submission.objects.filter(lane__problem_type=RUN_TYPE).exists()
    equal()


def test_an_old_pupil_is_erased_and_old_and_new_results_are_proved(tmp_path):
    cleo = Participant.objects.get(name="Pupil 3")
    old = Publication.objects.get(activity=cleo.activity)
    administrator = logged_in(User.objects.create_superuser("auditor", password=PASSWORD))
    page = f"/admin/contests/participant/{cleo.id}/erase/"
    Participant.objects.filter(activity=cleo.activity, name="Bob").update(name="Robert Renamed")

    asked = words(administrator.get(page))
    administrator.post(page, {"reason": "Asked for it.", "password": PASSWORD, "with_account": "on"})

    assert "the file names of 1 program from before Assize 0.4.0" in asked
    assert "confirm a guess at the name" in asked
    assert places_of(["print(4)  # by Cleo\n", "cleo_miller_7b.py", "Cleo Miller"]) == {LEDGER}
    assert LEDGER not in places_of(["Robert Renamed"])
    equal()
    assert checked(json.loads(old.document), tmp_path).endswith("\nequal: 3 teams, 4 submissions\n")
    assert checked(publish(cleo.activity), tmp_path).startswith("equal: ")
