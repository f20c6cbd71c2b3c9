-- Return the MiB of memory that these needs (needs.sql) ask for, or NULL.
CREATE OR REPLACE FUNCTION judge_wanted_room(p_needs text) RETURNS integer LANGUAGE sql IMMUTABLE AS $$
SELECT nullif(split_part(p_needs, 'MIB', 2), '')::integer
$$;
