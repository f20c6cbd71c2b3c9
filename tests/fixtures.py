"""Register the fixtures that any test can ask for.

A file imports a fixture only to give a name another meaning, or to switch on an `autouse` one.
"""

from tests.support.harness.holds import holds_within_a_test_s_transaction
from tests.support.harness.tasks import as_server, forking
from tests.support.harness.trusting import without_sandbox
from tests.support.jobs.ledger import unconstrained
from tests.support.jobs.queue import box_1, box_2, one_problem
from tests.support.pages.chromium import chromium
from tests.support.pages.classroom import classroom
from tests.support.pages.firefox import firefox
from tests.support.pages.site import cup
from tests.support.pages.visiting import log_in, operator, scene, shoot, visit
from tests.support.problems.statements import drop, pandoc
from tests.support.runner.real_judging import really_judged
from tests.support.scenes.ceremony import winning
from tests.support.scenes.contests import contest
from tests.support.scenes.operators import admin, held, houses, judged, staff
from tests.support.scenes.people import rival, student
from tests.support.scenes.runs import lesson, tools
