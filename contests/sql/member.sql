-- Answer one member of a JSON object that came from a team or a runner; null without it.
--
-- JSON allows two kinds of escapes that PostgreSQL cannot read: the character 0, and half a surrogate pair. One of them in a
-- compiler's log must not hide the other members, so they are read as question marks.
CREATE OR REPLACE FUNCTION contest_member(p_document text, p_name text) RETURNS json LANGUAGE plpgsql IMMUTABLE STRICT AS $$
BEGIN
    IF p_document = '' THEN
        RETURN NULL;
    END IF;
    RETURN regexp_replace(p_document, '\\u(?:0000|[dD][89a-fA-F][0-9a-fA-F]{2})', '\\u003f', 'g')::json -> p_name;
EXCEPTION WHEN data_exception OR statement_too_complex THEN
    RETURN NULL;
END
$$;
