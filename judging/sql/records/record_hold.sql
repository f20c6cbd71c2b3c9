-- Record when a rejudging puts an attempt's result on hold, and when it lets the result count. The
-- records go into the lane's own thread.
CREATE OR REPLACE FUNCTION judge_record_hold() RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
DECLARE
    lane uuid := (SELECT s.lane_id FROM judging_submission s WHERE s.id = coalesce(NEW.submission_id, OLD.submission_id));
BEGIN
    IF TG_OP <> 'INSERT' AND OLD.aside AND OLD.job IS NOT NULL THEN
        PERFORM judge_record_change(lane, 'hold', OLD.job, jsonb_build_object('rejudging', OLD.rejudging_id), NULL)
            WHERE TG_OP = 'DELETE' OR NOT NEW.aside OR NEW.job IS DISTINCT FROM OLD.job;
    END IF;
    IF TG_OP <> 'DELETE' AND NEW.aside AND NEW.job IS NOT NULL THEN
        PERFORM judge_record_change(lane, 'hold', NEW.job, NULL, jsonb_build_object('rejudging', NEW.rejudging_id))
            WHERE TG_OP = 'INSERT' OR NOT OLD.aside OR NEW.job IS DISTINCT FROM OLD.job;
    END IF;
    RETURN NULL;
END
$$;
DROP TRIGGER IF EXISTS holds_are_recorded ON judging_rejudgingitem;
CREATE CONSTRAINT TRIGGER holds_are_recorded AFTER INSERT OR UPDATE OR DELETE ON judging_rejudgingitem
    DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION judge_record_hold();
