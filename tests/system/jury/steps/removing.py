"""Steps that take something away for good: a verdict, a submission, a team, or all that was sent."""

from contests.models import ContestSubmission
from tests.system.jury.model import Submission
from tests.system.jury.session import PASSWORD, Session


def plainly_judged(session: Session) -> list[Submission]:
    """Return the submissions with a verdict that no rejudging has touched."""
    return [one for one in session.contest.submissions if one.judgings and not any(each.rejudging for each in one.judgings)]


def remove_verdict(session: Session) -> None:
    submission = session.random.choice(plainly_judged(session))
    session.note(f"Remove the verdict of {submission}")
    job = ContestSubmission.objects.values_list("job", flat=True).get(id=submission.id)
    session.do(f"judging/job/{job}/void/", password=PASSWORD)
    submission.judgings.pop()


def delete_submission(session: Session) -> None:
    submission = session.random.choice(session.contest.submissions)
    session.note(f"Delete {submission} for ever")
    session.do(f"judging/submission/{submission.id}/withdraw/")
    session.contest.submissions.remove(submission)


def erase_team(session: Session) -> None:
    """It is refused while anything waits for the team's extra time."""
    contest = session.contest
    team = session.random.choice(list(contest.teams))
    session.note(f"Erase {team}")
    if not session.ask(f"contests/participant/{contest.teams[team]}/erase/", password=PASSWORD).is_saved:
        return
    del contest.teams[team]
    contest.disqualified.discard(team)
    contest.submissions = [one for one in contest.submissions if one.team != team]
    contest.grades = {cell: grade for cell, grade in contest.grades.items() if cell[0] != team}
    contest.times.extra = {key: extra for key, extra in contest.times.extra.items() if key[0] != team}
    contest.times.started = {key: at for key, at in contest.times.started.items() if key[0] != team}


def delete_all_submissions(session: Session) -> None:
    session.note("Make it a trial run, and delete all submissions")
    session.do(f"contests/activity/{session.id}/change/", demo=True)
    session.do(f"contests/activity/{session.id}/reset/", password=PASSWORD)
    session.contest.submissions.clear()
    session.contest.grades.clear()
    session.contest.times.started.clear()
