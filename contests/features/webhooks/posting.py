"""Post signed messages to one receiver. Nothing here uses the database."""

import asyncio
import socket
import ssl
import time
from collections.abc import Mapping, Sequence
from functools import cache
from typing import NamedTuple

import httpx
from django.core.exceptions import ValidationError
from django.utils.http import parse_http_date_safe

from contests.features.webhooks.addresses import allowed_addresses
from contests.features.webhooks.signing import signed_headers
from runners.agent.client import tls

ANSWER_SECONDS = 15.0
"""For a whole attempt, however slowly the receiver sends its answer."""
CONNECT_SECONDS = 5.0
"""For each of the host's addresses."""


class Outcome(NamedTuple):
    """`failure` is empty for a success. It is in our own words: nothing that a receiver wrote is kept."""

    status: int | None = None
    failure: str = ""
    retry_after: float | None = None
    """The seconds that the receiver asks us to wait."""


def post_all(url: str, secrets: Sequence[str], bodies: Mapping[str, str]) -> list[Outcome]:
    """Post these bodies, which are given by their messages' ids, at the same time."""

    async def together() -> list[Outcome]:
        attempts = []
        for id_, body in bodies.items():
            attempts.append(_attempt(httpx.URL(url), signed_headers(secrets, id_, body), body))
        return await asyncio.gather(*attempts)

    return asyncio.run(together())


async def _attempt(url: httpx.URL, headers: dict[str, str], body: str) -> Outcome:
    try:
        async with asyncio.timeout(ANSWER_SECONDS):
            answer = await _post(url, headers, body)
    except ValidationError as refusal:
        return Outcome(failure=refusal.messages[0])
    except (OSError, httpx.HTTPError) as error:
        return Outcome(failure=_failure_of(error))
    status = answer.status_code
    if httpx.codes.is_success(status):
        return Outcome(status)
    if httpx.codes.is_redirect(status):
        return Outcome(status, f"The receiver answered {status}. A redirect is not followed.")
    retry_after = _seconds_in(answer.headers.get("Retry-After", ""))
    return Outcome(status, f"The receiver answered {status}.", retry_after)


def _seconds_in(retry_after: str) -> float | None:
    """The header has a number of seconds, or a date."""
    if retry_after.isdecimal():
        return float(retry_after)
    moment = parse_http_date_safe(retry_after)
    return None if moment is None else max(0, moment - time.time())


async def _post(url: httpx.URL, headers: dict[str, str], body: str) -> httpx.Response:
    """Try the host's addresses in turn, and return the answer without its body."""
    *others, last = await allowed_addresses(url)
    for address in others:
        try:
            return await _post_to(address, url, headers, body)
        except httpx.ConnectError, httpx.ConnectTimeout:
            continue
    return await _post_to(last, url, headers, body)


async def _post_to(
    address: str,
    url: httpx.URL,
    headers: dict[str, str],
    body: str,
) -> httpx.Response:
    """Connect to the address that was checked: a second look-up of the name could give a private one."""
    request = httpx.Request(
        "POST",
        url.copy_with(host=address),
        headers=headers | {"Host": url.netloc.decode(), "Content-Type": "application/json", "User-Agent": "Assize"},
        content=body,
        # The certificate must still be that of the name.
        extensions={"sni_hostname": url.raw_host.decode(), "timeout": {"connect": CONNECT_SECONDS}},
    )
    # A bare transport knows no redirects, proxies or cookies. The answer's body is never read.
    async with httpx.AsyncHTTPTransport(verify=_certificates()) as transport:
        answer = await transport.handle_async_request(request)
        await answer.aclose()
    return answer


@cache
def _certificates() -> ssl.SSLContext:
    return tls.context()


def _failure_of(error: BaseException) -> str:
    if isinstance(error, TimeoutError):
        return f"No answer came within {ANSWER_SECONDS:g} seconds."
    if isinstance(error, socket.gaierror):
        return "The host's name was not found."
    if not isinstance(error, httpx.ConnectError | httpx.ConnectTimeout):
        return "The connection ended without a valid answer."
    if "CERTIFICATE_VERIFY_FAILED" in str(error):
        return "The receiver's certificate is not trusted, has expired, or is for another name."
    return "No connection could be made."
