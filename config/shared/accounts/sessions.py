"""Django's sessions in the database, read with a prepared query. Every request of a person begins with it."""

from django.contrib.sessions.backends import db
from django.contrib.sessions.models import Session
from django.db.models import QuerySet
from django.utils import timezone

from config.shared.prepared import Parameter, prepared


class SessionStore(db.SessionStore):
    """The name of this class is part of each stored session's signature, so it must stay Django's."""

    def _get_session_from_db(self) -> Session | None:
        found = _unexpired(self.session_key, timezone.now())
        if not found:
            self._session_key = None
            return None
        return found[0]


@prepared
def _unexpired(key: Parameter, now: Parameter) -> QuerySet[Session]:
    return Session.objects.filter(session_key=key, expire_date__gt=now)
