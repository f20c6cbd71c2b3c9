"""A stand-in for a runner. It speaks the real protocol, runs nothing, and takes its verdicts from the truth."""

from dataclasses import dataclass, replace

from tests import factories
from tests.support.jobs.machines import describe, reference_runner
from tests.support.jobs.protocol import Api
from tests.system.term.model import Basis, Judging
from tests.system.term.truth import ACCEPTED, CPP, CPYTHON, PYPY, RELEASES, Flaw, read_package, read_source

LEASE_SECONDS = 60
"""The shortest that the server grants."""
MACHINES = {
    "desk": ("default", (CPP, CPYTHON, PYPY), 1),
    "tiny": ("default", (CPYTHON, PYPY), 1),
    "old": ("lab", (CPP, CPYTHON, PYPY), 2),
}
"""Each runner's pool, languages and slowness. The runners of a pool are equally fast."""


@dataclass
class Lease:
    """A claimed job. `owner` names a team's submission, or the problem of a jury's solution."""

    job: dict
    judging: Judging
    owner: str


class Runner:
    def __init__(self, name: str) -> None:
        self.name = name
        self.home, self.languages, self.slowness = MACHINES[name]
        self.pool = self.home
        self.release, self.patches = "old", 0
        self.api = reference_runner(name, tags=(self.home,), languages=self.languages, versions=self._compilers)
        self.is_running = True
        self.lease: Lease | None = None

    @property
    def versions(self) -> dict[str, str]:
        return {language: RELEASES[self.release][language] for language in self.languages}

    @property
    def _compilers(self) -> dict[str, str]:
        tools = {CPP: "g++"}
        return {name: f"{tools.get(name, name)} {version}.{self.patches}" for name, version in self.versions.items()}

    def patch(self, release: str) -> None:
        self.release, self.patches = release, self.patches + 1
        self.show_life(0)
        describe(self.api, languages=self.languages, versions=self._compilers)

    def claim(self) -> bool:
        """Ask for a job, and return True if one came. The runner holds it only if it got its files."""
        answer = self._post("runner/jobs/claim", {"leaseSeconds": LEASE_SECONDS})
        assert answer.status_code in {200, 204}, answer.content
        if answer.status_code == 204:
            return False

        job = answer.json()
        package = self.api.get(f"runner/files/{job['packageFileId']}")
        if package.status_code != 200:
            # The server has set the job aside.
            return True
        files, own_seconds = read_package(package.body)
        limit_ms = (job.get("config") or {}).get("limits", {}).get("timeMs")
        basis = Basis(files, limit_ms / 1000 if limit_ms else own_seconds)

        [source] = [file for file in job["files"] if file["name"] == "source"]
        text = self.api.get(f"runner/files/{source['fileId']}").body.decode()
        program, owner = read_source(text) or (None, "")
        language = job["props"]["language"]
        judging = Judging(program, language, basis, self.pool, self.slowness, self.versions.get(language, ""))
        self.lease = Lease(job, judging, owner)
        return True

    def report(self) -> bool:
        """Report the true verdict, and return True if the server took it."""
        judging = self.lease.judging
        props: dict[str, object] = {"timeMs": round(1000 * min(judging.seconds, judging.basis.seconds))}
        if judging.program is None:
            is_lax = judging.basis.files.flaw is Flaw.LAX_CHECKER
            props["checkerTrial"] = {"tests": 2, "rejects_garbled": not is_lax}
        return self._end(verdict=judging.verdict, score=int(judging.verdict == ACCEPTED), maxScore=1, props=props)

    def fail(self, *, is_final: bool) -> None:
        """Report no verdict. The server gives the job up at once if that `is_final`."""
        self._end(infrastructureFailure=True, unjudgeable=is_final, failureReason="The sandbox broke.")

    def show_life(self, seconds: float) -> None:
        """Send a heartbeat, and keep the job for these seconds more."""
        assert self._post("runner/heartbeat", {}).status_code in {200, 204}
        if self.lease:
            self.api.about(self.lease.job, "lease", leaseSeconds=LEASE_SECONDS + round(seconds))

    def _end(self, **report: object) -> bool:
        job, self.lease = self.lease.job, None
        answer = self.api.about(job, "report", **report)
        # The job may have been cancelled or deleted meanwhile.
        assert answer.status_code in {200, 403, 404, 409}, answer.content
        return answer.status_code == 200

    def _post(self, path: str, document: dict):
        answer = self.api.post(path, document)
        if answer.status_code == 401:  # half a day has passed
            self.api = Api(replace(self.api.box, token=factories.new_token(self.api.box)))
            answer = self.api.post(path, document)
        return answer
