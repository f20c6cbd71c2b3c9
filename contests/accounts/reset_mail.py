"""Mail the link that resets a password.

A task sends it, so that a slow mail server holds up no login, and the time of an answer does not tell who has an account.
The task also makes the link, so the database never holds it.
"""

from django.conf import settings
from django.contrib.auth.models import User
from django.contrib.auth.tokens import default_token_generator
from django.core.mail import EmailMessage
from django.urls import reverse
from django.utils import translation
from django.utils.http import urlsafe_base64_encode
from django.utils.translation import gettext as _

from contests.tasks import Queue, TryAgain, task
from contests.tasks.tables import rows

MAX_ACCOUNTS = 100
"""The links in one mail: a teacher's address may stand for a whole class."""
_FORGET = """
DELETE FROM procrastinate_jobs
WHERE task_name = %s AND lower(args->>'address') = lower(%s) AND (status = 'failed' OR status = 'todo' AND %s) RETURNING id
"""


def can_reset(account: User) -> bool:
    """Return whether a mailbox is enough to get this account. It is not for operators, nor for accounts of an OpenID provider."""
    return account.is_active and account.has_usable_password() and not (account.is_staff or account.is_superuser)


def send_links(address: str) -> None:
    """Have one mail sent for the accounts with this address, if there are any."""
    mail_links.defer(address=address, language=translation.get_language())


def forget_requests(account: User) -> None:
    """Delete the tasks that have an account's address. One that still waits stays if another account has that address too."""
    is_shared = User.objects.filter(email__iexact=account.email).exclude(pk=account.pk).exists()
    rows(_FORGET, mail_links.name, account.email, not is_shared)


@task(Queue.MAIL)
def mail_links(*, address: str, language: str) -> None:
    # PostgreSQL's own folding of case takes some different letters for the same.
    found = User.objects.filter(email__iexact=address).order_by("id")[:MAX_ACCOUNTS]
    accounts = [account for account in found if can_reset(account) and account.email.lower() == address.lower()]
    if not accounts:
        return
    with translation.override(language):
        subject = _("Your password for Assize")
        words = _("Open the link within an hour to choose a new password. If you did not ask for this, ignore this mail.")
    body = "\n\n".join([words, *(f"{account.username}:\n{_link(account)}" for account in accounts)])
    try:
        EmailMessage(subject, body, to=[accounts[0].email]).send()
    except (OSError, ValueError) as error:
        raise TryAgain(f"The mail with a password's link for {accounts[0].username} was not sent: {error}") from error


def _link(account: User) -> str:
    parts = [urlsafe_base64_encode(str(account.pk).encode()), default_token_generator.make_token(account)]
    return f"{settings.PUBLIC_URL}{reverse('new_password', args=parts)}"
