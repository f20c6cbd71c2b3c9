-- Put on record the rows that format 1's ledger did not cover, as they are now. Records are only appended.
SET LOCAL timezone TO 'UTC';

CREATE FUNCTION pg_temp.digest(text) RETURNS text RETURN encode(sha256(convert_to($1, 'UTF8')), 'hex');
CREATE FUNCTION pg_temp.instant(timestamptz) RETURNS text RETURN to_char($1, 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"');
-- Canonical JSON: sorted names, no blanks.
CREATE FUNCTION pg_temp.canonical(document jsonb) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
    CASE jsonb_typeof(document)
    WHEN 'object' THEN
        RETURN concat('{', string_agg(to_json(key) || ':' || pg_temp.canonical(value), ',' ORDER BY key COLLATE "C"), '}')
            FROM jsonb_each(document);
    WHEN 'array' THEN
        RETURN concat('[', string_agg(pg_temp.canonical(value), ',' ORDER BY ordinality), ']')
            FROM jsonb_array_elements(document) WITH ORDINALITY;
    ELSE
        RETURN document::text;
    END CASE;
END
$$;

-- Each submission that the ledger knows gets an `upgraded` record: its row, its ticket and the places of its jobs.
DO $$
DECLARE
    s judging_submission;
    t judging_thread;
    data jsonb;
    no_row text := repeat('0', 64);
BEGIN
    FOR s IN
        SELECT * FROM judging_submission
        WHERE id::text IN (SELECT r.data->>'submission' FROM judging_ledgerrecord r WHERE r.type IN ('submitted', 'baseline'))
        ORDER BY number
    LOOP
        data := jsonb_build_object(
            'submission', s.id,
            'places', (SELECT coalesce(jsonb_object_agg(j.id, j.place), '{}') FROM judging_job j WHERE j.submission_id = s.id),
            'sent', jsonb_build_object(
                'attempts', s.attempts, 'author', s.author, 'created_at', pg_temp.instant(s.created_at),
                'deleted_at', pg_temp.instant(s.deleted_at), 'excluded_at', pg_temp.instant(s.excluded_at),
                'excluded_reason', s.excluded_reason, 'lane', s.lane_id, 'late', s.late, 'number', s.number,
                'organization', s.organization, 'props', pg_temp.digest(s.props), 'version', s.version_id,
                'files', (
                    SELECT coalesce(jsonb_agg(jsonb_build_array(f.name, f.file_name, f.file_id, d.sha256) ORDER BY f.position), '[]')
                    FROM judging_submissionfile f LEFT JOIN judging_storedfile d ON d.id = f.file_id WHERE f.submission_id = s.id)),
            'ticket', (
                SELECT jsonb_build_object(
                    'content', k.content, 'created_at', pg_temp.instant(k.created_at), 'job', k.job, 'key', k.key,
                    'organization', k.organization, 'scope', k.scope)
                FROM judging_ticket k WHERE k.submission_id = s.id));
        SELECT * INTO t FROM judging_thread WHERE id = s.thread_id;
        t.n := t.n + 1;
        t.last_at := greatest(t.last_at, judge_now());
        t.tail := sha256(t.tail || convert_to(pg_temp.canonical(jsonb_build_object(
            'thread', t.id, 'n', t.n, 'at', pg_temp.instant(t.last_at), 'v', 1, 'type', 'upgraded', 'job', s.id,
            'actor', 'system', 'data', data, 'after', no_row)), 'UTF8'));
        INSERT INTO judging_ledgerrecord (thread, n, at, v, type, job, actor, data, after, hash)
            VALUES (t.id, t.n, t.last_at, 1, 'upgraded', s.id, 'system', data, decode(no_row, 'hex'), t.tail);
        UPDATE judging_thread SET n = t.n, last_at = t.last_at, tail = t.tail WHERE id = t.id;
    END LOOP;
END
$$;

-- All other rows get the record that their trigger would have written when they were added.
SELECT judge_record_change(l.id, 'configuration', l.id, NULL, jsonb_build_object('config', l.config))
    FROM judging_lane l WHERE l.config <> '';
SELECT judge_record_change(s.lane_id, 'hold', i.job, NULL, jsonb_build_object('rejudging', i.rejudging_id))
    FROM judging_rejudgingitem i JOIN judging_submission s ON s.id = i.submission_id WHERE i.aside AND i.job IS NOT NULL;
SELECT judge_record_change(r.id, 'activity', r.id, NULL, to_jsonb(r)) FROM contests_activity r;
SELECT judge_record_change(r.activity_id, 'round', r.id, NULL, to_jsonb(r)) FROM contests_round r;
SELECT judge_record_change(o.activity_id, 'assignment', r.id, NULL, to_jsonb(r))
    FROM contests_assignment r JOIN contests_round o ON o.id = r.round_id;
SELECT judge_record_change(r.activity_id, 'participant', r.id, NULL, to_jsonb(r) || jsonb_build_object(
        'affiliation', pg_temp.digest(r.affiliation), 'name', pg_temp.digest(r.name),
        'penalty_reason', pg_temp.digest(r.penalty_reason), 'seat', pg_temp.digest(r.seat)))
    FROM contests_participant r;
SELECT judge_record_change(r.activity_id, 'publication', r.id, NULL, to_jsonb(r) || jsonb_build_object(
        'anchor', pg_temp.digest(r.anchor), 'document', pg_temp.digest(r.document)))
    FROM contests_publication r;

DROP FUNCTION pg_temp.digest, pg_temp.instant, pg_temp.canonical;
