"""The demo's sessions with the API, as any client would have them."""

import json
from types import TracebackType
from typing import Any, Self

import httpx

from contests.demo.solutions import Solution
from runners.agent.client.identity import Identity

SECONDS = 30.0


class Unexpected(Exception):
    """The server answered what it should not have."""


class Session:
    """A connection to the server at `base`, past any proxy."""

    def __init__(self, base: str) -> None:
        self._http = httpx.Client(base_url=f"{base}/api/v1/", timeout=SECONDS, trust_env=False)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None) -> None:
        self.close()

    def close(self) -> None:
        self._http.close()

    def _send(self, method: str, path: str, **more: Any) -> httpx.Response:
        try:
            return self._http.request(method, path, **more)
        except httpx.HTTPError as error:
            raise Unexpected(f"{method} {path}: {error}") from error

    def _ask(self, method: str, path: str, **more: Any) -> Any:
        answer = self._send(method, path, **more)
        if not answer.is_success:
            raise Unexpected(f"{method} {path}: {answer.status_code} {answer.text[:500]}")
        return answer.json()


class RunnerCaller(Session):
    """The session of a runner's key."""

    def __init__(self, base: str, identity: Identity) -> None:
        """Log in. Raises Unexpected."""
        super().__init__(base)
        key = {"fingerprint": identity.fingerprint}
        nonce = self._ask("POST", "runner/auth/challenge", json=key)["nonce"]
        proof = {**key, "nonce": nonce, "signature": identity.sign(nonce)}
        token = self._ask("POST", "runner/auth/token", json=proof)["token"]
        self._http.headers["Authorization"] = f"Bearer {token}"

    def report(self, job: str, *, lease: str, verdict: str) -> tuple[int, str]:
        """Return the answer's status, and its code if it is a refusal. Raises Unexpected."""
        body = {"leaseToken": lease, "verdict": verdict, "score": 0, "maxScore": 100}
        answer = self._send("POST", f"runner/jobs/{job}/report", json=body)
        return answer.status_code, answer.json().get("code", "")


class Caller(Session):
    """One account's session."""

    def __init__(self, base: str, *, name: str, password: str) -> None:
        """Log in. Raises Unexpected."""
        super().__init__(base)
        self._ask("POST", "identity/login?useSessionCookies=true", json={"email": name, "password": password})

    def send(self, activity: str, solution: Solution) -> dict[str, Any]:
        props = json.dumps({"type": "standard-io@1", "language": solution.language})
        letter = solution.problem.rpartition("/")[2]
        place = f"activities/{activity}/problems/{letter}/submissions"
        return self._ask("POST", place, data={"props": props}, files={"file": (solution.file, solution.source)})

    def submissions(self, activity: str) -> dict[str, dict[str, Any]]:
        """The newest ones by id; for an operator everybody's, with their history."""
        page = self._ask("GET", f"activities/{activity}/submissions")
        return {row["id"]: row for row in page["submissions"]}

    def runners(self) -> dict[str, dict[str, Any]]:
        """All registered machines by fingerprint, for an operator."""
        return {row["fingerprint"]: row for row in self._ask("GET", "runners")["runners"]}

    def approve(self, runner: str) -> None:
        self._ask("POST", f"runners/{runner}/approve")
