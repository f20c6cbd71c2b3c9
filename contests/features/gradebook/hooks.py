"""What the feature adds to the site and to contests."""

from config.shared.registry import PANELS, Panel
from contests.features.gradebook import site
from contests.features.gradebook.admin import export, submission
from contests.models import ManualGrade
from contests.registry import ERASING, EXPORTED, GRADEBOOK, PERSONAL, STALE, Erasing, Gradebook

GRADEBOOK.add(Gradebook(dialog="jury_grade", excel="jury_grades_xlsx", csv="jury_grades_csv"))
EXPORTED.add(export.files_of)
PANELS.add(Panel("operators/submission", "gradebook/on_submission.html", submission.grade_facts))
PANELS.add(Panel("site/own problems", "gradebook/grades.html", site.own_grades))
PANELS.add(Panel("site/below limits", "gradebook/grades.html", site.own_grade))

PERSONAL.add(lambda team: ManualGrade.objects.filter(team=team))
# In an exam, the moment of an event would tell that a hidden grade was given.
STALE.add("""
    SELECT string_agg(md5(concat_ws('/', g.id, g.points, g.note)), ',' ORDER BY g.id) FROM contests_manualgrade g
    WHERE g.team_id = team.id
        AND NOT EXISTS (SELECT FROM contests_contestoptions o WHERE o.activity_id = team.activity_id AND o.feedback = 'exam')
""")
ERASING.add(Erasing("grades by hand", with_reset=lambda contest: ManualGrade.objects.filter(team__activity=contest).delete()))
