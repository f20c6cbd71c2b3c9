-- Refuse to change or delete ledger records, and the rows that mark where a thread's records end.
CREATE OR REPLACE FUNCTION judge_ledger_is_append_only() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    RAISE EXCEPTION 'the ledger is append-only: % is refused', TG_OP USING ERRCODE = 'AZ002';
END
$$;
CREATE OR REPLACE TRIGGER ledger_rows_stay BEFORE UPDATE OR DELETE ON judging_ledgerrecord
    FOR EACH ROW EXECUTE FUNCTION judge_ledger_is_append_only();
CREATE OR REPLACE TRIGGER ledger_stays BEFORE TRUNCATE ON judging_ledgerrecord
    FOR EACH STATEMENT EXECUTE FUNCTION judge_ledger_is_append_only();
CREATE OR REPLACE TRIGGER seals_stay BEFORE UPDATE OR DELETE ON judging_threadseal
    FOR EACH ROW EXECUTE FUNCTION judge_ledger_is_append_only();
CREATE OR REPLACE TRIGGER no_seal_truncated BEFORE TRUNCATE ON judging_threadseal
    FOR EACH STATEMENT EXECUTE FUNCTION judge_ledger_is_append_only();
CREATE OR REPLACE TRIGGER tails_stay BEFORE DELETE ON judging_threadtail
    FOR EACH ROW EXECUTE FUNCTION judge_ledger_is_append_only();
