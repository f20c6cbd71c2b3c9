"""publish: a problem gets its next version. Versions never change, so a mistake is mended by another one."""

from typing import IO
from uuid import UUID

from judging.errors import ImageUnusable, NotFound
from judging.files import store
from judging.files.facts import read_facts_after_commit, store_facts
from judging.files.images import IMAGE_TYPE
from judging.models import JudgeImage, Lane, Problem, ProblemVersion, StoredFile
from judging.senders import after_senders
from judging.transactions import one_transaction
from runners.agent.packages.fact_records import PackageFacts
from runners.agent.rules.sizes import max_package_bytes


def publish(
    problem: UUID,
    *,
    package: IO[bytes] | None,
    name: str = "package.zip",
    props: str = "",
    image: JudgeImage | None = None,
    facts: PackageFacts | None = None,
) -> ProblemVersion:
    """Keep a package and open the problem's next version on it; work sent from now on is judged by it, unless pinned.

    `props` is compact JSON or empty. Without an `image` the version has that of the one before. A crash in between leaves a
    file that nothing refers to, which is collected. Raises NotFound, ImageUnusable, and what storing a file raises.
    """
    if not Problem.objects.filter(id=problem).exists():
        raise NotFound
    kept = store(package, name=name, most_bytes=max_package_bytes()) if package is not None else None
    with one_transaction():
        return add_version(problem, package=kept, props=props, image=image, facts=facts)


def add_version(
    problem: UUID, *, package: StoredFile | None, props: str = "", image: JudgeImage | None = None, facts: PackageFacts | None = None
) -> ProblemVersion:
    """Do the same with a package that was stored, in the caller's transaction. Raises NotFound, ImageUnusable.

    A caller that has read the package passes its `facts`. Otherwise they are read after the commit, when no lock is held.
    """
    newest = _newest(problem)
    version = _next(problem, newest, package=package, props=props, image=image or (newest.image if newest else None))
    if facts:
        store_facts(version, facts)
    else:
        read_facts_after_commit(problem)
    return version


def publish_image(image: JudgeImage) -> ProblemVersion:
    """Open the next version of the image's problem on it, with the package and the properties of the version before.

    Changes nothing when the newest version has this image already. Raises ImageUnusable.
    """
    with one_transaction():
        newest = _newest(image.problem_id)
        if newest is not None and newest.image == image:
            return newest
        package, props = (newest.package, newest.props) if newest else (None, "")
        return _next(image.problem_id, newest, package=package, props=props, image=image)


def _newest(problem: UUID) -> ProblemVersion | None:
    """Lock the problem's row, so that two versions at once get two numbers, and return its newest version. Raises NotFound."""
    if Problem.objects.select_for_update().filter(id=problem).first() is None:
        raise NotFound
    return ProblemVersion.objects.filter(problem=problem).order_by("-number").first()


def _next(
    problem: UUID, newest: ProblemVersion | None, *, package: StoredFile | None, props: str, image: JudgeImage | None
) -> ProblemVersion:
    """Open the version after the newest one. Raises ImageUnusable unless the problem has an image exactly if its type asks for one."""
    by_image = Problem.objects.get(id=problem).problem_type == IMAGE_TYPE
    if by_image and image is None:
        raise ImageUnusable("An image judges this problem: push it first, or upload it together with the package.")
    if image is not None and not by_image:
        raise ImageUnusable(f"Only a problem of the type {IMAGE_TYPE} is judged by an image.")
    if newest:
        # A rejudging that begins afterwards then has every submission of the earlier version.
        after_senders(Lane.objects.filter(problem=problem))
    number = newest.number + 1 if newest else 1
    return ProblemVersion.objects.create(problem_id=problem, number=number, package=package, props=props, image=image)
