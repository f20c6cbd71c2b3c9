"""Push judge images, and what is none, to the registry of a served site."""

import functools
import io
import json
import zipfile

import httpx

from judging.files.images.manifest import digest_of
from tests.support.harness.patience import ANSWER_SECONDS


@functools.cache  # a ZIP holds the time at which it was made
def package() -> bytes:
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w") as archive:
        for name, text in {"1.in": "1 2\n", "1.out": "3\n", "2.in": "20 22\n", "2.out": "42\n"}.items():
            archive.writestr(f"tests/{name}", text)
    return content.getvalue()


def ask(channel_site, key, method, path, **more) -> httpx.Response:
    headers = {"Authorization": f"Bearer {key}"} | more.pop("headers", {})
    return httpx.request(method, channel_site.served.http(path), headers=headers, timeout=ANSWER_SECONDS, **more)


def push_blob(channel_site, key, problem, content) -> str:
    digest = digest_of(content)
    answer = ask(channel_site, key, "POST", f"/v2/{problem.id}/blobs/uploads/?digest={digest}", content=content)
    assert answer.status_code == 201, answer.text
    return digest


def a_manifest(channel_site, key, problem, *, config: dict | bytes | None = None, layers: tuple[bytes, ...] = (b"a layer",)) -> dict:
    """The manifest of a small image whose blobs were pushed. `config` is the whole configuration, or what differs from a good one."""
    about = {"architecture": "amd64", "os": "linux", "config": {"Cmd": ["/judge"]}}
    about["rootfs"] = {"type": "layers", "diff_ids": [digest_of(layer) for layer in layers]}
    document = config if isinstance(config, bytes) else json.dumps(about | (config or {})).encode()
    kinds = ["application/vnd.oci.image.config.v1+json", *["application/vnd.oci.image.layer.v1.tar"] * len(layers)]
    blobs = [
        {"mediaType": kind, "digest": push_blob(channel_site, key, problem, content), "size": len(content)}
        for kind, content in zip(kinds, (document, *layers), strict=True)
    ]
    return {"schemaVersion": 2, "mediaType": "application/vnd.oci.image.manifest.v1+json", "config": blobs[0], "layers": blobs[1:]}


def json_of(manifest: dict) -> bytes:
    """The document that `put` sends."""
    return json.dumps(manifest).encode()


def put(channel_site, key, problem, manifest, reference="latest") -> httpx.Response:
    return ask(channel_site, key, "PUT", f"/v2/{problem.id}/manifests/{reference}", content=json_of(manifest))
