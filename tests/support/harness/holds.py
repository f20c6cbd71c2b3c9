"""Let tests judge the submissions to a new problem."""

from importlib import import_module

import pytest
from django.db import connection

from contests.models import Assignment
from contests.problems.doubts import reviews_of
from contests.problems.holds import review_hold, waive_trial
from contests.problems.review import mark_checked
from judging.models import Lane, Submission
from judging.queue.submit import submit_described


@pytest.fixture(autouse=True)
def holds_within_a_test_s_transaction(monkeypatch):
    """A new problem's hold is looked at when its first submission commits. Within a test's own transaction nothing commits."""

    def submit_and_review(*arguments, **named):
        receipt = submit_described(*arguments, **named)
        if connection.in_atomic_block:
            review_hold(Submission.objects.get(id=receipt.submission).lane_id)
        return receipt

    monkeypatch.setattr("contests.submissions.submit.submit_described", submit_and_review)
    monkeypatch.setattr(import_module("judging.queue.submit"), "submit_described", submit_and_review)


def leave_out_trials():
    """Let every problem judge teams at once, in a test that has no runner for the jury's solutions."""
    for review in reviews_of(Assignment.objects.select_related("lane", "round__activity")):
        if review.version:
            mark_checked(review.task, review.doubts)
            waive_trial(review)
    Lane.objects.update(hold="")
