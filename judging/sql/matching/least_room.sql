-- The MiB that a runner must have for jobs with these needs (needs.sql): what they ask for, if an approved runner has that much.
--
-- Otherwise it is 0. So when the last larger runner is revoked or retagged, a small one gets the job again, and its report ends it.
-- A runner that declares no room may have enough, but a job waits for it only while it is at work.
CREATE OR REPLACE FUNCTION judge_least_room(p_lane uuid, p_needs text) RETURNS integer LANGUAGE plpgsql STABLE AS $$
DECLARE
    wanted integer := judge_wanted_room(p_needs);
BEGIN
    IF wanted IS NULL THEN
        RETURN 0;
    END IF;
    PERFORM FROM judge_runners_for(p_lane, split_part(p_needs, 'MIB', 1)) m JOIN runners_runner u ON u.id = m.id
        WHERE m.approved AND CASE
            WHEN u.room_mib IS NOT NULL THEN u.room_mib >= wanted AND m.fits IN ('yes', 'unwell')
            ELSE m.fits = 'yes' AND NOT m.paused AND judge_is_recent(m.seen_at, '2 minutes', judge_now()) END
        LIMIT 1;
    RETURN CASE WHEN FOUND THEN wanted ELSE 0 END;
END
$$;
