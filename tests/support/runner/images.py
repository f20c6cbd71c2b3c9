"""Build the manual's judge image, and push it with skopeo."""

import json
import shutil
import subprocess
import tempfile
from pathlib import Path

from config.launcher.launch import PROJECT
from judging.channel import tokens
from judging.files.images import IMAGE_TYPE
from tests import factories
from tests.judging.channel.pushing import package

SUM = "read a b\necho $((a + b))\n"


def image_problem(port, author, *, judge=None, shell="/bin/sh", variables=()) -> factories.Work:
    """Return a new problem with the manual's image. `judge` replaces its script."""
    work = factories.work(problem_type=IMAGE_TYPE, package=factories.package(package()))
    key = tokens.mint_push(f"user:{author.pk}", problem=work.problem.id)
    with tempfile.TemporaryDirectory() as folder:
        source = shutil.copytree(PROJECT / "docs/judge-image", Path(folder, "source"))
        if judge:
            (source / "judge.sh").write_text(judge)
        build = source / "build.sh"
        build.write_text(build.read_text().replace('["/bin/sh"', f'["{shell}"'))
        build.write_text(build.read_text().replace('["PATH=/bin"]', json.dumps(["PATH=/bin", *variables])))
        subprocess.run(["sh", build, f"{folder}/image"], check=True, timeout=60)
        options = ["--quiet", "--dest-tls-verify=false", f"--dest-registry-token={key}"]
        address = f"docker://127.0.0.1:{port}/{work.problem.id}:latest"
        subprocess.run(["skopeo", "copy", *options, f"oci:{folder}/image", address], check=True, timeout=60)
    return factories.Work(work.problem, work.problem.versions.latest("number"), work.lane)
