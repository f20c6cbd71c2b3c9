-- Refuse TRUNCATE of the job table: each job leaves with a ledger record of its own.
CREATE OR REPLACE FUNCTION judge_jobs_stay() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    RAISE EXCEPTION 'jobs cannot be truncated: each leaves with its ledger record' USING ERRCODE = 'AZ003';
END
$$;
CREATE OR REPLACE TRIGGER jobs_stay BEFORE TRUNCATE ON judging_job FOR EACH STATEMENT EXECUTE FUNCTION judge_jobs_stay();
