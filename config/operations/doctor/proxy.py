"""Check the proxy: call the site at its public address, and compare what arrives with what was sent."""

from collections.abc import Iterator
from http import HTTPStatus

import httpx
import msgspec
from django.conf import settings
from django.core import checks, signing
from django.http import HttpRequest, HttpResponse
from django.urls import reverse
from django.views.decorators.cache import never_cache
from django.views.decorators.csrf import csrf_exempt

from runners.agent.client import tls

HEADER = "X-Assize-Doctor"
CLAIMED_ADDRESS = "192.0.2.1"
"""Reserved for documentation, so no client has it. It is sent in X-Forwarded-For, and the site must not believe it."""
UPLOAD_MEGABYTES = 2
"""More than nginx allows by default."""


class SeenRequest(msgspec.Struct, frozen=True):
    scheme: str
    host: str
    address: str
    forwarded_for: str
    proxies: int


# It changes nothing, and a refusal of the trial upload would put a warning into the site's log.
@csrf_exempt
@never_cache
def echo(request: HttpRequest) -> HttpResponse:
    """Tell a caller with the site's secret key how its request arrived."""
    try:
        signing.loads(request.headers.get(HEADER, ""), salt=HEADER, max_age=3600)
    except signing.BadSignature:
        return HttpResponse(status=404)
    address, forwarded = request.META.get("REMOTE_ADDR", ""), request.headers.get("X-Forwarded-For", "")
    seen = SeenRequest(str(request.scheme), request.get_host(), address, forwarded, settings.PROXIES)
    return HttpResponse(msgspec.json.encode(seen), "application/json")


def signed_headers() -> dict[str, str]:
    return {HEADER: signing.dumps("", salt=HEADER), "X-Forwarded-For": CLAIMED_ADDRESS}


def check_proxy() -> Iterator[checks.CheckMessage]:
    if not (url := settings.PUBLIC_URL):
        if settings.PRODUCTION or settings.PROXIES:
            remedy = "Set ASSIZE_PUBLIC_URL to the address that teams use."
            yield checks.Warning("The proxy's headers were not tried: the site's address is unknown.", remedy, id="assize.public_url")
        return
    try:
        answer = httpx.get(url + reverse("doctor"), headers=signed_headers(), verify=tls.context(), trust_env=False, timeout=15)
    except (httpx.HTTPError, httpx.InvalidURL) as error:
        remedy = "Start the site and its proxy, or correct ASSIZE_PUBLIC_URL. SSL_CERT_FILE names a private certificate authority."
        yield checks.Error(f"Cannot reach {url}: {error}", remedy, id="assize.site")
        return
    try:
        yield from compare(httpx.URL(url), msgspec.json.decode(answer.content, type=SeenRequest))
    except msgspec.DecodeError:
        remedy = {
            400: "Add its name to ASSIZE_HOSTS, and let the proxy pass the Host header on.",
            404: "Correct ASSIZE_PUBLIC_URL, or run `doctor` with the site's ASSIZE_SECRET_KEY.",
        }.get(answer.status_code, "Start the site, and check ASSIZE_PUBLIC_URL and where the proxy sends requests.")
        yield checks.Error(f"{url} gives an unexpected answer, with status {answer.status_code}.", remedy, id="assize.site")
        return
    if refuses_uploads(url):
        remedy = "Lift its limit (nginx: client_max_body_size 0). The site limits each upload by who sends it."
        yield checks.Error(f"The proxy refuses an upload of {UPLOAD_MEGABYTES} MB.", remedy, id="assize.upload_limit")


def refuses_uploads(url: str) -> bool:
    """The site itself reads no body at this address, so only a proxy can call one too large."""
    body = bytes(UPLOAD_MEGABYTES * 1024 * 1024)
    address = url + reverse("doctor")
    try:
        answer = httpx.post(address, content=body, headers=signed_headers(), verify=tls.context(), trust_env=False, timeout=15)
    except httpx.HTTPError:
        # The site may close the connection under a body that it does not want.
        return False
    return answer.status_code == HTTPStatus.REQUEST_ENTITY_TOO_LARGE


def compare(url: httpx.URL, seen: SeenRequest) -> Iterator[checks.CheckMessage]:
    host = url.netloc.decode()
    if url.scheme == "http" and settings.SESSION_COOKIE_SECURE:
        remedy = "Put a proxy with TLS in front, and name its address in ASSIZE_PUBLIC_URL."
        yield checks.Warning("The site's address is plain HTTP, but its logins need HTTPS.", remedy, id="assize.plain_http")
    if seen.scheme != url.scheme:
        remedy = "Let the proxy set X-Forwarded-Proto, and set ASSIZE_PROXIES to the number of proxies."
        yield checks.Error(f"The site takes {url.scheme} for {seen.scheme}, so it makes wrong redirects.", remedy, id="assize.scheme")
    if seen.host != host:
        remedy = "Let the proxy pass the Host header on with its port (nginx: proxy_set_header Host $http_host)."
        yield checks.Warning(f"The site takes {host} for {seen.host}, so it makes wrong links.", remedy, id="assize.host")
    hops = [hop for hop in seen.forwarded_for.split(",") if hop.strip() not in {CLAIMED_ADDRESS, ""}]
    remedy = "Let each proxy add to X-Forwarded-For, and set ASSIZE_PROXIES to their number."
    if seen.address == CLAIMED_ADDRESS:
        yield checks.Error("Clients can choose the address that the site logs and limits.", remedy, id="assize.forged_address")
    elif len(hops) > seen.proxies or not seen.forwarded_for:
        yield checks.Warning("All clients appear under a proxy's address, and share its limits.", remedy, id="assize.shared_address")
