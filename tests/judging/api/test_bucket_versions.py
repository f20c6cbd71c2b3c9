"""A deleted file leaves no older version in a bucket."""

from django.core.files.base import ContentFile

from judging.files.s3 import BucketStorage
from tests.support.bucket import serving_bucket


def test_deleting_a_file_deletes_its_versions_and_no_other(tmp_path, monkeypatch):
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    with serving_bucket(tmp_path) as bucket:
        bucket.versions = []
        storage = BucketStorage(**bucket.storage["OPTIONS"])
        for name in ("files/ab", "files/ab", "files/abc"):
            storage.save(name, ContentFile(b"print(1)"))

        storage.delete("files/ab")

        assert [key for key, _ in bucket.versions] == ["files/abc"]
