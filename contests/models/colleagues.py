"""The further teachers of a class, and the links that invite them."""

from django.conf import settings
from django.db import models

from contests.models.contests import Activity
from runners.keys import new_id


class Colleague(models.Model):
    """An account that can do everything in one class. `contests.visibility.lookups` gives it its permissions and its limit."""

    id = models.UUIDField(primary_key=True, default=new_id, editable=False)
    activity = models.ForeignKey(Activity, on_delete=models.CASCADE, related_name="colleagues")
    user = models.ForeignKey(settings.AUTH_USER_MODEL, on_delete=models.CASCADE, related_name="teaches")
    name = models.CharField(max_length=150)

    class Meta:
        ordering = ["name"]
        default_permissions = ()
        constraints = [models.UniqueConstraint(name="colleague_once", fields=["activity", "user"])]

    def __str__(self) -> str:
        return self.name


class Invitation(models.Model):
    """A link that makes one account a colleague. Only its SHA-256 is kept. Using or withdrawing it deletes the row."""

    id = models.UUIDField(primary_key=True, default=new_id, editable=False)
    activity = models.ForeignKey(Activity, on_delete=models.CASCADE, related_name="invitations")
    name = models.CharField(max_length=150)
    sha256 = models.CharField(max_length=64, unique=True)
    invited_by = models.ForeignKey(settings.AUTH_USER_MODEL, on_delete=models.CASCADE, related_name="+")
    valid_until = models.DateTimeField()

    class Meta:
        ordering = ["name"]
        default_permissions = ()

    def __str__(self) -> str:
        return self.name
