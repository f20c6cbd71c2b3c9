-- Whether a lane's hold, or a missing file, keeps the jobs with these needs (needs.sql) from every runner.
-- A hold never keeps the jury's own programs.
--
-- One expression, as in matches.sql.
CREATE OR REPLACE FUNCTION judge_is_held(p_hold text, p_needs text) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
SELECT p_hold <> '' AND NOT judge_is_of_jury(p_needs) OR substr(p_needs, 37) = '*MISSING'
$$;
