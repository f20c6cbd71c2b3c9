"""An imitation of an S3 bucket on loopback. It keeps its objects in a folder, and fails when it is told to."""

import base64
import hashlib
import threading
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qs, unquote, urlsplit


class Bucket(ThreadingHTTPServer):
    """`refuse(method, key)` returns the status for a request that must fail."""

    def __init__(self, folder):
        super().__init__(("127.0.0.1", 0), Handler)
        self.folder = folder
        self.refuse = lambda method, key: None
        self.requests = []
        self.versions = None
        """A list of (key, id) makes it a bucket that keeps versions."""
        self.is_suspended = False
        """If True, the answer to a plain delete names no marker, as MinIO's."""
        self.listing_status = None
        """The status with which a list of versions is refused."""
        self.lock_status, self.lock_headers = None, {}
        """The status with which deleting a version is refused, and what a HEAD says about that version."""

    @property
    def storage(self):
        address = f"http://127.0.0.1:{self.server_port}"
        options = {"endpoint_url": address, "bucket_name": "files", "access_key": "key", "secret_key": "secret", "region_name": "us-east-1"}
        return {"BACKEND": "judging.files.s3.BucketStorage", "OPTIONS": options}


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def serve(self):
        address = urlsplit(self.path)
        key = unquote(address.path).removeprefix("/files").lstrip("/")
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        path = self.server.folder / key
        self.server.requests.append((self.command, key))
        if status := self.server.refuse(self.command, key):
            self.answer(status)
        elif address.query == "versioning":
            status = "" if self.server.versions is None else "<Status>Suspended</Status>"
            self.answer(200, f"<VersioningConfiguration>{status}</VersioningConfiguration>".encode())
        elif address.query.startswith("versions"):
            self.list_versions(parse_qs(address.query)["prefix"][0])
        elif self.server.versions is not None and (address.query.startswith("versionId") or self.command == "DELETE"):
            self.serve_version(key, parse_qs(address.query).get("versionId", [None])[0])
        elif not key:
            self.answer(200, self.listing(parse_qs(address.query).get("prefix", [""])[0]))
        elif self.command == "PUT":
            self.store(key, body)
        elif self.command == "DELETE":
            path.unlink(missing_ok=True)
            self.answer(204)
        elif path.is_file():
            self.send_object(path.read_bytes())
        else:
            self.answer(404)

    do_GET = do_HEAD = do_PUT = do_DELETE = serve

    def store(self, key, body):
        """Demand a checksum, as Amazon does in a bucket that locks new files."""
        if self.headers["Content-MD5"] != base64.b64encode(hashlib.md5(body).digest()).decode():
            self.answer(400)
            return
        path = self.server.folder / key
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(body)
        if self.server.versions is not None:
            self.server.versions.append((key, f"v{len(self.server.requests)}"))
        self.answer(200)

    def list_versions(self, prefix):
        if self.server.listing_status:
            self.answer(self.server.listing_status)
            return
        found = [one for one in self.server.versions or () if one[0].startswith(prefix)]
        entries = [
            f"<DeleteMarker><Key>{key}</Key><VersionId>marker</VersionId><IsLatest>true</IsLatest></DeleteMarker>"
            if version == "marker"
            else f"<Version><Key>{key}</Key><VersionId>{version}</VersionId><IsLatest>false</IsLatest><Size>1</Size></Version>"
            for key, version in found
        ]
        self.answer(200, f"<ListVersionsResult>{''.join(entries)}</ListVersionsResult>".encode())

    def serve_version(self, key, version):
        if self.command == "HEAD":
            self.answer(200, headers=self.server.lock_headers)
        elif version is None:
            (self.server.folder / key).unlink(missing_ok=True)
            self.server.versions.append((key, "marker"))
            self.answer(204, headers={} if self.server.is_suspended else {"x-amz-delete-marker": "true"})
        elif self.server.lock_status and version != "marker":
            self.answer(self.server.lock_status)
        else:
            self.server.versions.remove((key, version))
            self.answer(204)

    def listing(self, prefix):
        entries = [
            f"<CommonPrefixes><Prefix>{prefix}{path.name}/</Prefix></CommonPrefixes>"
            if path.is_dir()
            else f"<Contents><Key>{prefix}{path.name}</Key></Contents>"
            for path in (self.server.folder / prefix).glob("*")
        ]
        return f"<ListBucketResult>{''.join(entries)}</ListBucketResult>".encode()

    def send_object(self, content):
        tag = hashlib.sha256(content).hexdigest()
        if wanted := self.headers.get("Range"):
            first, last = map(int, wanted.removeprefix("bytes=").split("-"))
            content = content[first : last + 1]
        self.answer(206 if wanted else 200, content, tag)

    def answer(self, status, body=b"", tag="", headers=()):
        self.send_response(status)
        self.send_header("ETag", f'"{tag}"')
        self.send_header("Content-Length", str(len(body)))
        for name, value in dict(headers).items():
            self.send_header(name, value)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)

    def log_message(self, *_):
        pass


@contextmanager
def serving_bucket(folder):
    with Bucket(folder) as bucket:
        threading.Thread(target=bucket.serve_forever, args=[0.02], daemon=True).start()
        try:
            yield bucket
        finally:
            bucket.shutdown()
