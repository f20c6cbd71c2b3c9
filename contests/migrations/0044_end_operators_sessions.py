"""End the operators' sessions, whose keys are in the backups of earlier releases.

`restore` migrates, so this also covers a site that is restored from such a backup.
Teams stay logged in: their contest may be running.
"""

import zlib

from django.core import signing
from django.db import migrations


class Unverified(signing.Signer):
    """Skips the signature, because `migrate` can run with another secret key than the site."""

    def unsign(self, signed_value):
        return signed_value.partition(self.sep)[0]


def account_of(session):
    try:
        return Unverified().unsign_object(session.session_data).get("_auth_user_id")
    except (ValueError, AttributeError, zlib.error):
        return None  # a damaged session opens no account


def end_sessions(apps, _schema_editor):
    accounts = apps.get_model("auth", "User").objects
    sessions = apps.get_model("sessions", "Session").objects
    teams = accounts.filter(is_staff=False, is_superuser=False, groups=None, user_permissions=None)
    operators = {str(key) for key in accounts.exclude(pk__in=teams).values_list("pk", flat=True)}
    ended = [session.pk for session in sessions.iterator() if account_of(session) in operators]
    sessions.filter(pk__in=ended).delete()


class Migration(migrations.Migration):
    dependencies = [
        ("contests", "0043_colleagues"),
        ("sessions", "0001_initial"),
    ]

    operations = [migrations.RunPython(end_sessions, migrations.RunPython.noop)]
