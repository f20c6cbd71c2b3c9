"""Each condition by which a submission's file is sent."""

from contests.admin.submissions.downloads import READ_SOURCE, older_than
from judging.models import Attachment, Submission
from tests.factories import StaffFactory, logged_in
from tests.support.pages.site import files_apart, judged_with

__all__ = ["files_apart"]

VIEW = "judging.view_submission"


def test_a_file_needs_both_permissions_and_the_address_of_its_own_submission(cup):
    own = judged_with(cup, {"log": b"secret"})
    other = cup.sent(cup.otters, b"print(2)\n")
    files = [f"file/{own.files.get().file_id}/", f"attachment/{Attachment.objects.get().file_id}/"]

    def answers(submission, *permissions):
        browser = logged_in(StaffFactory(permissions=permissions))
        page = f"/admin/judging/submission/{submission.id}/"
        return [browser.get(page + file).status_code for file in files]

    assert answers(own, VIEW, READ_SOURCE) == [200, 200]
    assert answers(other, VIEW, READ_SOURCE) == [404, 404]
    assert answers(own, VIEW) == answers(own, READ_SOURCE) == [403, 403]


def test_the_next_archive_goes_on_behind_the_last_submission_of_one_instant(still_clock, cup):
    for _ in range(2):
        cup.sent(cup.ravens)
        cup.sent(cup.otters)
        still_clock.forward(minutes=1)
    listed = Submission.objects.order_by("-created_at", "-id")

    for place, last in enumerate(listed, start=1):
        assert list(older_than(listed, str(last.id))) == list(listed)[place:]
