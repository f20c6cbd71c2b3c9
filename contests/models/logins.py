"""The addresses from which accounts logged in."""

from django.db import models

from contests.models.teams import Participant


class LoginAddress(models.Model):
    """One visit of a team to its contest. The row goes when that team is erased."""

    team = models.ForeignKey(Participant, on_delete=models.CASCADE, related_name="logins")
    address = models.GenericIPAddressField()
    at = models.DateTimeField(db_index=True)

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return f"login of {self.team}"
