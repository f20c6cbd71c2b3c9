"""Two organizations with one of everything each, for tests of what one may learn of the other."""

import json
import re
from typing import Any
from urllib.parse import quote, unquote

from django.contrib.admin.utils import quote as admin_quote
from django.urls import reverse

from contests.models import Clarification, Publication
from contests.pools import routing
from contests.problems.holds import review_hold
from contests.submissions.submit import submit
from judging import queue, rejudging
from judging.models import Job, LeaseToken, Rejudging, Submission, Verification
from judging.queue import Report, SourceFile
from judging.rejudging import Wanted
from tests import factories
from tests.factories import (
    ActivityFactory,
    LaneFactory,
    OperatorFactory,
    OrganizationFactory,
    ParticipantFactory,
    ProblemFactory,
    ProblemVersionFactory,
    RoundFactory,
    logged_in,
)

ROLES = ["administrator", "contest operator", "judge", "observer"]
OWNED = {
    "judging.Job": "job",
    "judging.Submission": "submission",
    "judging.Lane": "lane",
    "judging.LeaseToken": "delivery",
    "judging.Problem": "problem",
    "judging.ProblemVersion": "version",
    "judging.Rejudging": "rejudging",
    "judging.Verification": "verification",
    "contests.Organization": "organization",
    "contests.Activity": "activity",
    "contests.Round": "round",
    "contests.Assignment": "assignment",
    "contests.Participant": "participant",
    "contests.Clarification": "clarification",
    "contests.Publication": "publication",
}
"""A row of an organization, with its place in the house."""
SILENT = {"Date", "Expires", "Set-Cookie", "Content-Length"}
BY_LOT = re.compile(r'name="csrfmiddlewaretoken" value="\w+"|csrfToken[^,]*|nonce="[^"]*"|name="(?:_again|form_key)" value="[^"]*"')


class House:
    """One organization with one of everything, whose names all begin with its own word."""

    def __init__(self, word, box):
        self.word = word
        self.organization = OrganizationFactory(slug=word, name=f"{word} school")
        self.activity = ActivityFactory(organization=self.organization, slug=f"{word}-cup", title=f"{word} cup")
        self.round = RoundFactory(activity=self.activity, title=f"{word} heat")
        self.problem = ProblemFactory(organization=self.organization.id, slug=f"{word}-sum", title=f"{word} sum")
        self.version = ProblemVersionFactory(problem=self.problem, package=factories.package())
        self.assignment = routing.assign(self.round, self.problem, slug="A")
        self.lane = self.assignment.lane
        self._play(word, box)
        self._operate(word)

    def _play(self, word, box):
        """A pupil sends something in, and it is judged."""
        self.participant = ParticipantFactory(activity=self.activity, user__username=f"{word}-pupil", name=f"{word} pupil")
        self.clarification = Clarification.objects.create(activity=self.activity, team=self.participant, question=f"{word} question")
        self.source = factories.stored_file(f"{word} source".encode())
        files = (SourceFile("source", f"{word}.py", self.source.id, self.source.sha256),)
        receipt = submit(self.participant, self.assignment, files=files, props=json.dumps({"language": word}), key=None)
        self.submission = Submission.objects.get(id=receipt.submission)
        # Within a test's transaction, nothing follows the commit.
        review_hold(self.lane.id)
        claimed = factories.claimed(box)
        queue.report(claimed.row.id, Report(verdict=f"{word} verdict", score=1.0), token=claimed.row.token, runner=box.id)
        self.job = Job.objects.get(id=receipt.job)
        self.delivery = LeaseToken.objects.get(job=self.job)

    def _operate(self, word):
        """Operators rejudge it, verify its problem and publish."""
        wanted = Wanted(reason=f"{word} tests", organization=self.organization.id, aside=True)
        self.rejudging = Rejudging.objects.get(id=rejudging.begin([self.submission.id], by="user:1", wanted=wanted))
        lane = LaneFactory(problem=self.problem)
        self.verification = Verification.objects.create(version=self.version, lane=lane, by="user:1", reason=f"{word} tests")
        self.publication = Publication.objects.create(
            activity=self.activity,
            number=1,
            at=self.job.created_at,
            by="user:1",
            reason=f"{word} end",
            document=f'{{"title":"{word} results","standings":[],"problems":[],"results":[]}}',
            anchor=word,
        )

    def account(self, role):
        """A browser of an operator of this house."""
        return logged_in(OperatorFactory(organization=self.organization, user__role=role, user__password="secret").user)


def route(label, page, *args) -> str:
    """The address of a page of the admin site."""
    return reverse(f"admin:{label.lower().replace('.', '_')}_{page}", args=args)


def houses() -> tuple[House, House]:
    """Ours and theirs."""
    box = factories.box()
    return House("ours", box), House("theirs", box)


def said(answer: Any, *ids: object) -> tuple[object, ...]:
    """All that one answer tells: status, headers, body, cookies by name, without these ids and what is drawn by lot anew."""
    body = b"".join(answer.streaming_content) if answer.streaming else answer.content
    # The login page's address holds the one that was asked for, quoted.
    headers = sorted((name, unquote(value)) for name, value in answer.headers.items() if name not in SILENT)
    told = f"{headers}\n{sorted(answer.cookies)}\n{BY_LOT.sub('', body.decode('utf-8', 'replace'))}"
    for id_ in sorted(map(str, ids), key=len, reverse=True):
        for written in {id_, quote(id_), admin_quote(id_)}:
            # A number is an id only where an address or a message names it.
            before, after = ("(?<=[/“])", "(?=[/”'])") if written.isdigit() else (r"(?<![\w-])", r"(?![\w-])")
            told = re.sub(f"{before}{re.escape(written)}{after}", "…", told)
    return answer.status_code, *told.splitlines()
