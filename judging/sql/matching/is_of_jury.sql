-- Whether jobs with these needs (needs.sql) run only the jury's own programs: its solutions, or a package's generators.
--
-- One expression, as in matches.sql.
CREATE OR REPLACE FUNCTION judge_is_of_jury(p_needs text) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
SELECT substr(p_needs, 37, 1) <> ' '
$$;
