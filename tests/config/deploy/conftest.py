from types import SimpleNamespace

import pytest

from tests.support.servers.deployment import free_ports, from_conda_forge, listening


@pytest.fixture
def s3(tmp_path, settings, monkeypatch):
    """A real S3 server, whose bucket is this process's storage."""
    monkeypatch.setenv("AWS_EC2_METADATA_DISABLED", "true")
    bucket = tmp_path / "s3" / "files"
    bucket.mkdir(parents=True)
    port, _ = free_ports()
    url = f"http://127.0.0.1:{port}"
    options = {"endpoint_url": url, "bucket_name": "files", "access_key": "key", "secret_key": "$secret", "region_name": "us-east-1"}
    variables = {"ASSIZE_S3_URL": url, "ASSIZE_S3_BUCKET": "files", "ASSIZE_S3_ACCESS_KEY": "key", "ASSIZE_S3_SECRET_KEY": "$secret"}

    def use(**changes):
        settings.STORAGES = settings.STORAGES | {"default": {"BACKEND": "judging.files.s3.BucketStorage", "OPTIONS": options | changes}}

    command = [from_conda_forge("rclone"), "serve", "s3", bucket.parent, "--addr", f"127.0.0.1:{port}", "--auth-key", "key,$secret"]
    with listening(command, port, env={"HOME": str(tmp_path)}) as process:
        use()
        yield SimpleNamespace(bucket=bucket, variables=variables, process=process, use=use)
