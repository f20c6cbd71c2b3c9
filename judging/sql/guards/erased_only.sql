-- Refuse to change or delete a submission's content or results, unless the ledger says that it was
-- erased.
--
-- Each trigger passes the kind of row, and the column that has the submission's id. The audit
-- compares what is left with the record. The site's role can insert any record, so a record is
-- ignored if its submission could still count, or if it is in another thread.
CREATE OR REPLACE FUNCTION judge_erased_only() RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
DECLARE
    submission uuid := to_jsonb(OLD)->>TG_ARGV[1];
BEGIN
    PERFORM FROM judging_submission s JOIN judging_ledgerrecord r ON r.job = s.id AND r.thread = s.thread_id
        WHERE s.id = submission AND r.type = 'erased' AND (s.deleted_at IS NOT NULL OR s.author IS NULL);
    -- The one other change: `amend` replaces the props of a submission that no runner has had.
    IF NOT FOUND AND TG_OP = 'UPDATE' AND TG_TABLE_NAME = 'judging_submission' THEN
        PERFORM FROM judging_ledgerrecord r
            WHERE r.job = submission AND r.thread = OLD.thread_id AND r.type = 'amended'
                AND r.data->>'props' = encode(sha256(convert_to(OLD.salt || NEW.props, 'UTF8')), 'hex')
                AND NEW.salt = OLD.salt
                AND NOT EXISTS (SELECT FROM judging_job j WHERE j.submission_id = submission AND j.fence > 0);
    END IF;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'a % stays as it is: % is refused', TG_ARGV[0], TG_OP USING ERRCODE = 'AZ002';
    END IF;
    RETURN CASE TG_OP WHEN 'DELETE' THEN OLD ELSE NEW END;
END
$$;
CREATE OR REPLACE TRIGGER results_stay BEFORE UPDATE OR DELETE ON judging_result
    FOR EACH ROW EXECUTE FUNCTION judge_erased_only('result', 'submission_id');
CREATE OR REPLACE TRIGGER submission_files_stay BEFORE UPDATE OR DELETE ON judging_submissionfile
    FOR EACH ROW EXECUTE FUNCTION judge_erased_only('file of a submission', 'submission_id');
CREATE OR REPLACE TRIGGER content_stays BEFORE UPDATE OF props, salt OR DELETE ON judging_submission
    FOR EACH ROW EXECUTE FUNCTION judge_erased_only('submission', 'id');
