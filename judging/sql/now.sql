-- Return the time that decides when leases, tokens and challenges expire. Tests replace this
-- function.
--
-- It is clock_timestamp(), because now() is the start of the transaction. After waiting for a lock,
-- now() could be earlier than the previous ledger record.
CREATE OR REPLACE FUNCTION judge_now() RETURNS timestamptz LANGUAGE sql VOLATILE AS 'SELECT clock_timestamp()';
