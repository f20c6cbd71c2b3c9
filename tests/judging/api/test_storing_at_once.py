"""Requests that store files never wait for each other, and a removal waits for them."""

import io
import threading
from functools import partial

import pytest

from judging import files
from judging.files.blobs import remove_unless_referred_to
from judging.models import StoredFile
from judging.transactions import slow_transaction
from tests.support.harness.patience import until
from tests.support.jobs.meeting import PATIENCE_SECONDS, in_threads, until_waiting

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.usefixtures("storage")]


def keep(content):
    return files.store(io.BytesIO(content), name="a", most_bytes=100)


def test_two_requests_store_the_same_files_in_opposite_orders():
    keep(b"the site's first file")
    halfway = threading.Barrier(2)

    def request(first, second):
        with slow_transaction():
            keep(first)
            halfway.wait(PATIENCE_SECONDS)
            return keep(second)

    answers = in_threads(partial(request, b"a", b"b"), partial(request, b"b", b"a"))

    assert [type(answer) for answer in answers] == [StoredFile, StoredFile]


def test_a_removal_waits_for_the_request_that_stores_the_same_content():
    keep(b"the site's first file")
    stored = []

    def request():
        with slow_transaction():
            stored.append(keep(b"a"))
            until_waiting(1)

    def removal():
        until(lambda: stored)
        remove_unless_referred_to({stored[0].sha256})

    assert in_threads(request, removal) == [None, None]
    with files.open_file(stored[0]) as content:
        assert content.read() == b"a"
