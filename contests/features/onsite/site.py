"""A team sends texts to be printed and brought to its seat."""

from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.http import require_http_methods

from config.shared.pages.refusals import unsent, words_for_teams
from contests.features.onsite import printing
from contests.site.viewer import viewer_of
from judging.errors import Refusal


@require_http_methods(["GET", "POST"])
def page(request: HttpRequest, slug: str) -> HttpResponse:
    """Show what a team has sent, with the form to send more. Pasted text stays in the form when it is refused."""
    if request.method == "POST" and not request.user.is_authenticated:
        return unsent(request, request.POST.get("text", ""), back=request.path)
    viewer = viewer_of(request, slug)
    if viewer.team is None or not viewer.contest.printing:
        raise Http404
    refused, text = "", request.POST.get("text", "")
    if request.method == "POST":
        file = request.FILES.get("file")
        try:
            printing.send(viewer.team, file.read() if file else text.encode(errors="replace"), name=(file.name or "") if file else "")
            return redirect("printing", slug)
        except Refusal as refusal:
            refused = words_for_teams(refusal)
    context = {
        "printouts": printing.printouts_of(viewer.contest).filter(team=viewer.team.id).order_by("-sent_at"),
        "most_pages": printing.MOST_PAGES,
        "text": text,
        "refused": refused,
        "tab": "printing",
        **viewer.page_facts,
    }
    return render(request, "onsite/printing.html", context, status=422 if refused else 200)
