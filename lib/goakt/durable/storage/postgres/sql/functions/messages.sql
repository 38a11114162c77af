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

-- Removes a message, or records its failure. The delay of the next attempt doubles up to ten minutes.
CREATE FUNCTION settle_message(actor text, outcome handled_message) RETURNS void AS $$ BEGIN
  IF outcome.error IS NULL THEN
    DELETE FROM messages WHERE id = actor AND number = outcome.number;
  ELSE
    UPDATE messages SET attempts = attempts + 1, error = outcome.error, dead = outcome.is_given_up, postponed_to = NULL,
      due = CASE WHEN outcome.is_given_up THEN now() ELSE after(1000 * least(2 ^ least(attempts, 10), 600)) END
    WHERE id = actor AND number = outcome.number;
  END IF;
END $$ LANGUAGE plpgsql;

-- Makes a message or a dead letter due at once. Returns false if there is none of that number, or if it
-- is no longer what the operator's node has checked. A listed value of NULL matches any.
CREATE FUNCTION retry_unchanged_message(caller text[], actor text, message bigint, listed_body bytea, was_dead bool)
RETURNS bool AS $$ BEGIN
  PERFORM guard(caller);
  -- The new place may be before the front. The lock keeps saves from passing it until it is visible.
  -- If the actor has no row to lock, one that exists only within this transaction makes its load wait.
  INSERT INTO actors (id) VALUES (actor) ON CONFLICT (id) DO UPDATE SET fronts = NULL;
  DELETE FROM actors WHERE id = actor AND token IS NULL AND type = '';
  UPDATE messages SET due = now(), postponed_to = NULL, dead = false
  WHERE id = actor AND number = message AND (body = listed_body AND dead = was_dead) IS NOT FALSE;
  IF NOT FOUND THEN RETURN false; END IF;
  INSERT INTO wake_ups (id, kind, at) VALUES (actor, wake_up_kind(actor), now());
  RETURN true;
END $$ LANGUAGE plpgsql;

-- For nodes of schema version 6.
CREATE FUNCTION retry_message(caller text[], actor text, message bigint) RETURNS bool AS $$ BEGIN
  RETURN retry_unchanged_message(caller, actor, message, listed_body => NULL, was_dead => NULL);
END $$ LANGUAGE plpgsql;

-- See MessageQuery in engine.h.
CREATE TYPE message_query AS (
  id text, reminder text, reminder_prefix text,
  only_failed bool, only_sent bool, only_reminders bool, only_dead_letters bool,
  after_id text, after_number bigint, after_reminder text, most bigint
);

CREATE TYPE listed_message AS (
  number bigint, name text, body bytea, schedule text, attempts int, id text, due timestamptz, error text, dead bool
);

-- Each call is planned anew, because the best index depends on the filters.
-- The query has only the conditions that an index serves, so its limit bounds the work.
CREATE FUNCTION list_messages(caller text[], wanted message_query, max_examined bigint, max_bytes bigint)
RETURNS TABLE (number bigint, name text, body bytea, schedule text, attempts int, id text, due timestamptz,
  error text, dead bool, ends_scan bool)
SET plan_cache_mode = force_custom_plan SET enable_sort = off AS $$
#variable_conflict use_column
DECLARE
  examined bigint := 0;
  returned bigint := 0;
  bytes bigint := 0;
BEGIN
  PERFORM guard(caller);
  FOR number, name, body, schedule, attempts, id, due, error, dead IN
    SELECT number, name, body, schedule, attempts, id, due, error, dead FROM queued_messages
    WHERE (wanted.id = '' OR id = wanted.id) AND (NOT wanted.only_dead_letters OR dead)
      AND CASE WHEN wanted.only_reminders
        THEN name IS NOT NULL AND (id, name) > (wanted.after_id, wanted.after_reminder)
          AND (wanted.reminder = '' OR name = wanted.reminder)
        ELSE (id, number) > (wanted.after_id, wanted.after_number)
          AND (wanted.id = '' OR wanted.id <> wanted.after_id OR number > wanted.after_number) END
    ORDER BY id, CASE WHEN wanted.only_reminders THEN name END, CASE WHEN NOT wanted.only_reminders THEN number END
    LIMIT max_examined
  LOOP
    examined := examined + 1;
    CONTINUE WHEN examined < max_examined AND (wanted.only_failed AND attempts = 0 OR wanted.only_sent AND name IS NOT NULL
      OR NOT starts_with(coalesce(name, ''), wanted.reminder_prefix));
    returned := returned + 1;
    EXIT WHEN returned > wanted.most;
    bytes := bytes + coalesce(length(body), 0);
    ends_scan := examined = max_examined OR bytes >= max_bytes;
    RETURN NEXT;
    EXIT WHEN ends_scan OR returned = wanted.most;
  END LOOP;
END $$ LANGUAGE plpgsql;
