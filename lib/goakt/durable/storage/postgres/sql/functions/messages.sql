-- How durable messages are sent and settled, and what operators do with them. Receivers fetch them
-- with verify.sql.

-- Stores the messages in order, and a wake-up for each receiver. A sender only inserts, so it never
-- waits for a receiver or for another sender.
CREATE FUNCTION send_messages(sends new_message[]) RETURNS void AS $$ BEGIN
  INSERT INTO messages (id, body, due) SELECT receiver, body, now() FROM unnest(sends);
  INSERT INTO wake_ups (id, kind, at, was_taken)
  SELECT receiver, wake_up_kind(receiver), after(min(lease_ms)), max(lease_ms) > 0
  FROM unnest(sends) GROUP BY receiver;
END $$ LANGUAGE plpgsql;

CREATE TYPE message_key AS (id text, number bigint);

CREATE FUNCTION remove_messages(keys message_key[]) RETURNS void AS $$
DECLARE
  removed bigint;
  key message_key;
BEGIN
  IF cardinality(keys) > 2 THEN
    DELETE FROM messages WHERE ctid = ANY (ARRAY(
      SELECT (SELECT ctid FROM messages WHERE id = wanted.id AND number = wanted.number) FROM unnest(keys) wanted));
    GET DIAGNOSTICS removed = ROW_COUNT;
    -- Otherwise a row may have another address, because a poll has just requeued it.
    IF removed = cardinality(keys) THEN RETURN; END IF;
  END IF;
  FOREACH key IN ARRAY keys LOOP
    DELETE FROM messages WHERE id = key.id AND number = key.number;
  END LOOP;
END $$ LANGUAGE plpgsql;

-- What has become of a message that the actor has fetched.
CREATE TYPE handled_message AS (
  number bigint,
  error text,       -- NULL if the handler has succeeded
  is_given_up bool  -- After this error, there is no further attempt.
);

-- Records a failed attempt. The delay of the next one doubles up to ten minutes.
CREATE FUNCTION fail_message(actor text, outcome handled_message) RETURNS void AS $$ BEGIN
  UPDATE messages SET attempts = attempts + 1, error = outcome.error, dead = outcome.is_given_up, postponed_to = NULL,
    due = CASE WHEN outcome.is_given_up THEN now() ELSE after(1000 * least(2 ^ least(attempts, 10), 600)) END
  WHERE id = actor AND number = outcome.number;
END $$ LANGUAGE plpgsql;

-- Makes a message or a dead letter due at once. Returns false if there is none of that number, or if it
-- is no longer what the operator's node has checked.
CREATE FUNCTION retry_unchanged_message(caller text[], actor text, message bigint, listed_body bytea, was_dead bool)
RETURNS bool AS $$ BEGIN
  PERFORM guard(caller);
  -- The new place may be before the front. The lock keeps saves from passing it until it is visible.
  -- If the actor has no row to lock, one that exists only within this transaction makes its load wait.
  INSERT INTO actors (id) VALUES (actor) ON CONFLICT (id) DO UPDATE SET fronts = NULL;
  DELETE FROM actors WHERE id = actor AND token IS NULL AND type = '';
  UPDATE messages SET due = now(), postponed_to = NULL, dead = false
  WHERE id = actor AND number = message AND coalesce(body, '') = listed_body AND dead = was_dead;
  IF NOT FOUND THEN RETURN false; END IF;
  INSERT INTO wake_ups (id, kind, at) VALUES (actor, wake_up_kind(actor), now());
  RETURN true;
END $$ LANGUAGE plpgsql;

-- See MessageQuery in engine.h.
CREATE TYPE message_query AS (
  id text, kind message_kind, name text,
  only_failed bool, only_sent bool, only_reminders bool, only_dead_letters bool,
  after_id text, after_number bigint, after_kind message_kind, after_name text, most bigint
);

CREATE TYPE listed_message AS (
  number bigint, kind message_kind, name text, body bytea, schedule text, attempts int,
  id text, due timestamptz, error text, dead bool
);

-- The conditions of a query that the index for its order serves. The planner inlines them.
CREATE FUNCTION is_in_range(wanted message_query, last_id text, id text, kind message_kind, name text, number bigint)
RETURNS bool IMMUTABLE AS $$
  SELECT (wanted.id = '' OR id = wanted.id) AND (last_id = '' OR id <= last_id) AND CASE WHEN wanted.only_reminders
    THEN name IS NOT NULL AND (id, kind, name) > (wanted.after_id, wanted.after_kind, wanted.after_name)
      AND (wanted.kind IS NULL OR kind = wanted.kind) AND (wanted.name = '' OR name = wanted.name)
    ELSE (id, number) > (wanted.after_id, wanted.after_number)
      AND (wanted.id = '' OR wanted.id <> wanted.after_id OR number > wanted.after_number) END
$$ LANGUAGE sql;

-- Returns at least the failed messages that a query selects, in no order. It reads only indexes of such
-- messages: `dead_letters`, `retries` and, for one actor, its queue.
CREATE FUNCTION failed_messages(wanted message_query) RETURNS SETOF queued_messages STABLE AS $$
  SELECT * FROM queued_messages WHERE dead AND id >= wanted.after_id AND (wanted.id = '' OR id = wanted.id)
  UNION ALL
  SELECT * FROM queued_messages WHERE NOT wanted.only_dead_letters AND NOT dead
    AND CASE WHEN wanted.id = '' THEN attempts > 0 ELSE id = wanted.id AND queue = 'retries' END
$$ LANGUAGE sql;

-- Each call is planned anew, because the best index depends on the filters. The query has only the
-- conditions that an index serves, so its limit bounds the work.
--
-- No index has the failed messages in the order of the list. If they are few, they are sorted. If they
-- are many, a scan of all messages finds enough of them.
CREATE FUNCTION list_messages(caller text[], wanted message_query, last_id text, max_examined bigint, max_bytes bigint)
RETURNS TABLE (number bigint, kind message_kind, name text, body bytea, schedule text, attempts int, id text, due timestamptz,
  error text, dead bool, ends_scan bool)
STABLE SET plan_cache_mode = force_custom_plan SET enable_sort = off AS $$
#variable_conflict use_column
DECLARE
  are_few bool := false;
  candidates refcursor;
  examined bigint := 0;
  returned bigint := 0;
  bytes bigint := 0;
BEGIN
  PERFORM guard(caller);
  IF wanted.only_failed OR wanted.only_dead_letters THEN
    SELECT count(*) < max_examined INTO are_few FROM (SELECT FROM failed_messages(wanted) LIMIT max_examined) failed;
  END IF;
  IF are_few THEN
    -- OFFSET keeps the planner from using another index for the conditions and the order.
    OPEN candidates FOR SELECT number, kind, name, body, schedule, attempts, id, due, error, dead
    FROM (SELECT * FROM failed_messages(wanted) OFFSET 0) failed WHERE is_in_range(wanted, last_id, id, kind, name, number)
    ORDER BY id, CASE WHEN wanted.only_reminders THEN kind END, CASE WHEN wanted.only_reminders THEN name END, number;
  ELSE
    OPEN candidates FOR SELECT number, kind, name, body, schedule, attempts, id, due, error, dead FROM queued_messages
    WHERE is_in_range(wanted, last_id, id, kind, name, number)
      AND (wanted.only_reminders OR NOT wanted.only_dead_letters OR dead)
    ORDER BY id, CASE WHEN wanted.only_reminders THEN kind END, CASE WHEN wanted.only_reminders THEN name END,
      CASE WHEN NOT wanted.only_reminders THEN number END
    LIMIT max_examined;
  END IF;
  LOOP
    FETCH candidates INTO number, kind, name, body, schedule, attempts, id, due, error, dead;
    EXIT WHEN NOT FOUND;
    examined := examined + 1;
    CONTINUE WHEN examined < max_examined AND (wanted.only_failed AND attempts = 0 OR wanted.only_dead_letters AND NOT dead
      OR wanted.only_sent AND kind <> 'message');
    returned := returned + 1;
    IF returned > wanted.most THEN RETURN; END IF;
    bytes := bytes + coalesce(length(body), 0);
    ends_scan := examined = max_examined OR bytes >= max_bytes;
    RETURN NEXT;
    IF ends_scan OR returned = wanted.most THEN RETURN; END IF;
  END LOOP;
END $$ LANGUAGE plpgsql;
