-- Copy the needs (needs.sql) of a claimable thread's next job into the thread's row.
CREATE OR REPLACE FUNCTION judge_keep_needs() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    NEW.head_needs := judge_needs(NEW.head);
    RETURN NEW;
END
$$;
CREATE OR REPLACE TRIGGER threads_keep_needs BEFORE UPDATE OF head, claimable ON judging_thread
    FOR EACH ROW WHEN (NEW.claimable) EXECUTE FUNCTION judge_keep_needs();
