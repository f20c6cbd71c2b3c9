"""Contests: who organises, what is on, who takes part.

- Which problem is meant when a request names a letter, such as A: `letters.py`. Pages, forms and
  drafts identify a problem by the id of its lane instead.
"""

from contests.models.accounts import AccountOwner, Registration, RegistrationMode, RegistrationPolicy
from contests.models.clarifications import Clarification, TakenMatter
from contests.models.colleagues import Colleague, Invitation
from contests.models.comments import LineComment
from contests.models.contest_api import ApiKey, CountdownPause, EventFeed, FeedObject, KeyRole, countdown_pause_of
from contests.models.contests import HEX, POOL_HELP, Activity, Assignment, Grain, Interruption, LatePeriod, Operator, Organization, Round
from contests.models.corrections import PointsCorrection
from contests.models.drafts import ProgramDraft
from contests.models.drops import CandidateState, Drop, DropCandidate, DropPurpose, DropState
from contests.models.external_ids import AssignmentProfile, GroupProfile
from contests.models.language_versions import LanguageVersion
from contests.models.logins import Computer, LoginAddress
from contests.models.onsite import DeliveredBalloon, Printout
from contests.models.opinions import Opinion, VerdictCheck
from contests.models.options import ContestOptions, options_of
from contests.models.outdated import ChangedLane, KeptVerdict
from contests.models.personal_time import PersonalTime, WindowLength
from contests.models.practice import PracticeCopy, PracticeProblem
from contests.models.problems import AllowedTwin, MissedProblem, StatementPdf, VersionOrigin
from contests.models.publications import Override, Publication, PublicationWithdrawal
from contests.models.read_results import ReadResult
from contests.models.reservations import Reservation
from contests.models.rulings import Disqualification, ManualGrade, ManualVerdict, disqualification_of, manual_verdict_of
from contests.models.runs import Run, RunLane
from contests.models.shadow import Shadow, ShadowObject
from contests.models.similarity import SimilarityReport
from contests.models.submissions import AFTER_THE_END, ContestSubmission, SubmissionKind
from contests.models.teams import Admission, JoinRequest, Participant, TeamProfile, UnlistedTeam
from contests.models.webhooks import MessageState, Webhook, WebhookMessage
from contests.models.writing import DraftFile, ProblemDraft
from contests.visibility.access import Feedback

__all__ = [
    "AFTER_THE_END",
    "HEX",
    "POOL_HELP",
    "AccountOwner",
    "Activity",
    "Admission",
    "AllowedTwin",
    "ApiKey",
    "Assignment",
    "AssignmentProfile",
    "CandidateState",
    "ChangedLane",
    "Clarification",
    "Colleague",
    "Computer",
    "ContestOptions",
    "ContestSubmission",
    "CountdownPause",
    "DeliveredBalloon",
    "Disqualification",
    "DraftFile",
    "Drop",
    "DropCandidate",
    "DropPurpose",
    "DropState",
    "EventFeed",
    "FeedObject",
    "Feedback",
    "Grain",
    "GroupProfile",
    "Interruption",
    "Invitation",
    "JoinRequest",
    "KeptVerdict",
    "KeyRole",
    "LanguageVersion",
    "LatePeriod",
    "LineComment",
    "LoginAddress",
    "ManualGrade",
    "ManualVerdict",
    "MessageState",
    "MissedProblem",
    "Operator",
    "Opinion",
    "Organization",
    "Override",
    "Participant",
    "PersonalTime",
    "PointsCorrection",
    "PracticeCopy",
    "PracticeProblem",
    "Printout",
    "ProblemDraft",
    "ProgramDraft",
    "Publication",
    "PublicationWithdrawal",
    "ReadResult",
    "Registration",
    "RegistrationMode",
    "RegistrationPolicy",
    "Reservation",
    "Round",
    "Run",
    "RunLane",
    "Shadow",
    "ShadowObject",
    "SimilarityReport",
    "StatementPdf",
    "SubmissionKind",
    "TakenMatter",
    "TeamProfile",
    "UnlistedTeam",
    "VerdictCheck",
    "VersionOrigin",
    "Webhook",
    "WebhookMessage",
    "WindowLength",
    "countdown_pause_of",
    "disqualification_of",
    "manual_verdict_of",
    "options_of",
]
