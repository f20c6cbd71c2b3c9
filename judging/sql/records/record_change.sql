-- Write a ledger record for a row that results depend on but that is not a job, such as a contest's
-- times or a team.
--
-- Triggers call this, so every change is recorded, even one from a migration or psql. They are
-- deferred to the end of the transaction. The thread is then the last lock that is taken, which
-- rules out deadlocks.
--
-- p_was and p_now are the row before and after, or NULL. The record holds the columns that differ,
-- each as text. Its actor is the one that `signed` in config/shared/signing.py has named, or else
-- `system`. p_version is 2 if the record has salted digests.
CREATE OR REPLACE FUNCTION judge_record_change(
    p_thread uuid, p_table text, p_row uuid, p_was jsonb, p_now jsonb, p_version integer DEFAULT 1) RETURNS void
LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
DECLARE
    held judging_threadtail;
    moment timestamptz;
    who text := coalesce(nullif(current_setting('assize.actor', true), ''), 'system');
    was text;
    now text;
    data text;
    after text := repeat('0', 64);
    chained bytea;
BEGIN
    -- Canonical JSON: sorted names, no blanks.
    SELECT '{' || string_agg(to_json(name) || ':' || coalesce(to_json(o.value)::text, 'null'), ',' ORDER BY name COLLATE "C") || '}',
           '{' || string_agg(to_json(name) || ':' || coalesce(to_json(n.value)::text, 'null'), ',' ORDER BY name COLLATE "C") || '}'
        INTO was, now
        FROM jsonb_each_text(coalesce(p_was, '{}')) o (name, value) FULL JOIN jsonb_each_text(coalesce(p_now, '{}')) n (name, value) USING (name)
        WHERE p_was IS NULL OR p_now IS NULL OR o.value IS DISTINCT FROM n.value;
    IF was IS NULL THEN
        RETURN;
    END IF;
    data := format('{"now":%s,"table":%s,"was":%s}',
        CASE WHEN p_now IS NULL THEN 'null' ELSE now END, to_json(p_table), CASE WHEN p_was IS NULL THEN 'null' ELSE was END);

    SELECT t.* INTO held FROM judging_threadtail t WHERE t.thread = p_thread FOR NO KEY UPDATE;
    IF NOT FOUND THEN
        INSERT INTO judging_threadtail (thread, n, tail) VALUES (p_thread, 0, '') ON CONFLICT DO NOTHING;
        SELECT t.* INTO held FROM judging_threadtail t WHERE t.thread = p_thread FOR NO KEY UPDATE;
    END IF;
    moment := greatest(judge_now(), (SELECT r.at FROM judging_ledgerrecord r WHERE r.thread = p_thread AND r.n = held.n));
    chained := sha256(held.tail || convert_to(format(
        '{"actor":%s,"after":"%s","at":"%s","data":%s,"job":"%s","n":%s,"thread":"%s","type":"changed","v":%s}',
        to_json(who), after, to_char(moment AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"'), data, p_row, held.n + 1, p_thread,
        p_version), 'UTF8'));
    INSERT INTO judging_ledgerrecord (thread, n, at, v, type, job, actor, data, after, hash)
        VALUES (p_thread, held.n + 1, moment, p_version, 'changed', p_row, who, data::jsonb, decode(after, 'hex'), chained);
    UPDATE judging_threadtail t SET n = held.n + 1, tail = chained WHERE t.thread = p_thread;
END
$$;
