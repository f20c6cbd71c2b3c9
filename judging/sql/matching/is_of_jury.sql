-- Return true if jobs with these needs run only the jury's own programs, such as solutions and
-- generators.
--
-- This is a single expression, so that PostgreSQL inlines it.
CREATE OR REPLACE FUNCTION judge_is_of_jury(p_needs text) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
SELECT substr(p_needs, 37, 1) <> ' '
$$;
