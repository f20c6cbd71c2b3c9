"""Judging many submissions again as one decision. The verbs, in life order:

begin       what was chosen becomes a rejudging; nothing is opened yet
            then every sweep opens its attempts, some at a time: judging.queue.background.rejudgings
join        one that is on hold takes further submissions, or judges some once more
apply       results that are on hold count, all at once
undo        they are on hold again
cancel      nothing more is opened, and what waits is ended

Which attempt counts, and that results on hold do not: judging.models.counting
"""

from judging.rejudging.compare import Comparison, Progress, compare, overtaken, progress
from judging.rejudging.finish import NotApplied, NotToBeApplied, NotToBeCancelled, StillJudging, apply, cancel, last_with_result, undo
from judging.rejudging.start import MOST, NothingChosen, Preview, TooManyChosen, Wanted, begin, join, preview
