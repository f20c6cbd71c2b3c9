"""One runner answers for all of its kind: the answers are those of asking each, and their cost does not grow."""

import json
import random
from collections import Counter
from contextlib import suppress
from datetime import timedelta

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import connection
from django.test import Client

from config.shared.database import database_now
from contests.site.problem_set import problem_set_of
from judging import queue
from judging.admin import dashboard
from judging.alerts.current import RECENT_ALERTS, current_alerts
from judging.capacity import fleets, queries, waits
from judging.capacity.survey import Survey
from judging.capacity.work import Work
from judging.errors import Refusal
from judging.models import present_version
from judging.rules.job_needs import JobNeeds
from runners.agent.packages.features import FEATURES
from runners.models import Runner
from tests.support.apis.tokens import program_of
from tests.support.jobs.fleets import Fleet
from tests.support.jobs.ledger import damage
from tests.support.jobs.machines import FULL, describe, send

# A runner must not fall silent between two answers.
pytestmark = pytest.mark.usefixtures("still_clock")
LANGUAGES = ["python3", "cpp", "java", "regex"]
CHANGES = {
    "tags": ["lab"],
    "state": "pendingApproval",
    "product": "another",
    "problem_types": ["other@1"],
    "external": True,
    "version": "0.9.0",
    "features": [],
    "languages": ["regex"],
    "missing_languages": ["python3"],
    "fault": FULL,
    "broken_languages": {"cpp": "No linker."},
    "withdrawn": ["python3"],
    "versions": {"python3": "Python 3.8"},
    "machine": '{"languages":["java"],"arch":"aarch64"}',
}


def add_copies(runner: Runner, count: int) -> None:
    """Add runners that differ from this one in name, speed and a little memory."""
    columns = Runner.objects.values(*CHANGES, "version", "last_seen_at", "public_key").get(id=runner.id)
    first = Runner.objects.count()
    copies = [
        Runner(**columns, name=f"copy-{number}", fingerprint=random.randbytes(32).hex(), speed_ms=100 + number, room_mib=490 + number)
        for number in range(first, first + count)
    ]
    Runner.objects.bulk_create(copies)


def test_a_kind_follows_save_and_update_but_not_what_changes_no_answer(hall_1):
    original = Runner.objects.get()
    for column, value in (CHANGES | {"paused_at": database_now()}).items():
        Runner.objects.update(**{column: value})
        assert Runner.objects.get().kind != original.kind, column
        original.save(update_fields=[column])
        assert Runner.objects.get().kind == original.kind, column

    describe(hall_1, host="another\0", speedMs=17, roomBytes=1 << 30)
    add_copies(original, 2)

    assert set(Runner.objects.values_list("kind", flat=True)) == {original.kind}


class RandomSite:
    """A contest whose runners and jobs change by chance."""

    def __init__(self, lesson, seed):
        self.lesson, self.chance = lesson, random.Random(seed)
        self.fleet = Fleet.add(tags=self.chance.choice([[], ["lab"]]))
        self.fleet.join(languages=self.chance.choice([["python3"], ["python3", "java"]]))
        add_copies(Runner.objects.get(name="hall-1"), 7)
        version = present_version(lesson.problem).id
        needs = [JobNeeds(str(version), language, is_of_team=True, room_mib=room) for language in LANGUAGES for room in (0, 497, 9000)]
        self.works = [Work(lesson.problem.lane_id, each) for each in needs]

    def changes(self):
        """Yield after each verb, in a random order. Each acts on several runners, so that kinds have several."""
        verbs = [
            self.save,
            self.update,
            self.describe,
            self.fall_silent,
            self.fall_silent,
            lambda runners: send(self.lesson.problem, self.chance.choice(LANGUAGES)),
            lambda runners: [send(self.lesson.problem) and queue.claim(one.id) for one in runners],
            lambda runners: [queue.approve(one.id) for one in runners],
            lambda runners: [queue.pause_runner(one.id, reason="Slow") for one in runners],
            lambda runners: [queue.resume_runner(one.id) for one in runners],
            lambda runners: [queue.retag(one.id, tags=["lab", "default"][: 1 + len(runners) % 2]) for one in runners],
            lambda runners: queue.revoke(runners[0].id, by="user:1", reason="Sold"),
            lambda runners: [queue.forget(one.id) for one in Runner.objects.filter(state="revoked", max_members=None)],
            lambda runners: self.fleet.try_joining(name=f"pod-{self.chance.randrange(10**6)}"),
            lambda runners: [queue.leave(one.id) for one in runners if one.fleet_id],
            lambda runners: queue.sweep(),
        ]
        for verb in self.chance.sample(verbs, len(verbs)):
            runners = list(Runner.objects.exclude(state="revoked").order_by("name"))
            with suppress(Refusal):
                verb(self.chance.sample(runners, self.chance.randint(1, len(runners))))
            yield

    def singles(self, runners):
        return Runner.objects.filter(id__in=[one.id for one in runners], max_members=None)

    def save(self, runners):
        column = self.chance.choice(list(CHANGES))
        for runner in self.singles(runners).filter(fleet=None):
            setattr(runner, column, CHANGES[column])
            runner.save()

    def update(self, runners):
        column = self.chance.choice(list(CHANGES))
        self.singles(runners).filter(fleet=None).update(**{column: CHANGES[column]})

    def describe(self, runners):
        trouble = self.chance.choice([{}, {"fault": FULL}, {"brokenLanguages": {"python3": "Gone."}}])
        machine = {"languages": self.chance.sample(LANGUAGES, 2), "features": sorted(FEATURES), **trouble}
        for runner in self.singles(runners).order_by("name"):
            own = {"speedMs": self.chance.randint(100, 170), "roomBytes": self.chance.randint(490, 500) << 20}
            queue.describe_machine(runner.id, machine=json.dumps(machine | own))

    def fall_silent(self, runners):
        self.singles(runners).update(last_seen_at=database_now() - timedelta(seconds=self.chance.choice([60, 600, 6000])))

    def answers(self):
        survey, explained = Survey(), waits.explain(self.works)
        return {
            "reasons": [(explained[work].reasons(), explained[work].able) for work in self.works],
            "alerts": sorted((alert.words, alert.red, alert.waiting) for alert in current_alerts(survey)),
            "pools": sorted((name, pool.counts, pool.working) for name, pool in survey.pools.items()),
            "demand": [load.demand for load in fleets.loads()],
            "languages": [(language.id, language.note) for language in problem_set_of(self.lesson.contest).languages],
        }


def assert_candidates_are_those_of_the_claims_rule(works):
    runners = {str(runner.id): runner for runner in queries.with_contact(Runner.objects.all())}
    for work, wait in waits.explain_coming(works).items():
        with connection.cursor() as cursor:
            cursor.execute("SELECT id::text, fits FROM judge_runners_for(%s, %s, '2 min')", [work.lane, work.needs.to_json()])
            matching = [(key, fits) for key, fits in cursor.fetchall() if not queries.has_stopped_asking(runners[key])]
        expected = {key: (fits, set(queries.counted_as(runners[key]))) for key, fits in matching}
        assert {key: (each.fits, each.counted) for each in wait.candidates for key in each.ids} == expected
        assert bool(wait.lasting) is not bool(wait.able.available)


@pytest.mark.exhaustive
@pytest.mark.parametrize("seed", range(4))
def test_asking_each_runner_gives_the_same_answers(lesson, hall_1, seed):
    site = RandomSite(lesson, seed)
    for _ in site.changes():
        by_kind = site.answers()
        assert_candidates_are_those_of_the_claims_rule(site.works)

        damage("UPDATE runners_runner SET kind = id")
        assert site.answers() == by_kind
        # The trigger puts the kinds back.
        Runner.objects.update(kind=lesson.contest.id)


def rows_read_by(act) -> int:
    counts = []

    def count(execute, sql, values, many, context):
        result = execute(sql, values, many, context)
        if context["cursor"].description:
            counts.append(context["cursor"].rowcount)
        return result

    dashboard._LIVE.expire()
    RECENT_ALERTS.expire()
    with connection.execute_wrapper(count):
        assert act().status_code in (200, 201, 302)
    return sum(counts)


@pytest.mark.exhaustive
def test_a_thousand_runners_bring_no_more_rows_than_ten(lesson, hall_1, operator, settings):
    settings.METRICS_TOKEN = "secret"
    describe(hall_1, judges={"golf@1": "0" * 64})
    Runner.objects.update(problem_types=[*hall_1.box.runner.problem_types, "golf@1"])
    script = program_of(lesson.bob.user)
    for language in ("python3", "java"):
        send(lesson.problem, language)

    def by_form():
        code = f"print({Runner.objects.count()})"
        return lesson.browser.post("/contests/school/submit", {"key": code, "problem": "A", "language": "python3", "code": code})

    def by_token():
        return script.post("/api/v1/activities/school/problems/A/submissions", {"file": SimpleUploadedFile("a.py", b"print(1)")})

    acts = {
        "form": by_form,
        "token": by_token,
        "metrics": lambda: Client().get("/metrics", headers={"Authorization": "Bearer secret"}),
        "Health and its alerts": lambda: operator.get("/admin/live/"),
        "Pools": lambda: operator.get("/admin/runners/pool/"),
        "Jobs": lambda: operator.get("/admin/judging/job/"),
        "overview": lambda: operator.get("/admin/contest/school/"),
    }
    add_copies(hall_1.box.runner, 9)
    few = Counter({name: rows_read_by(act) for name, act in acts.items()})
    add_copies(hall_1.box.runner, 990)
    # Another kind, so that the kept problems are read again.
    Runner.objects.update(versions={"python3": "Python 3.13"})
    many = Counter({name: rows_read_by(act) for name, act in acts.items()})

    # The overview has tiles for sixty runners. A few rows are of the new submissions.
    few["overview"] += 50
    assert {name: more for name, more in (many - few).items() if more > 10} == {}
