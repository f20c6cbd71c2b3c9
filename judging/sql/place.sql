-- Give a new job its number in the queue: the job with the lowest number is judged first.
--
-- This is the next number of a sequence, which no clock can turn back, unless an earlier submission of the same author still
-- waits for its first verdict. Then it is `p_apart` more than the latest of these, as if so many other contestants had sent
-- something in between: when one team sends two hundred at once, the others wait for one or two of them. Such numbers are
-- not drawn from the sequence, because the others' numbers would grow with them.
--
-- With p_apart 0 every job is served as it comes. `p_behind` is the highest number among the open jobs of the thread, whose
-- jobs are always judged in the order in which they were opened.
CREATE OR REPLACE FUNCTION judge_place(p_behind bigint, p_author uuid, p_apart integer) RETURNS bigint
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    latest bigint;
    place bigint;
BEGIN
    IF p_apart > 0 THEN
        -- One submission of an author at a time, until it is committed: two at once would get the same number. The next
        -- statement sees what was committed while this one waited.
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
    RETURN greatest(place, p_behind + 1);
END
$$;
