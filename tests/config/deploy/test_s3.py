"""Files in the bucket of a real S3 server."""

import hashlib
import io
import random
import subprocess
import sys
import threading
import tracemalloc
import zipfile
from base64 import b64encode

import pytest
from django.core.files.storage import default_storage
from django.db import connection

from config.launcher.launch import PROJECT
from judging import files
from judging.errors import StorageUnavailable
from judging.files import uploads
from judging.models import Attachment, StoredFile
from runners.agent.client.api import BATCH_BYTES
from tests import factories
from tests.support.harness.own_site import NO_ENV_FILE
from tests.support.jobs.protocol import Api

pytestmark = pytest.mark.exhaustive

MIB = 1 << 20


def keep(content):
    return files.store([content], name="package.zip", most_bytes=len(content))


def test_a_large_package_is_read_in_parts(s3, transactional_db):
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w") as package:
        package.writestr("1.in", random.Random(1).randbytes(24 * MIB))
        package.writestr("1.out", "42")
    row = keep(packed.getvalue())

    tracemalloc.start()
    try:
        with files.open_file(row) as stream:
            assert zipfile.ZipFile(stream).read("1.out") == b"42"
            assert tracemalloc.get_traced_memory()[1] < 4 * MIB
            stream.seek(0)
            assert hashlib.file_digest(stream, "sha256").hexdigest() == row.sha256
            assert tracemalloc.get_traced_memory()[1] < 16 * MIB
    finally:
        tracemalloc.stop()


def test_content_is_uploaded_once_and_outside_a_transaction(s3, transactional_db):
    keep(b"the first file, which writes the marker")
    in_transaction = []
    save = default_storage.save
    default_storage.save = lambda *given: (in_transaction.append(connection.in_atomic_block), save(*given))

    keep(b"abc")
    row = keep(b"abc")

    assert in_transaction == [False]
    assert (s3.bucket / files.blob_name(row.sha256)).read_bytes() == b"abc"


def test_a_full_batch_is_uploaded_without_holding_a_connection(s3, transactional_db):
    factories.submission()
    api = Api(factories.box())
    job = api.claim()
    sent = {"log": bytes(BATCH_BYTES - 2), "details": b"{}"}
    batch = [{"name": role, "sha256": hashlib.sha256(data).hexdigest(), "content": b64encode(data).decode()} for role, data in sent.items()]
    assert files.storage_trouble(within=60) is None  # which writes the marker
    held = []
    save = default_storage.save
    default_storage.save = lambda *given: (held.append(connection.connection), save(*given))

    answer = api.post("runner/files/batch", {"jobId": job["jobId"], "leaseToken": job["leaseToken"], "files": batch})

    assert (answer.status_code, held) == (204, [None, None])
    assert {one.name: (s3.bucket / files.blob_name(one.file.sha256)).read_bytes() for one in Attachment.objects.all()} == sent


def test_an_outage_is_not_taken_for_a_damaged_file_and_nothing_is_accepted(s3, transactional_db):
    with files.open_file(keep(b"abc" * 100)) as stream:
        s3.process.kill()
        s3.process.wait()
        with pytest.raises(StorageUnavailable):
            zipfile.ZipFile(stream)
    with pytest.raises(StorageUnavailable):
        keep(b"new")
    assert StoredFile.objects.count() == 1


def test_health_notices_a_wrong_bucket_or_key(s3, db):
    assert files.storage_trouble(within=60) is None
    for mistake in ("bucket_name", "secret_key"):
        s3.use(**{mistake: "wrong"})
        assert "the bucket's address and keys" in files.storage_trouble(within=60)


@pytest.mark.quick
def test_a_slow_storage_is_called_slow(db, monkeypatch):
    answer = threading.Event()
    monkeypatch.setattr(uploads, "_try_storage", answer.wait)
    try:
        assert "is slow" in files.storage_trouble(within=0.01)
    finally:
        answer.set()


@pytest.mark.quick
def test_a_bucket_without_keys_is_refused_by_the_settings(tmp_path):
    variables = {"ASSIZE_DATA": str(tmp_path), "ASSIZE_S3_BUCKET": "files", **NO_ENV_FILE}
    command = [sys.executable, "-c", "import config.settings"]
    done = subprocess.run(command, cwd=PROJECT, env=variables, capture_output=True, text=True, check=False)

    assert "also set ASSIZE_S3_URL, ASSIZE_S3_ACCESS_KEY, ASSIZE_S3_SECRET_KEY." in done.stderr
