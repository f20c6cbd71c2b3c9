"""Start a run, and show its result. The page's script asks for the result alone; without the script, a whole page comes."""

from http import HTTPStatus
from typing import Any
from uuid import UUID

from django.db.models import QuerySet
from django.http import Http404, HttpRequest, HttpResponse, HttpResponseRedirect
from django.shortcuts import redirect, render
from django.urls import reverse
from django.views.decorators.cache import never_cache
from django.views.decorators.http import require_http_methods, require_safe

from config.shared.pages.refusals import LoginNeeded, unsent, words_for_teams
from config.shared.pages.too_large import with_size_limits
from config.shared.prepared import Parameter, prepared
from contests.features.runs.site.form import RunForm, input_too_large, program_too_large
from contests.features.runs.site.result import result_of
from contests.models import ContestSubmission
from contests.models.runs import Run
from contests.site.confinement import enter
from contests.site.submit import SubmitForm
from contests.site.viewer import Viewer, viewer_of
from judging.errors import Refusal
from judging.files import open_file
from judging.models import Job, SubmissionFile
from judging.notify import Poll
from judging.rules.states import OPEN
from runners.agent.rules.source_text import decode
from runners.agent.running import INPUT_ROLE

WAIT_SECONDS = 10
"""The server holds a request for a result this long. It holds only addresses with `waitSeconds` (config/operations/server/long_poll.py)."""


# The form was not read then, so either field can be the large one.
@with_size_limits(lambda: f"{input_too_large()} {program_too_large()}")
@never_cache
@require_http_methods(["GET", "HEAD", "POST"])
def start(request: HttpRequest, slug: str) -> HttpResponse:
    """Start a run and lead to its result. What is refused comes back with the reason, and with everything typed."""
    if request.method != "POST":  # a browser comes back here from a login
        return redirect("contest", slug)
    if not request.user.is_authenticated:
        return unsent(request, request.POST.get("code", ""), back=reverse("contest", args=[slug]))
    viewer = viewer_of(request, slug)
    if viewer.team is None:
        raise Http404
    form = RunForm(viewer, request.POST, request.FILES)
    status, headers = HTTPStatus.UNPROCESSABLE_ENTITY, {}
    if form.is_valid():
        try:
            return HttpResponseRedirect(_first_address(request, slug, form.start()), status=HTTPStatus.SEE_OTHER)
        except Refusal as refusal:
            form.add_error(None, words_for_teams(refusal))
            status = refusal.status
            headers = {"Retry-After": str(refusal.retry_after)} if refusal.retry_after else {}
    if _wants_fragment(request):
        errors = [error for errors in form.errors.values() for error in errors]
        response = render(request, "runs/run_result.html", {"run_errors": errors}, status=status)
    else:
        response = _page(request, viewer, {"form": form, "run_input": request.POST.get("input", "")}, status=status)
    for name, value in headers.items():
        response[name] = value
    return response


@never_cache
@require_safe
def result(request: HttpRequest, slug: str, run: UUID) -> HttpResponse:
    """Show a run to the team that started it. For everybody else it does not exist."""
    if not request.user.is_authenticated:
        raise LoginNeeded
    # A run is polled, so the reader is made only for its result.
    enter(request, request.user, slug)
    jobs = own_jobs(run, request.user.pk, slug)
    if not jobs:
        raise Http404
    job = jobs[0]
    if job.state in OPEN:
        return _unfinished(request, slug, job)
    viewer = viewer_of(request, slug)
    # The result quotes the samples, so it is hidden whenever the problem is.
    problem = next((one for one in viewer.assignments if one.id == job.lane.runs_of.assignment_id), None)
    if problem is None:
        raise Http404
    context: dict[str, Any] = {"run_result": result_of(job)}
    if _wants_fragment(request):
        return render(request, "runs/run_result.html", context)
    texts = _texts_of(job)
    language = ContestSubmission.objects.values_list("language", flat=True).get(id=job.submission_id)
    form = SubmitForm(viewer, problem=problem.slug, program=(texts["source"], language))
    return _page(request, viewer, context | {"form": form, "run_input": texts.get(INPUT_ROLE, "")})


@prepared
def own_jobs(run: Parameter, account: Parameter, slug: Parameter) -> QuerySet[Job]:
    own = Run.objects.filter(submission=run, team__user=account, team__activity__slug=slug).values("submission")
    jobs = Job.objects.filter(submission__in=own, submission__deleted_at=None, lane__runs_of__isnull=False)
    return jobs.select_related("result", "version", "lane__runs_of")


def _unfinished(request: HttpRequest, slug: str, job: Job) -> HttpResponse:
    """Say that the run is under way. Our own server holds this answer back, and asks again as soon as the run ends."""
    poll = Poll.of(request.META)
    poll.awaiting, poll.wait_seconds = job.submission_id, WAIT_SECONDS
    address = _waiting_address(slug, job.submission_id)
    context = {"run_address": address, "run_state": job.state}
    if _wants_fragment(request):
        return render(request, "runs/run_result.html", context)
    response = _page(request, viewer_of(request, slug), context)
    response["Refresh"] = f"1; url={address}"
    return response


def _first_address(request: HttpRequest, slug: str, run: UUID) -> str:
    """A page's script is answered at once: it must find a free connection before it lets a request be held."""
    if _wants_fragment(request):
        return reverse("run", args=[slug, run])
    return _waiting_address(slug, run)


def _waiting_address(slug: str, run: UUID) -> str:
    return f"{reverse('run', args=[slug, run])}?waitSeconds={WAIT_SECONDS}#run-result"


def _wants_fragment(request: HttpRequest) -> bool:
    return request.headers.get("X-Requested-With") == "fetch"


def _texts_of(job: Job) -> dict[str, str]:
    """Return the run's main source and its own input, by their roles."""
    texts = {}
    for sent in SubmissionFile.objects.filter(submission=job.submission_id, name__in=("source", INPUT_ROLE)).select_related("file"):
        with open_file(sent.file) as stream:
            texts[sent.name] = decode(stream.read())[0]
    return texts


def _page(request: HttpRequest, viewer: Viewer, context: dict[str, Any], *, status: int = HTTPStatus.OK) -> HttpResponse:
    form = context.get("form")
    problem = form.tasks.get(form["page"].value()) if form else None
    around = {"tab": "contest", "run_problem": problem}
    return render(request, "runs/run_page.html", around | viewer.page_facts | context, status=status)
