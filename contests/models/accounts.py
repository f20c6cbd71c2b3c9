"""The origin of an account: an organization made it, or the person who uses it."""

from django.conf import settings
from django.db import models
from django.db.models import Q

from contests.models.contests import Organization


class RegistrationMode(models.TextChoices):
    """The modes of registration."""

    OFF = "off", "Nobody"
    OPEN = "open", "Everybody"
    CODE = "code", "Everybody who has the registration code"
    APPROVAL = "approval", "Everybody, but an administrator must approve each account"


class RegistrationPolicy(models.Model):
    """The installation's one row. Without it, registration is off."""

    id = models.PositiveSmallIntegerField(primary_key=True, default=1, editable=False)
    mode = models.CharField(max_length=16, choices=RegistrationMode.choices, default=RegistrationMode.OFF)
    code = models.CharField(max_length=32, blank=True, default="")

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return self.mode


class Registration(models.Model):
    """Marks an account that no operator made. `issuer` and `subject` name its owner at an OpenID provider."""

    user = models.OneToOneField(settings.AUTH_USER_MODEL, on_delete=models.CASCADE, primary_key=True, related_name="registration")
    awaits_approval = models.BooleanField(default=False)
    issuer = models.TextField(blank=True, default="")
    subject = models.CharField(max_length=255, blank=True, default="")

    class Meta:
        default_permissions = ()
        constraints = [models.UniqueConstraint(name="openid_subject_once", fields=["issuer", "subject"], condition=~Q(subject=""))]

    def __str__(self) -> str:
        return f"registration of {self.user}"


class AccountOwner(models.Model):
    """The organization whose limited operators may replace an account's password (contests.accounts.ownership)."""

    user = models.OneToOneField(settings.AUTH_USER_MODEL, on_delete=models.CASCADE, primary_key=True, related_name="owner")
    organization = models.ForeignKey(Organization, on_delete=models.CASCADE, related_name="+")

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return f"{self.user} of {self.organization}"
