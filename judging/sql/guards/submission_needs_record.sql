-- Refuse to exclude, count again or withdraw a submission without a ledger record of the same transaction.
--
-- A record from a dump of another cluster can have the same `xid`, but an older transaction wrote its row.
CREATE OR REPLACE FUNCTION judge_submission_needs_record() RETURNS trigger
LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
BEGIN
    PERFORM 1 FROM judging_ledgerrecord r
        WHERE r.job = NEW.id AND r.type IN ('excluded', 'included', 'withdrawn') AND r.xid = pg_current_xact_id()
            AND age(r.xmin) <= 0;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'submission % changes without a ledger record', NEW.id USING ERRCODE = 'AZ003';
    END IF;
    RETURN NULL;
END
$$;
DROP TRIGGER IF EXISTS submission_needs_record ON judging_submission;
CREATE CONSTRAINT TRIGGER submission_needs_record AFTER UPDATE OF deleted_at, excluded_at, excluded_reason ON judging_submission
    DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION judge_submission_needs_record();
