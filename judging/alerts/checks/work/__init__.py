"""The alerts about work that no runner takes.

source   the check, which takes the next four steps
finding  finds the problems without a runner, and the jobs that wait
wording  turns them into alerts
merging  joins the alerts that have one cause
offers   adds the button that borrows or resumes runners
kinds    declares the kinds, and when each counts as fixed
"""
