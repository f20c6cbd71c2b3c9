"""The report on similar programs, through the jury's pages."""

import itertools
import random

import pytest

from contests.features.similarity.matches import findings_of
from contests.features.similarity.scores import Pair
from contests.models import Assignment
from contests.models.similarity import SimilarityReport
from contests.submissions.erase import erase_participant
from contests.submissions.submit import submit
from contests.visibility.access import Role
from judging.models import LedgerRecord
from judging.queue import SourceFile
from tests import factories
from tests.contests.features.similarity.programs import DISGUISED, HONEST, ORIGINAL
from tests.factories import OperatorFactory, ParticipantFactory, StaffFactory, logged_in
from tests.support.harness.tasks import run_tasks
from tests.support.pages.reading import attributes, texts, words

REPORT = "/admin/contest/cup/similar/"


@pytest.fixture
def jury(cup):
    cup.at("running")
    return cup.browser(Role.JURY)


def send(cup, team, source, verdict="Accepted"):
    if isinstance(team, str):
        team = ParticipantFactory(activity=cup.activity, name=team)
    sent = cup.sent(team, source.encode())
    cup.judge(verdict)
    return sent


def compared(jury):
    jury.post(f"{REPORT}compare")
    run_tasks()
    return jury.get(REPORT)


def pairs_on(page):
    return attributes(page, "table a", "href")


@pytest.mark.quick
def test_a_renamed_copy_is_listed_with_who_sent_first_and_its_lines(cup, jury):
    original = send(cup, cup.ravens, ORIGINAL)
    send(cup, "Herons", HONEST)
    copy = send(cup, cup.otters, DISGUISED + "assert '<b>' not in {1: 2}, [0] * 99\n")
    records = LedgerRecord.objects.count()

    page = compared(jury)
    pair = jury.get(pairs_on(page)[0])

    assert pairs_on(page) == [f"{REPORT}{original.id}/{copy.id}/"]
    assert texts(page, "table bdi") == ["Ravens", "Otters"]
    assert "Ravens sent first" in words(pair)
    assert attributes(pair, "li.az-match-rare", "data-line") == [*map(str, range(2, 11)), "5", *map(str, range(7, 14))]
    assert "assert '<b>' not in" in words(pair)
    assert LedgerRecord.objects.count() == records


def test_neither_a_later_disguise_nor_a_later_failure_hides_a_copy(cup, jury):
    send(cup, cup.ravens, "print(", "Compilation error")
    original = send(cup, cup.ravens, ORIGINAL)
    copy = send(cup, cup.otters, DISGUISED)
    send(cup, cup.otters, HONEST)
    send(cup, cup.otters, "print(0)", "Wrong answer")

    assert pairs_on(compared(jury)) == [f"{REPORT}{original.id}/{copy.id}/"]


def test_a_copy_is_marked_from_its_first_line_to_its_last(cup, jury):
    program = "n = 0\n" + HONEST + "exit()\n"
    send(cup, cup.ravens, program)
    send(cup, cup.otters, program.replace("values", "xs"))

    pair = jury.get(pairs_on(compared(jury))[0])

    assert attributes(pair, "li.az-match-rare", "data-line") == list("1234567") * 2


def test_the_starter_code_does_not_count(cup, jury):
    cup.new_version({"attachments/template/python/starter.py": ORIGINAL.encode()})
    send(cup, cup.ravens, ORIGINAL + "print(limit * 2)\n")
    send(cup, cup.otters, ORIGINAL + "while limit:\n    limit -= 1\n")

    assert "No two programs resemble each other." in words(compared(jury))

    cup.new_version({"attachments/template/python/starter.py": b"# Begin here.\n"})
    assert "No two programs resemble each other." in words(compared(jury))


def test_a_copy_in_a_second_file_is_found_and_marked_there(cup, jury):
    send(cup, cup.ravens, ORIGINAL)
    files = []
    for role, name, text in (("source", "main.py", "import helper\n"), ("source-1", "helper.py", ORIGINAL)):
        stored = factories.stored_file(text.encode())
        files.append(SourceFile(role, name, stored.id, stored.sha256))
    submit(cup.otters, Assignment.objects.get(), files=tuple(files), props='{"language": "python3"}', key=None)

    pair = jury.get(pairs_on(compared(jury))[0])

    assert len(texts(pair, "[aria-label^='helper.py'] .az-match-rare")) == 9
    assert texts(pair, "[aria-label^='main.py'] .az-match-rare") == []


def test_groups_left_out_programs_and_newer_submissions_are_named(cup, jury):
    for team in (cup.ravens, cup.otters, "Herons"):
        send(cup, team, ORIGINAL)
    send(cup, "Voles", "# nothing yet", "Wrong answer")
    compared(jury)
    send(cup, "Stoats", HONEST)

    page = jury.get(REPORT)

    assert texts(page, "[data-group] bdi") == ["Ravens", "Otters", "Herons"]
    assert "of Voles is left out: it has no code." in words(page)
    assert "1 submission for A came since." in words(page)


def test_an_erased_team_leaves_the_report(cup, jury):
    send(cup, cup.ravens, ORIGINAL)
    send(cup, cup.otters, ORIGINAL)
    (address,) = pairs_on(compared(jury))

    erase_participant(cup.otters.id, by="user:1", reason="asked for it")

    assert pairs_on(jury.get(REPORT)) == []
    assert jury.get(address).status_code == 404


def test_an_observer_reads_the_list_but_no_program_and_another_organizer_sees_nothing(cup, jury):
    send(cup, cup.ravens, ORIGINAL)
    send(cup, cup.otters, ORIGINAL)
    observer = logged_in(StaffFactory(role="observer"))
    stranger = logged_in(OperatorFactory(user=StaffFactory(role="judge")).user)

    assert observer.post(f"{REPORT}compare").status_code == 403
    assert jury.get(f"{REPORT}compare").status_code == 405
    run_tasks()
    assert not SimilarityReport.objects.exists()
    (address,) = pairs_on(compared(jury))
    assert [reader.get(address).status_code for reader in (observer, stranger, cup.browser(Role.TEAM))] == [403, 404, 302]
    listed = observer.get(REPORT)
    assert "Ravens" in words(listed)
    assert pairs_on(listed) == []


def test_the_findings_are_those_of_all_pairs():
    chance, count = random.Random(1), 40
    scores = {pair: chance.choice([0, 0, 0, 0.3, 0.5, 0.6]) for pair in itertools.combinations(range(count), 2)}
    # The last of these joins two groups that have grown apart.
    scores |= dict.fromkeys([(0, 1), (2, 3), (10, 11), (11, 12), (20, 21), (1, 39), (3, 39)], 0.9)
    rows = [[scores.get((min(own, other), max(own, other)), 1) for other in range(count)] for own in range(count)]
    similar = sorted((Pair(*pair, score) for pair, score in scores.items() if score), key=lambda pair: -pair.score)
    of_each = [[pair for pair in similar if own in pair[:2]][:5] for own in range(count)]

    findings = findings_of(rows, min_score=0.3)

    assert findings.found == len(similar)
    assert findings.closest == [pair for pair in similar if pair in of_each[pair.first] + of_each[pair.second]]
    assert findings.groups == [[0, 1, 2, 3, 39], [10, 11, 12]]


def test_many_equal_programs_do_not_hide_another_pair():
    equal = [[1.0] * 100 + [0, 0]] * 100
    rows = [*equal, [0] * 100 + [1.0, 0.8], [0] * 100 + [0.8, 1.0]]

    findings = findings_of(rows, min_score=0.3)

    assert findings.found == 4951
    assert len(findings.closest) <= 5 * 100 + 1
    assert findings.closest[-1] == Pair(100, 101, 0.8)
    assert findings.groups == [list(range(100))]
