-- Return a new job's number in the queue. Within a priority, the lowest number is judged first.
--
-- Usually this is the next number of a sequence, so no clock can change the order. Two rules make
-- teams take turns. p_apart is the number of teams, and 0 turns both rules off.
--
-- 1. If an earlier submission of the same author is still waiting, the new job goes p_apart places
-- behind it, as if every other team had submitted in between. So if one team sends 200 submissions,
-- the others wait for only one or two of them. Such numbers do not advance the sequence.
--
-- 2. No team overtakes the same job twice. If the author's last submission overtook jobs that are
-- still waiting, the new job goes behind the next round of those. A round is p_apart places, in
-- which each team has at most one job.
--
-- p_behind is the highest number among the thread's open jobs. The new job always goes behind it.
CREATE OR REPLACE FUNCTION judge_place(p_behind bigint, p_author uuid, p_apart integer) RETURNS bigint
LANGUAGE plpgsql VOLATILE
SET enable_seqscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
DECLARE
    latest bigint;
    place bigint;
    previous record;
    round_from bigint;
    round_end bigint;
BEGIN
    IF p_apart > 0 THEN
        -- Lock the author until the commit, or two simultaneous submissions would get the same
        -- number.
        PERFORM pg_advisory_xact_lock(hashtextextended(p_author::text, 0));
        SELECT max(j.place) INTO latest FROM judging_submission s
            JOIN judging_job j ON j.submission_id = s.id AND j.attempt = 1
            WHERE s.author = p_author AND (j.state = 'queued' OR j.state = 'superseded' AND EXISTS (
                -- It was carried over, and waits in the same place.
                SELECT 1 FROM judging_job o WHERE o.submission_id = s.id AND o.state = 'queued' AND o.place = j.place OFFSET 0));
    END IF;
    IF latest IS NULL THEN
        place := nextval('judging_place');
    ELSE
        SELECT greatest(latest + p_apart, q.last_value) INTO place FROM pg_sequences q
            WHERE q.schemaname = current_schema() AND q.sequencename = 'judging_place';
    END IF;
    IF p_apart > 0 THEN
        SELECT s.number, j.priority, j.place, l.pools INTO previous
            FROM (SELECT o.id, o.number FROM judging_submission o WHERE o.author = p_author OFFSET 0) s
            JOIN judging_job j ON j.submission_id = s.id AND j.attempt = 1 JOIN judging_lane l ON l.id = j.lane_id
            ORDER BY s.number DESC LIMIT 1;
        round_from := greatest(previous.place, place - p_apart);
        -- The limit keeps this cheap when many teams have flooded the queue.
        WITH passed AS (
            SELECT t.head_place FROM (
                SELECT o.head, o.head_place FROM judging_thread o
                WHERE o.claimable AND o.head_priority = previous.priority AND o.head_place > round_from
                    AND (SELECT l.pools FROM judging_lane l WHERE l.id = o.lane_id) && previous.pools
                ORDER BY o.head_place LIMIT 200) t
            WHERE (SELECT s.number FROM judging_job j JOIN judging_submission s ON s.id = j.submission_id
                WHERE j.id = t.head) < previous.number)
        SELECT max(head_place) INTO round_end FROM passed WHERE head_place < (SELECT min(head_place) FROM passed) + p_apart;
    END IF;
    RETURN greatest(place, round_end + 1, p_behind + 1);
END
$$;
