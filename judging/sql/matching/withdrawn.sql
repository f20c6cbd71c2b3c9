-- Whether a runner has withdrawn from jobs with these needs (needs.sql), until its compiler is mended.
--
-- p_withdrawn has the names of its broken languages, and the ids of the versions whose own programs need one of them.
-- One expression, so that PostgreSQL puts it into the claim's own queries.
CREATE OR REPLACE FUNCTION judge_withdrawn(p_needs text, p_withdrawn text[]) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
SELECT p_withdrawn && ARRAY[left(p_needs, 36), split_part(substr(p_needs, 38), 'MIB', 1)]
$$;
