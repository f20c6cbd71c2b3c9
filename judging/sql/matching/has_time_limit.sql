-- Return true if a lane's configuration has `limits.timeMs`. A limit for only one language is not
-- enough.
CREATE OR REPLACE FUNCTION judge_has_time_limit(p_config text) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
SELECT (judge_json_member(p_config, 'limits', 'timeMs') ~ '^[1-9][0-9]*$') IS TRUE
$$;
