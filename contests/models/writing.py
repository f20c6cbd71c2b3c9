"""An operator's unsaved form of a problem, and the files that were uploaded for it."""

from django.conf import settings
from django.db import models
from django.db.models.functions import Now

from contests.models.contests import Activity, Assignment
from runners.keys import new_id


class ProblemDraft(models.Model):
    """One operator's unsaved form. It is on the server, because a classroom's computer must not keep secret tests.

    `assignment` is None for a new problem. `fields` is the form as it was posted, in JSON.
    `form` tells the operator's open forms apart. A row without `fields` has ended, and only keeps its files for a while.
    """

    id = models.UUIDField(primary_key=True, default=new_id, editable=False)
    user = models.ForeignKey(settings.AUTH_USER_MODEL, on_delete=models.CASCADE, related_name="+", db_index=False)
    contest = models.ForeignKey(Activity, on_delete=models.CASCADE, related_name="+")
    assignment = models.ForeignKey(Assignment, on_delete=models.CASCADE, null=True, related_name="+")
    language = models.CharField(max_length=64, blank=True)
    form = models.CharField(max_length=32, blank=True, db_default="")
    fields = models.TextField(default="")
    kept_at = models.DateTimeField(db_default=Now())

    class Meta:
        default_permissions = ()
        constraints = [
            models.UniqueConstraint(
                name="problem_draft_once",
                fields=["user", "contest", "assignment", "language", "form"],
                nulls_distinct=False,
            )
        ]

    def __str__(self) -> str:
        return f"draft of a problem in {self.contest}"


class DraftFile(models.Model):
    """A picture or a test's file that was uploaded for a draft. This row keeps it from being collected."""

    id = models.UUIDField(primary_key=True, default=new_id, editable=False)
    draft = models.ForeignKey(ProblemDraft, on_delete=models.CASCADE, related_name="files")
    file = models.ForeignKey("judging.StoredFile", on_delete=models.PROTECT, related_name="+")

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return f"{self.file} of {self.draft}"
