-- Whether a lease's failure can be held against its runner or its problem.
--
-- A job that went back for a runner of another version, or for its pool's own, is nobody's fault.
-- judging/rules/failures.py has the same words.
CREATE OR REPLACE FUNCTION judge_is_fault(p_failure text) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
SELECT p_failure <> '' AND NOT starts_with(p_failure, 'left to a runner of another version: ')
    AND NOT starts_with(p_failure, 'left to the pool''s own runners: ')
$$;
