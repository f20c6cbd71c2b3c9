"""The verbs of the queue, in the order of a job's life. APIs, pages and commands call these; nothing else changes a job.

Participants
  require_allowance       refuse a submission before its body is read, if the author may not send one now
  submit                  store a submission and open its first job, once per idempotency key
Runners
  claim                   take the next job that the runner may judge, under a new lease
  give_way                take more urgent work, and keep the long job of the jury's that it interrupts
  undo_delivery           take a job back whose claim was never answered
  renew, progress         extend the lease
  note_tests              say how many tests are done
  attach, attach_stored   keep files with the delivery
  release                 give the job back, because the runner is stopping
  report                  end the job with a result, or send it back after an infrastructure failure
Runners on the channel
  claim_on_channel        claim under a lease that heartbeats extend
  start, beat, take_up    the run begins, goes on, goes on over another connection
  lose                    the runner was silent for too long
  finish, fail, abandon   the runner says how the run ended
  process                 turn the output of a finished run into the result
Members of a fleet
  join, leave             register with the fleet's token; sign off
Operators
  rejudge                 open a new attempt at a submission; it replaces one that still waits
  cancel                  end an open job; an attempt that it had replaced waits again
  give_back               return a held job to the queue
  prioritise              move an open job to another priority
  void                    let a result no longer count
  delete_submission, delete_work_of                         withdraw submissions
  erase_content, erase_whole                                remove what was sent, and what runners wrote about it
  approve, pause_runner, resume_runner, revoke, retag, forget    decide what a runner may judge
  add_channel_runner, replace_channel_key                   give a runner its key for the channel
  renew_channel_key                                         give a member that registers a new one
  add_fleet, replace_fleet_token, resize_fleet              approve a whole group of runners
  reroute, pause, resume  change the pools of lanes, stop them and let them go on
  keep_hold, end_hold     keep teams' jobs in a new lane waiting, and let them go
  amend                   replace the props of a submission that still waits for that
  name_fallback           say which pool helps another with the jobs that have waited
  switch_maintenance, switch_external                       change what the installation serves
The clock
  sweep                   end expired leases, and take back the jobs of revoked runners
  work_off                open the attempts that rejudgings of many submissions ask for, some at a time
  verify                  send in, compare and end what verifications of problem versions ask for, some at a time
  end_cancelled           end a cancelled verification without waiting for the sweep
  carry_over              give the present version to waiting jobs that lacked tests or a time limit, or are rejudged
  lend_priority           give a job that generates tests the class of the work that waits for them
  pause_failing           pause runners that keep failing where others succeed
  forget_gone             forget the members of fleets that have long been silent
  learn_abilities         give each fleet the abilities of its present members
  prune                   remove finished jobs when their time is over
  delete_evidence         delete the files that finished jobs left, and keep the jobs
  restore                 bring pruned jobs back from the ledger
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
from judging.queue.delete import delete_submission, delete_work_of
from judging.queue.finished_tests import note_tests
from judging.queue.give_back import give_back
from judging.queue.give_way import give_way
from judging.queue.lanes.hold import amend, end_hold, keep_hold
from judging.queue.lanes.maintenance import close_if_drained, switch_external, switch_maintenance
from judging.queue.lanes.routing import announce_work_of, pause, reroute, resume
from judging.queue.prioritise import prioritise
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
from judging.queue.runners.operations import approve, describe_machine, forget, pause_runner, resume_runner, retag, revoke
from judging.queue.sending_limits import require_allowance
from judging.queue.submit import NewSubmission, Receipt, SourceFile, known_key, sent_before, submit
from judging.queue.void import void
