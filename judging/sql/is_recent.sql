-- Whether a stored time lies within p_span before p_now. `is_recent` in config/shared/database.py is the same rule.
--
-- A time that lies over a minute in the future was stored before the clock was set back. Nobody knows how old it is.
--
-- One expression, as in matches.sql. Pass a variable as p_now, or PostgreSQL cannot put it into the calling query.
CREATE OR REPLACE FUNCTION judge_is_recent(p_at timestamptz, p_span interval, p_now timestamptz) RETURNS boolean
LANGUAGE sql STABLE AS $$
SELECT p_at BETWEEN p_now - p_span AND p_now + interval '1 minute'
$$;
