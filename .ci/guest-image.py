#!/usr/bin/env python3
"""Judge programs with the manual's image and the runner's own code. A site would be too slow here."""

import hashlib
import io
import json
import os
import subprocess
import sys
import tarfile
import tempfile
import threading
import zipfile
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

from runners.agent.client.claim import Claim
from runners.agent.jobs.image.kind import Images
from runners.agent.jobs.kind import HeldJob
from runners.agent.programs.executor import Executor
from runners.agent.sandbox import BoxSettings

SUM = "read a b; echo $((a + b))"
PROGRAMS = {
    "Accepted": SUM,
    "Wrong answer": "echo 0",
    "Runtime error": "exit 3",
    "Time limit exceeded": f"busybox sleep 8; {SUM}",
}
SPEC = {"cpu": 1, "memory": 128 << 20, "disk": 64 << 20, "network": False}
blobs = {"": b"{}"}
"""By the last part of their address."""


class Registry(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        content = blobs[self.path.rpartition("/")[2]]
        self.send_response(200)
        self.send_header("Content-Type", "application/vnd.oci.image.manifest.v1+json")
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    def log_message(self, *_: Any) -> None:
        pass


def serve(content: bytes) -> dict[str, Any]:
    digest = f"sha256:{hashlib.sha256(content).hexdigest()}"
    blobs[digest] = content
    return {"digest": digest, "size": len(content)}


def layer_with(program: str) -> bytes:
    package, layer = io.BytesIO(), io.BytesIO()
    with zipfile.ZipFile(package, "w") as tests:
        tests.writestr("tests/1.in", "1 2\n")
        tests.writestr("tests/1.out", "3\n")
    files = {"judge/package.zip": package.getvalue(), "judge/submission/main": program.encode()}
    with tarfile.open(fileobj=layer, mode="w") as archive:
        for name, content in files.items():
            member = tarfile.TarInfo(name)
            member.size = len(content)
            archive.addfile(member, io.BytesIO(content))
    return layer.getvalue()


def claim_of(image: str, program: str) -> Claim:
    manifest = json.loads(blobs[image])
    config = json.loads(blobs[manifest["config"]["digest"]])
    layer = serve(layer_with(program))
    config["rootfs"]["diff_ids"].append(layer["digest"])
    manifest["layers"].append(manifest["layers"][0] | layer)
    manifest["config"] |= serve(json.dumps(config).encode())
    run = {"project": "sum", "timeout": 60, "file_paths": [], **serve(json.dumps(manifest).encode())}
    return Claim("job", "token", 60, {}, {"spec": SPEC, "config": run, "oci_token": "token"})


def main() -> int:
    folder = Path(tempfile.mkdtemp(dir="/var/tmp"))
    subprocess.run(["sh", "docs/judge-image/build.sh", folder], check=True)
    for blob in folder.glob("blobs/sha256/*"):
        serve(blob.read_bytes())
    image = json.loads((folder / "index.json").read_text())["manifests"][0]["digest"]
    registry = ThreadingHTTPServer(("127.0.0.1", 0), Registry)
    threading.Thread(target=registry.serve_forever, daemon=True).start()

    address = f"http://127.0.0.1:{registry.server_port}"
    wrong = 0
    with closing(Images(address, folder / "images", BoxSettings(folder, f"g{os.getpid()}"))) as images:
        images.prove()
        for expected, program in PROGRAMS.items():
            report = images.do(HeldJob(claim_of(image, program), None), Executor(None, lambda: False))
            verdict = json.loads(report["results"][0]["stdout"])["verdict"]
            sys.stderr.write(f"Expected {expected}, and got {verdict}.\n")
            wrong += verdict != expected
    return wrong


if __name__ == "__main__":
    sys.exit(main())
