-- Refuse every change of what verdicts rest on: who sent what and when, and the packages that
-- judged it. erased_only.sql guards the content and the results.
--
-- A trigger that names columns runs only for statements that set one of them, so claims, reports
-- and renewals are not slowed.
CREATE OR REPLACE FUNCTION judge_evidence_stays() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    RAISE EXCEPTION 'a % stays as it is: % is refused', TG_ARGV[0], TG_OP USING ERRCODE = 'AZ002';
END
$$;
CREATE OR REPLACE TRIGGER submissions_stay
    BEFORE UPDATE OF id, thread_id, lane_id, version_id, organization, author, number, created_at, late ON judging_submission
    FOR EACH ROW EXECUTE FUNCTION judge_evidence_stays('submission');
CREATE OR REPLACE TRIGGER tickets_stay BEFORE UPDATE ON judging_ticket
    FOR EACH ROW EXECUTE FUNCTION judge_evidence_stays('receipt');
CREATE OR REPLACE TRIGGER threads_stay BEFORE UPDATE OF id, organization, key, lane_id ON judging_thread
    FOR EACH ROW EXECUTE FUNCTION judge_evidence_stays('thread');
CREATE OR REPLACE TRIGGER contents_stay BEFORE UPDATE OF id, sha256 ON judging_storedfile
    FOR EACH ROW EXECUTE FUNCTION judge_evidence_stays('stored file');
CREATE OR REPLACE TRIGGER versions_stay BEFORE UPDATE ON judging_problemversion
    FOR EACH ROW EXECUTE FUNCTION judge_evidence_stays('version of a problem');
