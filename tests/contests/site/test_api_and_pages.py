"""For every role and phase, the APIs tell no more than the pages."""

import re
from datetime import timedelta

from config.shared.database import database_now
from contests.models import Activity, Assignment, Colleague, ContestOptions, PersonalTime, Round, WindowLength
from contests.visibility.access import Role
from judging.models import Submission
from judging.queue.exclude import exclude
from runners.models import Runner
from tests.factories import UserFactory, logged_in
from tests.support.harness.levels import first_in_gate
from tests.support.pages.doors import jury_addresses, site_addresses, unpacked
from tests.support.pages.routes import walk

HOUR = timedelta(hours=1)
SECRETS = re.compile(r"Zebra|Otters|secret-runner|Verdict of \w+")
"""The problem's title, another team, a runner, and a verdict that only one submission has."""
HOURS_LATER = {"running": 0, "frozen": 3.5, "ended, still frozen": 4.5, "results shown": 5.5, "another team has time": 5.5}
CHANGED = ("before", "end moved", "exam", "part hidden again", "window not started", "hidden scoreboard")


def send_all_kinds(cup) -> list[Submission]:
    """Return submissions of the Ravens that count, were left out and came after the end, and one of the Otters."""
    cup.at("running")
    sent = [cup.judged(cup.ravens, "Verdict of counting"), cup.judged(cup.ravens, "Verdict of excluded")]
    sent.append(cup.judged(cup.otters, "Verdict of others"))
    exclude(sent[1].id, by="user:1", reason="Copied")
    cup.at("results shown")
    sent.append(cup.judged(cup.ravens, "Verdict of late"))
    Runner.objects.update(name="secret-runner")
    return sent


def only_in_api(browser, sent, *, is_operator=False) -> set[str]:
    addresses = {address for one in sent for address in site_addresses(one)}
    of_api = {address for address in addresses if address.startswith("/api/")}
    of_pages = addresses - of_api
    if is_operator:
        of_pages |= {address for one in sent for address in jury_addresses(one) if "/submissions/" in address}

    def told(*addresses: str) -> set[str]:
        texts = [unpacked(body) for _, _, body in walk(browser, addresses)]
        return {secret for text in texts for secret in SECRETS.findall(text)}

    unmatched = told(*of_api)
    # The main pages come first, and mostly tell all.
    for address in sorted(of_pages, key=len):
        if unmatched:
            unmatched -= told(address)
    return unmatched


def put_into(cup, clock, phase: str) -> None:
    cup.at("running")
    clock.forward(hours=HOURS_LATER.get(phase, 0))
    if phase == "before":
        cup.at("before")
    elif phase == "end moved":
        cup.at("results shown")
    elif phase == "exam":
        ContestOptions.objects.update(feedback="exam")
    elif phase == "part hidden again":
        Round.objects.update(opens_at=database_now() + HOUR)
    elif phase == "window not started":
        WindowLength.objects.create(activity=cup.activity, round=Round.objects.get(), minutes=60)
    elif phase == "another team has time":
        Assignment.objects.update(submission_limit=5)
        PersonalTime.objects.create(activity=cup.activity, team=cup.otters, extra_minutes=600)
    elif phase == "hidden scoreboard":
        Activity.objects.update(scoreboard_hidden=True, public=False)


@first_in_gate("phase", sorted([*HOURS_LATER, *CHANGED], key=lambda phase: phase != "exam"))
def test_no_reader_learns_from_an_api_what_no_page_tells(cup, clock, phase):
    ContestOptions.objects.create(activity=cup.activity, feedback="verdict")
    sent = send_all_kinds(cup)
    put_into(cup, clock, phase)
    colleague = UserFactory(is_staff=True)
    Colleague.objects.create(activity=cup.activity, user=colleague, name="Colleague")
    readers = {role.value: cup.browser(role) for role in Role} | {"stranger": logged_in(UserFactory()), "colleague": logged_in(colleague)}

    found = {name: only_in_api(browser, sent, is_operator=name in {"jury", "colleague"}) for name, browser in readers.items()}
    ContestOptions.objects.update(practice_after_end=True)
    found["team with practice"] = only_in_api(readers["team"], sent)

    assert {name: secrets for name, secrets in found.items() if secrets} == {}
