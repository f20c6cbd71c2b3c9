-- Return true if a stored time lies within p_span before p_now. `is_recent` in
-- config/shared/database.py is the same rule.
--
-- A time more than a minute in the future was stored before the clock was set back. Its age is
-- unknown, so it is not recent.
--
-- Pass a variable as p_now, or PostgreSQL cannot inline this function.
CREATE OR REPLACE FUNCTION judge_is_recent(p_at timestamptz, p_span interval, p_now timestamptz) RETURNS boolean
LANGUAGE sql STABLE AS $$
SELECT p_at BETWEEN p_now - p_span AND p_now + interval '1 minute'
$$;
