-- Whether only a runner with a sandbox may get a lane's jobs with these needs (needs.sql). Without one, a program can read the answers.
--
-- One expression, as in matches.sql.
CREATE OR REPLACE FUNCTION judge_needs_sandbox(p_needs text, p_is_trial boolean) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
SELECT NOT p_is_trial AND NOT judge_is_of_jury(p_needs)
$$;
