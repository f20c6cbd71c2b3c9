-- Remove what format 2 has in another form, and add the columns whose values follow from the data. bridge.py adds the rest.
LOCK TABLE judging_thread, judging_job, judging_submission, judging_ledgerrecord;
SET CONSTRAINTS ALL IMMEDIATE;

-- These functions have other arguments now. The trigger comes back when the functions are installed.
DROP FUNCTION judge_claim(uuid, integer, boolean),
    judge_write(uuid, bigint, bigint, bytea, timestamptz, uuid, integer, timestamptz, uuid, jsonb, jsonb, jsonb, jsonb, jsonb);
DROP TRIGGER job_needs_record ON judging_job;
DROP INDEX job_one_urgent_waits_per_thread, thread_claim_order, thread_lane_order;
ALTER TABLE judging_result DROP CONSTRAINT result_judged_has_verdict;

-- The counters of wrong passwords, which lasted fifteen minutes.
DROP TABLE IF EXISTS axes_accessattemptexpiration, axes_accessattempt, axes_accessfailurelog, axes_accesslog;

-- Jobs get their places in the order in which format 1 judged them.
CREATE SEQUENCE judging_place;
ALTER TABLE judging_job ADD COLUMN place bigint;
UPDATE judging_job j SET place = o.place
    FROM (SELECT id, row_number() OVER (ORDER BY created_at, id) AS place FROM judging_job) o WHERE o.id = j.id;
ALTER TABLE judging_job ALTER COLUMN place SET NOT NULL;
SELECT setval('judging_place', max(place)) FROM judging_job;
ALTER TABLE judging_thread ADD COLUMN head_place bigint;
UPDATE judging_thread t SET head_place = j.place FROM judging_job j WHERE j.id = t.head;

CREATE SEQUENCE judging_submission_numbers;
ALTER TABLE judging_submission ADD COLUMN number bigint;
UPDATE judging_submission s SET number = o.number
    FROM (SELECT id, row_number() OVER (ORDER BY created_at, id) AS number FROM judging_submission) o WHERE o.id = s.id;
ALTER TABLE judging_submission
    ALTER COLUMN number SET NOT NULL,
    ALTER COLUMN number SET DEFAULT nextval('judging_submission_numbers'),
    ADD UNIQUE (number);
SELECT setval('judging_submission_numbers', max(number)) FROM judging_submission;

ALTER TABLE judging_feedepoch ALTER COLUMN number TYPE bigint, ADD COLUMN xid xid8 NOT NULL DEFAULT pg_current_xact_id();

ALTER TABLE runners_pool ADD COLUMN memory_mib integer CHECK (memory_mib >= 0), ADD COLUMN disk_mib integer CHECK (disk_mib >= 0);
UPDATE runners_pool SET memory_mib = ceil(memory_bytes / 1048576.0), disk_mib = ceil(disk_bytes / 1048576.0);
ALTER TABLE runners_pool
    ALTER COLUMN memory_mib SET NOT NULL,
    ALTER COLUMN disk_mib SET NOT NULL,
    DROP COLUMN memory_bytes,
    DROP COLUMN disk_bytes,
    DROP COLUMN os,
    DROP COLUMN sandbox;
ALTER TABLE runners_pool RENAME CONSTRAINT runners_pool_uuid_2cb04521_uniq TO runners_pool_uuid_key;
