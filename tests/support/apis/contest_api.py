"""A client of the ICPC Contest API, and a reader of its event feed."""

import base64
import json
from collections import defaultdict

from django.test import Client

from config.shared.accounts.passwords import hash_generated
from contests.features.contest_api.keys import create_key

PASSWORD = "abcde-fghjk-mnpqr"
REFERENCES = {
    "team_id": "teams",
    "team_ids": "teams",
    "problem_id": "problems",
    "language_id": "languages",
    "submission_id": "submissions",
    "judgement_id": "judgements",
    "judgement_type_id": "judgement-types",
    "organization_id": "organizations",
    "group_ids": "groups",
    "reply_to_id": "clarifications",
}
LISTS = (*dict.fromkeys(REFERENCES.values()), "runs", "awards")
TESTS = [{"no": no, "status": status, "timeMs": 57} for no, status in enumerate(("Accepted", "Wrong answer", "Skipped"), 1)]
DETAILS = {"details": json.dumps({"tests": TESTS}).encode()}


class Tool:
    """A client with one login. `known` is what the feed has told it."""

    def __init__(self, contest, name="", password=""):
        self.url = f"/api/ccs/contests/{contest.slug}"
        self.headers = {"Authorization": "Basic " + base64.b64encode(f"{name}:{password}".encode()).decode()} if name else {}
        self.client = Client(headers=self.headers, enforce_csrf_checks=True)
        self.known = defaultdict(dict)
        self.token = ""

    @classmethod
    def with_key(cls, contest, role="analyst"):
        return cls(contest, role, create_key(contest, name=role, role=role))

    @classmethod
    def of_team(cls, team):
        team.user.password = hash_generated(PASSWORD)
        team.user.save()
        return cls(team.activity, team.user.username, PASSWORD)

    def ask(self, path="", **query):
        return self.client.get(f"{self.url}/{path}", query)

    def get(self, path="", **query):
        answer = self.ask(path, **query)
        assert answer.status_code == 200, answer.content
        return answer.json()

    def post(self, path, **body):
        return self.client.post(f"{self.url}/{path}", body, content_type="application/json")

    def patch(self, **body):
        return self.client.patch(self.url, body, content_type="application/json")

    def follow(self, most=None):
        """Connect with the last token and return the events; hang up after `most` of them."""
        answer = self.ask("event-feed", since_token=self.token)
        assert answer.status_code == 200, answer.content
        events = []
        for line in (line for block in answer.streaming_content for line in block.splitlines()):
            events.append(self.take(line))
            if len(events) == most:
                break
        return events

    def take(self, line):
        """Apply an event. It may refer only to what the feed has told before."""
        event = json.loads(line)
        data, self.token = event["data"], event["token"]
        if data is None:
            self.known[event["type"]].pop(event["id"], None)
            return event
        for name in REFERENCES.keys() & data.keys():
            assert all(code in self.known[REFERENCES[name]] for code in (data[name] if name.endswith("s") else [data[name]])), event
        self.known[event["type"]][event["id"]] = data
        return event

    def everything(self):
        """Return what the GET endpoints say."""
        return {"contest": self.get(), **{kind: self.get(kind) for kind in ("state", *LISTS)}}

    def assert_knows(self, documents):
        for kind in ("contest", "state", *LISTS):
            assert self.known[kind] == ({one["id"]: one for one in documents[kind]} if kind in LISTS else {None: documents[kind]}), kind


def changes(events, *, without=("awards",)):
    """Return the types of events, with a minus before a deletion."""
    return [f"{'-' if event['data'] is None else ''}{event['type']}" for event in events if event["type"] not in without]


def refusal(answer):
    """Return the status of an error, which must have the standard's form."""
    assert answer.json().keys() == {"code", "message"}, answer.content
    assert answer.json()["code"] == answer.status_code
    return answer.status_code
