"""Each condition that gives a reader a role, and a team the words about its submissions."""

from contests.scoreboard.board import board_of
from contests.site.submissions import entries
from contests.site.viewer import viewer_as, viewer_from_afar
from contests.visibility.access import Role
from judging import queue
from tests import factories


def test_a_role_holds_only_in_the_readers_own_contest(cup):
    own = cup.activity.organization
    readers = [
        (cup.ravens.user, Role.TEAM),
        (factories.ParticipantFactory().user, Role.PUBLIC),
        (factories.StaffFactory(), Role.PUBLIC),
        (factories.StaffFactory(role="balloons"), Role.HELPER),
        (factories.OperatorFactory(user__role="judge", organization=own).user, Role.JURY),
        (factories.OperatorFactory(user__role="judge").user, Role.PUBLIC),
    ]

    roles = [viewer_from_afar(account, "cup").role for account, _ in readers]

    assert roles == [role for _, role in readers]


def notes_of(team):
    """Return the notes of a team's submissions, the oldest first."""
    viewer = viewer_as(team)
    board = board_of(viewer.contest, viewer.access, now=viewer.now)
    found = entries(viewer, viewer.submissions.latest(10), board)
    return [" ".join(one.notes) for one in sorted(found, key=lambda one: one.sent_at)]


def test_only_a_teams_first_solution_counts_and_only_one_team_is_the_first(cup):
    cup.at("running")
    for team in (cup.otters, cup.ravens, cup.otters):
        cup.judged(team, "Accepted")

    notes = notes_of(cup.otters) + notes_of(cup.ravens)

    marks = [("counts, minute" in note, "first to solve" in note) for note in notes]
    assert marks == [(True, True), (False, False), (True, False)]


def test_a_rejudged_submission_names_its_former_verdict_only_if_that_was_another(cup):
    cup.at("running")
    for former in ("Wrong answer", "Accepted"):
        queue.rejudge(cup.judged(cup.ravens, former).id, by="user:1", reason="New tests.")
        cup.judge("Accepted")

    changed, same = notes_of(cup.ravens)

    assert "judged again, was Wrong answer" in changed
    assert "judged again" not in same
