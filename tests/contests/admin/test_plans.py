"""The pages that lists read of large tables, counted by the database itself, so that a busy machine does not matter."""

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext

from contests.models import Activity
from judging.models import Job, Submission
from runners.models import Runner
from tests.benchmarks.population import populate
from tests.factories import UserFactory, logged_in
from tests.support.jobs.plans import pages_read, truncate_tables

pytestmark = pytest.mark.django_db(transaction=True)

SUBMISSIONS = 12_000
# A row on the list costs some thirty look-ups, for its author, its place and its newest attempt; all rows would cost
# three for each of them at least.
MOST_PAGES = 3_000


@pytest.fixture
def large(transactional_db):
    """An administrator's browser on an installation after a contest."""
    truncate_tables()
    populate(connection.connection, SUBMISSIONS)
    return logged_in(UserFactory(superuser=True))


def listed(client, address):
    """Return the statements that fetched the rows of a list; none when the list was known to be empty."""
    with CaptureQueriesContext(connection) as asked:
        assert client.get(address).status_code == 200
    table = f'FROM "judging_{address.split("/")[3]}"'
    return [query["sql"] for query in asked.captured_queries if table in query["sql"] and "LIMIT" in query["sql"]]


@pytest.mark.exhaustive
def test_no_list_reads_a_large_table_whole(large):
    idle, job, submission = (model.objects.order_by("-id").values_list("id", flat=True)[0] for model in (Runner, Job, Submission))
    addresses = [
        "/admin/judging/submission/",
        "/admin/judging/submission/?state=superseded",
        "/admin/judging/submission/?verdict=said+by+no+runner",
        "/admin/judging/submission/?participant=team-77",
        f"/admin/judging/submission/?jobs__runner__id__exact={idle}",
        f"/admin/judging/submission/?q={submission}",
        "/admin/judging/submission/?q=0000dead",
        "/admin/judging/job/",
        "/admin/judging/job/?state__exact=failed",
        "/admin/judging/job/?state__exact=superseded",
        "/admin/judging/job/?priority__exact=2",
        f"/admin/judging/job/?q={str(job)[:13]}",
        f"/admin/judging/job/?runner__id__exact={idle}",
        f"/admin/judging/job/?q={job}",
        "/admin/judging/delivery/",
        f"/admin/judging/delivery/?q={job}",
        "/admin/judging/ledgerrecord/",
        f"/admin/judging/ledgerrecord/?q={job}",
    ]

    read = {address: sum(map(pages_read, listed(large, address))) for address in addresses}

    assert {address: pages for address, pages in read.items() if pages > MOST_PAGES} == {}
    # Every list that nothing narrows down has read some: or the statements that fetch rows were not the ones counted.
    assert all(pages for address, pages in read.items() if "?" not in address)


@pytest.mark.exhaustive
def test_no_page_of_a_contest_finds_the_verdict_of_every_submission(large):
    """The contest has 1,200 submissions, and a verdict costs some fifteen pages."""
    desk = f"/admin/contest/{Activity.objects.earliest('slug').slug}/"
    read = {}
    for address in (desk, f"{desk}submissions/", f"{desk}submissions/?kind=manual", f"{desk}balloons/"):
        with CaptureQueriesContext(connection) as asked:
            assert large.get(address).status_code == 200
        statements = [query["sql"] for query in asked.captured_queries if 'FROM "contests_contestsubmission"' in query["sql"]]
        read[address] = max(map(pages_read, statements))

    assert {address: pages for address, pages in read.items() if pages > 3 * MOST_PAGES} == {}
