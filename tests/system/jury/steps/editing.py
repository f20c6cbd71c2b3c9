"""The jury corrects a problem's text or one of its tests in the form for writing problems."""

from tests.support.problems.writing import Form
from tests.system.jury.dialogs import Outcome, take_messages
from tests.system.jury.session import Rule, Session


def edit_problem(session: Session) -> None:
    """The inputs and points stay, so every subtask is still the same one."""
    problem = session.random.choice(session.contest.problems)
    form = Form(session.jury, f"/admin/contest/{session.slug}/problems/{problem.letter}/edit?language=en")
    edition = len(problem.versions)
    # The runner reads from the text which version it got.
    form.fill(text=f"Edition {edition}")
    # The form shows only tests that it can write back.
    changes_test = session.random.random() < 0.5 and "test" in form.fields
    corrections = problem.versions[-1].corrections
    if changes_test:
        form.row(1, output=f"answer {edition}")
        corrections += (f"answer {edition}",)
    session.note(f"Edit the text of {problem.letter}{' and an expected output' * changes_test}")
    said = take_messages(form.save())
    session.note_post(form.address, Outcome(is_saved=True, words=said))
    problem.replace(problem.package, corrections)

    has_submissions = any(one.problem is problem for one in session.contest.submissions)
    announces_rejudging = "judged again, on hold" in said
    session.expect(Rule.NOTHING_UNSAID, announces_rejudging == (changes_test and has_submissions), f"It said: {said}")
    session.expect(Rule.WORDS_COME_TRUE, ("all verdicts hold" in said) != changes_test, f"It said: {said}")
