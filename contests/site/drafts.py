"""The key with which a team's browser encrypts its drafts (contests/static/site/drafts.js). The drafts never reach the server."""

from django.http import Http404, HttpRequest, JsonResponse
from django.utils.crypto import salted_hmac
from django.views.decorators.cache import never_cache
from django.views.decorators.http import require_safe

from contests.site.viewer import viewer_of


@require_safe
@never_cache
def key(request: HttpRequest, slug: str) -> JsonResponse:
    """Return the team's key, which is the same at each login. Raises LoginNeeded, and Http404 for a reader who takes no part.

    No page carries the key, so a page that was saved or left in a cache opens no draft.
    """
    team = viewer_of(request, slug).team
    if team is None:
        raise Http404
    secret = salted_hmac("assize.drafts", str(team.id), algorithm="sha256")
    return JsonResponse({"team": team.name, "key": secret.hexdigest()})
