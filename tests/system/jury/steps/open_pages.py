"""Steps that leave a page open for later, and the small edits that then happen behind its back."""

from tests.support.pages.open_forms import form_with, values_in
from tests.system.jury.dialogs import page
from tests.system.jury.session import Session, field_in
from tests.system.jury.tabs import Tab

SPARE_LETTER = "X"


def _forms(session: Session) -> list[str]:
    contest = session.contest
    forms = [f"contest/{session.slug}/settings/"] * 3 + [f"contests/activity/{session.id}/change-times/"]
    forms += [f"contests/round/{part}/adjust/" for part in contest.times.parts]
    forms += [f"contests/assignment/{problem.id}/adjust/" for problem in contest.problems]
    team = session.random.choice(list(contest.teams.values()))
    return forms + [f"contests/participant/{team}/{name}/" for name in ("adjust", "extra-time", "disqualify")]


def open_tabs(session: Session) -> None:
    """Either operator opens some forms. A later step that needs one of them sends it as it is then."""
    for address in dict.fromkeys(session.random.sample(_forms(session), 4)):
        operator = session.random.choice(session.operators)
        session.note(f"Operator {session.operators.index(operator) + 1} opens {address}")
        session.tabs.setdefault(address, []).append(
            Tab(operator, form_with(page(operator, f"/admin/{address}"), field_in(address)), session.step)
        )


def edit_in_old_tab(session: Session) -> None:
    """Change something harmless in the form that has been open longest."""
    harmless = {"settings": "submissions_per_minute", "assignment": "tries", "participant": "seat"}
    fitting = [
        (tabs[0].opened_in_step, address) for address, tabs in session.tabs.items() if tabs and address.endswith(("settings/", "adjust/"))
    ]
    for _, address in sorted(fitting):
        for kind, name in harmless.items():
            if kind in address and session.has_row(address):
                session.note(f"Change only {name} in {address}")
                outcome = session.do(address, **{name: 1000 + session.step})
                assert not outcome.effects, f"A harmless change asked: {outcome.effects}"
                return


def open_problem_page(session: Session) -> None:
    contest = session.contest
    team = session.random.choice(list(contest.teams))
    readable = [problem for problem in contest.problems if problem.letter in contest.letters_for(team, session.now)]
    if not readable:
        return
    problem = session.random.choice(readable)
    shown = page(session.browsers[team], f"/contests/{session.slug}/problems/{problem.letter}")
    if 'name="code"' in shown:
        session.note(f"{team} open the page of {problem.letter}")
        session.problem_pages[team] = (problem, values_in(form_with(shown, "code")) | {"problem": problem.letter})


def swap_letters(session: Session) -> None:
    first, second = session.random.sample(session.contest.problems, 2)
    session.note(f"{first.letter} and {second.letter} swap their letters")
    for problem, letter in ((first, SPARE_LETTER), (second, first.letter), (first, second.letter)):
        session.do(f"contests/assignment/{problem.id}/adjust/", letter=letter)
        problem.letter = letter
    session.api_letters = {problem["id"]: problem["label"] for problem in session.api("problems")}
