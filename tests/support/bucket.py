"""An imitation of an S3 bucket on loopback. It keeps its objects in a folder, and fails when it is told to."""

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
        elif self.server.versions is not None and (address.query.startswith("version") or self.command == "DELETE"):
            self.serve_versions(key, parse_qs(address.query))
        elif not key:
            self.answer(200, self.listing(parse_qs(address.query).get("prefix", [""])[0]))
        elif self.command == "PUT":
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(body)
            if self.server.versions is not None:
                self.server.versions.append((key, f"v{len(self.server.requests)}"))
            self.answer(200)
        elif self.command == "DELETE":
            path.unlink(missing_ok=True)
            self.answer(204)
        elif path.is_file():
            self.send_object(path.read_bytes())
        else:
            self.answer(404)

    do_GET = do_HEAD = do_PUT = do_DELETE = serve

    def serve_versions(self, key, query):
        versions = self.server.versions
        if not key:
            found = [one for one in versions if one[0].startswith(query["prefix"][0])]
            entries = [f"<Version><Key>{name}</Key><VersionId>{id_}</VersionId><IsLatest>false</IsLatest></Version>" for name, id_ in found]
            self.answer(200, f"<ListVersionsResult>{''.join(entries)}</ListVersionsResult>".encode())
            return
        if "versionId" in query:
            versions.remove((key, query["versionId"][0]))
        else:
            (self.server.folder / key).unlink(missing_ok=True)
            versions.append((key, "marker"))
        self.send_response(204)
        self.send_header("x-amz-delete-marker", "true")
        self.end_headers()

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

    def answer(self, status, body=b"", tag=""):
        self.send_response(status)
        self.send_header("ETag", f'"{tag}"')
        self.send_header("Content-Length", str(len(body)))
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
