"""A class with one problem on a site that `start` runs, made through the operators' API."""

import io
import time
import zipfile

import httpx

PATIENCE_SECONDS = 280


class Course:
    def __init__(self, site, files):
        site.run("createsuperuser", "--no-input", "--username", "ada", "--email", "ada@example.org")
        self._token = site.run("token", "add", "ada", "--name", "tests").stdout.split()[-1]
        self._url = f"{site.url}/api/v1/activities"
        self._url += "/" + self._call("POST", "", json={"title": "Course", "kind": "class"})["slug"]
        self._teams = 0
        package = io.BytesIO()
        with zipfile.ZipFile(package, "w") as archive:
            for name, text in files.items():
                archive.writestr(name, text)
        [drop] = self._call("POST", "/drops", files={"package": ("sum.zip", package.getvalue())})["drops"]
        drop = self._wait(f"/drops/{drop['id']}", lambda drop: drop["state"] not in ("waiting", "running"))
        assert [one["state"] for one in drop["candidates"]] == ["added"], drop

    def add_team(self):
        self._teams += 1
        name = f"team{self._teams}"
        return self._call("POST", "/teams", json={"teams": [{"name": name, "login": name}]})["teams"][0]["id"]

    def submit(self, team, language, name, source):
        path = f"/teams/{team}/problems/A/submissions"
        return self._call("POST", path, data={"language": language}, files={"file": (name, source)})["id"]

    def verdict(self, submission):
        return self._wait(f"/submissions/{submission}", lambda sent: sent.get("verdict"))["verdict"]

    def _wait(self, path, is_done):
        deadline = time.monotonic() + PATIENCE_SECONDS
        while not is_done(found := self._call("GET", path)):
            assert time.monotonic() < deadline, found
            time.sleep(1)
        return found

    def _call(self, method, path, **content):
        headers = {"Authorization": f"Bearer {self._token}"}
        # It is plain HTTP, and httpx would load all authorities for each call.
        answer = httpx.request(method, self._url + path, headers=headers, timeout=60, trust_env=False, verify=False, **content)
        assert answer.is_success, answer.text
        return answer.json()
