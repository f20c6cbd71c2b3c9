"""The queue's operations. APIs, pages and commands call these, and nothing else changes a job.

Start with lock.py, which shows how every operation changes a job. docs/develop/queue.md has the rules.

The life of a job
  submit.py        Store a submission, and open its first job.
  claim.py         Lease the next job to a runner. judging/sql/claim/pick.sql chooses the job.
  give_way.py      Lease a more urgent job to a runner that holds a long one.
  renew.py         Extend a lease.
  attach.py        Attach files, such as a log, to a lease.
  report.py        End a job with its result, or requeue it after an infrastructure failure.
  release.py       Requeue the job of a runner that is stopping.
  reap.py          End expired leases.

What an operator can do to a job or a submission
  rejudge.py       Open a new attempt.
  cancel.py        End an open job.
  give_back.py     Take a job from its runner, and requeue it.
  prioritise.py    Change the priority of jobs.
  void.py          Stop counting one result.
  exclude.py       Stop counting a submission, or count it again.
  delete.py        Withdraw submissions.
  in_batches.py    Lock many submissions or jobs for such a change, a batch in each transaction.

Folders
  channel/         The same life of a job, for runners on the WebSocket channel.
  runners/         Approving, pausing and revoking runners, and their fleets and pools.
  lanes/           Pausing, holding and rerouting whole lanes, and maintenance.
  background/      Rejudgings and other work on many jobs, which the reaper does bit by bit.
  retention/       Removing, erasing and restoring finished work.
"""

from judging.periodic.run import sweep, sweep_if_due
from judging.periodic.swept import Swept
from judging.queue.attach import attach, attach_stored, attach_to_runner
from judging.queue.background.carry_over import carry_over
from judging.queue.background.lend_priority import lend_priority
from judging.queue.background.rejudgings import work_off
from judging.queue.background.verifications import end_cancelled, verify
from judging.queue.cancel import cancel
from judging.queue.channel.process_outcome import process
from judging.queue.channel.run import Answer, Silence, abandon, beat, fail, finish, lose, start, take_up
from judging.queue.claim import ClaimedJob, Nothing, claim, claim_on_channel, undo_delivery
from judging.queue.delete import delete_all, delete_submission, delete_work_of
from judging.queue.finished_tests import note_tests
from judging.queue.give_back import give_back
from judging.queue.give_way import give_way
from judging.queue.lanes.hold import amend, end_hold, keep_hold
from judging.queue.lanes.maintenance import close_if_drained, switch_external, switch_maintenance
from judging.queue.lanes.routing import announce_work_of, pause, reroute, resume
from judging.queue.prioritise import prioritise, prioritise_all
from judging.queue.rejudge import rejudge
from judging.queue.release import release
from judging.queue.renew import Lease, progress, renew
from judging.queue.report import Report, Reported, report
from judging.queue.retention.erase import erase_content, erase_whole
from judging.queue.retention.prune import delete_evidence, prune
from judging.queue.retention.restore import restore
from judging.queue.runners.channel_key import add_channel_runner, renew_channel_key, replace_channel_key
from judging.queue.runners.fallbacks import name_fallback
from judging.queue.runners.fleet_abilities import learn_abilities
from judging.queue.runners.fleets import add_fleet, replace_fleet_token, resize_fleet
from judging.queue.runners.members import forget_gone, join, leave
from judging.queue.runners.operations import (
    approve,
    describe_machine,
    forget,
    pause_runner,
    resume_runner,
    retag,
    revoke,
)
from judging.queue.sending_limits import require_allowance
from judging.queue.submit import NewSubmission, Receipt, SourceFile, known_key, sent_before, submit
from judging.queue.void import void
