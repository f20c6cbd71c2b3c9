-- Refuse any change of a job that comes without a new ledger record, even from a migration or psql.
--
-- A job can be deleted only after its `reclaimed` record. The search path is fixed when the
-- function is installed, so a session's own temporary tables and operators cannot deceive it.
CREATE OR REPLACE FUNCTION judge_job_needs_record() RETURNS trigger
LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
BEGIN
    IF TG_OP = 'UPDATE' THEN
        IF NEW.n <= OLD.n OR NEW.id <> OLD.id OR NEW.thread_id <> OLD.thread_id THEN
            RAISE EXCEPTION 'job % changes without a new ledger record', OLD.id USING ERRCODE = 'AZ003';
        END IF;
        PERFORM 1 FROM judging_ledgerrecord r WHERE r.thread = NEW.thread_id AND r.n = NEW.n AND r.job = NEW.id;
    ELSIF TG_OP = 'INSERT' THEN
        PERFORM 1 FROM judging_ledgerrecord r WHERE r.thread = NEW.thread_id AND r.n = NEW.n AND r.job = NEW.id;
    ELSE
        PERFORM 1 FROM judging_ledgerrecord r
            WHERE r.thread = OLD.thread_id AND r.job = OLD.id AND r.n > OLD.n AND r.type = 'reclaimed';
    END IF;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'job % changes without a ledger record', coalesce(NEW.id, OLD.id) USING ERRCODE = 'AZ003';
    END IF;
    RETURN NULL;
END
$$;
CREATE OR REPLACE TRIGGER job_needs_record AFTER INSERT OR UPDATE OR DELETE ON judging_job
    FOR EACH ROW EXECUTE FUNCTION judge_job_needs_record();
