"""Publishing, among the acts on a contest."""

from typing import Any

from django.http import HttpRequest

from config.shared.admin import html
from config.shared.admin.actions import Said, act, actor
from config.shared.admin.base import column
from config.shared.admin.extending import extend
from contests import publishing
from contests.admin.contest.admin import ActivityPages
from contests.models import Activity
from contests.publishing.admin.dialog import Publishing, latest


@extend(Activity)
class PublishingContests(ActivityPages):
    actions_detail = ["publish"]

    published = column("Final results", lambda row: latest(row) if row.pk else html.NOTHING)

    def advanced(self) -> set[str]:
        return super().advanced() | {"publish"}

    def get_fields(self, request: HttpRequest, obj: Any = None) -> Any:
        return [*super().get_fields(request, obj), "published"]

    def get_readonly_fields(self, request: HttpRequest, obj: Any = None) -> Any:
        return [*super().get_readonly_fields(request, obj), "published"]

    @act(
        "Publish final results",
        permission="contests.publish_results",
        text="What counts now becomes a document that is never changed. $Teams can read it unless the scoreboard is hidden or frozen.",
        submit="Publish them",
        form=Publishing,
        icon="verified",
        is_long=True,
    )
    def publish(self, request: HttpRequest, row: Activity, said: Said) -> str:
        publishing.check_log(row.id)
        made = publishing.publish(
            row.id, by=actor(request), reason=said["reason"], seen=said["seen"], despite=said["despite"], medals=said["medals"]
        )
        return f"Results of {row.title} are published as number {made.number}."
