"""Save a form of the operators' pages once, however often it is sent.

Each form that is shown gets a key. A request that brings one claims a receipt before its view runs. Saving completes the receipt,
in the same transaction if the change has only one. A request that saves nothing gives its claim up.
"""

import json
import secrets
import time
from collections.abc import Callable, Sequence
from contextlib import AbstractContextManager, suppress
from functools import wraps
from typing import Any

from django.contrib import admin
from django.db import connection
from django.http import HttpRequest, HttpResponse
from django.utils.crypto import salted_hmac

from config.shared.admin.forms import ActionForm
from config.shared.admin.merging import FORM_TOKEN, NOT_STORED
from config.shared.pages.not_done import SHOWS_QUESTIONS, FormResponse, note_question
from judging.errors import Refusal, StorageBusy, StorageUnavailable
from judging.files.uploads import name_and_digest
from judging.models import KeptAnswer
from judging.transactions import joint_transaction, side_write

FORM_KEY = "form_key"
NOT_TYPED = NOT_STORED | {FORM_KEY, FORM_TOKEN, SHOWS_QUESTIONS, "confirm", "anyway", "csrfmiddlewaretoken"}
SAVED_ALREADY = "This was saved already. Reload the page to see it."
UNDER_WAY = b"under way"
TWIN_WAIT_SECONDS = 5
TWIN_POLL_SECONDS = 0.1

_CLAIM = """
    INSERT INTO judging_keptanswer (digest, encrypted, contests, created_at) VALUES (%s, %s, '{}', judge_now())
    ON CONFLICT DO NOTHING
"""


class SentBefore(Refusal, code="form.sentBefore"):
    """This was sent before, and may have been saved or still be under way. Check that in another tab before you send it again."""


class OneTransactionMixin(ActionForm):
    """Save a dialog about no row in one transaction with its receipt. Those about a contest's rows have one anyway."""

    @classmethod
    def lock(cls) -> AbstractContextManager[object]:
        return joint_transaction()


def entered_in(request: HttpRequest) -> tuple[dict[str, list[str]], dict[str, object]]:
    """Return the values that the operator has typed into a form, and what identifies the chosen files."""
    typed = {name: values for name, values in request.POST.lists() if name not in NOT_TYPED}
    return typed, {name: [name_and_digest(file) for file in chosen] for name, chosen in request.FILES.lists()}


class Receipt:
    """The record of one form with one set of typed values. `note_saved` finds it on the request."""

    def __init__(self, request: HttpRequest) -> None:
        typed, files = entered_in(request)
        sent = json.dumps([request.user.pk, request.get_full_path(), request.POST[FORM_KEY], typed, files], sort_keys=True)
        self.digest = salted_hmac("receipt of a form", sent, algorithm="sha256").hexdigest()
        self.row = KeptAnswer.objects.filter(digest=self.digest)

    def claim(self) -> bytes | None:
        """Return None if this request may save. Otherwise return what an earlier one left, after waiting for one under way."""
        deadline = time.monotonic() + TWIN_WAIT_SECONDS
        while True:
            with connection.cursor() as cursor:
                cursor.execute(_CLAIM, [self.digest, UNDER_WAY])
                if cursor.rowcount:
                    return None
            # The row is gone again if the earlier request has just been refused.
            stored = self.row.values_list("encrypted", flat=True).first()
            left = UNDER_WAY if stored is None else bytes(stored)
            if left != UNDER_WAY or time.monotonic() > deadline:
                return left
            time.sleep(TWIN_POLL_SECONDS)

    def complete(self, renewal: str, teams: Sequence[str]) -> None:
        """Record the saving. If it made secrets, `renewal` is the dialog that makes new ones, and `teams` are those that got them."""
        note = json.dumps({"renewal": renewal, "teams": teams})
        self.row.update(encrypted=note.encode())

    def release(self) -> None:
        """Give the claim up, unless the form was saved. After a failure here, the next sender is asked to check."""
        with suppress(StorageBusy, StorageUnavailable), side_write():
            self.row.filter(encrypted=UNDER_WAY).delete()


def saving_once(view: Callable[..., Any]) -> Callable[..., Any]:
    """Wrap a view of the operators' site. Its forms get their key from operators/shared/question.html."""

    @wraps(view)
    def once(request: Any, *args: Any, **kwargs: Any) -> Any:
        # Django's admin wraps some views twice.
        if hasattr(request, FORM_KEY):
            return view(request, *args, **kwargs)
        request.form_key = f"{secrets.token_hex(16)} {request.path}"
        key = request.POST.get(FORM_KEY, "")
        # A program may send no key, or the hidden fields of another dialog.
        if key.partition(" ")[2] != request.path:
            return view(request, *args, **kwargs)

        receipt = Receipt(request)
        left = receipt.claim()
        if left == UNDER_WAY:
            # The form comes back with this error and a new key, so nothing that was typed is lost.
            request.refusal = SentBefore()
            return view(request, *args, **kwargs)
        if left is not None:
            return _saved_already(request, json.loads(left), receipt)
        request.form_key, request.receipt = key, receipt
        try:
            return view(request, *args, **kwargs)
        finally:
            receipt.release()

    return once


def _saved_already(request: HttpRequest, note: dict[str, Any], receipt: Receipt) -> HttpResponse:
    renewal = note["renewal"]
    if note["teams"]:
        renewal += f"?sheet={receipt.digest}"
    note_question(request)
    # HTMX cuts the dialog out of the page, so messages must wait for the next one.
    context = admin.site.each_context(request) | {"messages": (), "text": SAVED_ALREADY, "renewal": renewal}
    return FormResponse(request, "operators/shared/saved_already.html", context)


def teams_on_sheet(digest: str) -> list[str]:
    """Return the ids of the teams whose passwords or codes the form with this receipt made."""
    stored = KeptAnswer.objects.filter(digest=digest.replace("\x00", "")).values_list("encrypted", flat=True).first()
    try:
        teams: list[str] = json.loads(bytes(stored or b""))["teams"]
    except ValueError:
        return []
    return teams
