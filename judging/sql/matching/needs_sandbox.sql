-- Return true if only a runner with a sandbox may take jobs with these needs. Without one, a
-- program can read the answers.
--
-- This is a single expression, so that PostgreSQL inlines it.
CREATE OR REPLACE FUNCTION judge_needs_sandbox(p_needs text, p_is_trial boolean) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
SELECT NOT p_is_trial AND NOT judge_is_of_jury(p_needs)
$$;
