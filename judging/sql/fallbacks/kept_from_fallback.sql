-- Return the reason why a job is never offered to a fallback, or '' if it can be.
--
-- Answers:
--   class      it is a run, or its class is rejudge or jury
--   one lease  its problem allows only one lease, so it must not be started twice
--
-- This is a single expression, so that PostgreSQL inlines it.
CREATE OR REPLACE FUNCTION judge_kept_from_fallback(p_type text, p_priority integer, p_cap integer)
RETURNS text LANGUAGE sql IMMUTABLE AS $$
SELECT CASE WHEN p_type = 'run@1' OR p_priority > 2 THEN 'class' WHEN p_cap = 1 THEN 'one lease' ELSE '' END
$$;
