-- Return true if a runner gets no job at all, because it reports a fault of its machine or is too
-- old a release of ours.
--
-- `Runner.why_unwell` is the same rule in Python. The oldest release is `OLDEST` in
-- runners/releases.py, and a test compares the two. A fleet is never too old, because its next
-- member may be newer than its last ones.
--
-- This is a single expression, so that PostgreSQL inlines it.
CREATE OR REPLACE FUNCTION judge_is_unwell(p_fault text, p_product text, p_version text, p_max_members integer)
RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
SELECT CASE
    WHEN p_fault <> '' THEN true
    WHEN p_product <> 'assize-agent' OR p_max_members IS NOT NULL THEN false
    WHEN p_version !~ '^[0-9]{1,9}(\.[0-9]{1,9}){1,3}$' THEN true
    ELSE string_to_array(p_version, '.')::integer[] < '{0,11,0}' END
$$;
