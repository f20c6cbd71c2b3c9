"""A deleted file leaves no older version in a bucket, or the site says which versions stay."""

import pytest
from botocore.exceptions import ClientError
from django.core.files.base import ContentFile

from judging.files.locked import collecting_locked_files
from judging.files.s3 import BucketStorage
from tests.support.services.bucket import serving_bucket

RETAINED = {"x-amz-object-lock-retain-until-date": "2099-03-01T12:30:00Z"}


@pytest.fixture
def bucket(tmp_path, monkeypatch):
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    with serving_bucket(tmp_path) as served:
        served.versions = []
        yield served


def delete_one_of_two(bucket) -> list[str]:
    """Return why versions of the file stay."""
    storage = BucketStorage(**bucket.storage["OPTIONS"])
    for name in ("files/ab", "files/ab", "files/abc"):
        storage.save(name, ContentFile(b"print(1)"))

    with collecting_locked_files() as locked:
        storage.delete("files/ab")

    assert (storage.exists("files/ab"), storage.exists("files/abc")) == (False, True)
    return [f"{file.key} {file.why}" for file in set(locked)]


@pytest.mark.parametrize("is_suspended", [False, True])
def test_deleting_a_file_deletes_its_versions_and_no_other(bucket, is_suspended):
    bucket.is_suspended = is_suspended

    assert delete_one_of_two(bucket) == []
    assert [key for key, _ in bucket.versions] == ["files/abc"]


@pytest.mark.parametrize(
    ("status", "headers", "why"),
    [
        (400, RETAINED, "is locked until 2099-03-01 12:30 UTC"),
        (403, RETAINED, "is locked until 2099-03-01 12:30 UTC"),
        (403, RETAINED | {"x-amz-object-lock-legal-hold": "ON"}, "is locked until its legal hold is lifted"),
        (403, {}, "may not be deleted (403), and the bucket does not say until when"),
    ],
)
def test_a_locked_file_is_named_and_stays_hidden(bucket, status, headers, why):
    bucket.lock_status, bucket.lock_headers = status, headers

    assert delete_one_of_two(bucket) == [f"files/ab {why}"]
    assert ("files/ab", "marker") in bucket.versions


@pytest.mark.parametrize("status", [400, 403, 501])
def test_a_bucket_without_versions_need_not_list_them(bucket, status):
    bucket.versions, bucket.listing_status = None, status

    assert delete_one_of_two(bucket) == []


@pytest.mark.parametrize("is_suspended", [False, True])
def test_versions_that_the_key_may_not_list_are_named(bucket, is_suspended):
    bucket.is_suspended, bucket.listing_status = is_suspended, 403

    assert delete_one_of_two(bucket) == ["files/ab has versions that the site's key may not list"]


def test_a_passing_failure_is_no_lock(bucket):
    bucket.lock_status = 500

    with pytest.raises(ClientError):
        delete_one_of_two(bucket)
