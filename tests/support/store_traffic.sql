-- Makes traffic through the functions of a store, much faster than a node could, and counts its pages.
SET search_path = public, goakt;

CREATE FUNCTION caller() RETURNS text[] RETURN (SELECT ARRAY[store::text, '', layout::text] FROM meta);
CREATE FUNCTION token() RETURNS uuid RETURN md5('')::uuid;

CREATE FUNCTION pages_of(statement text) RETURNS int AS $$
DECLARE
  explained json;
BEGIN
  EXECUTE 'EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) ' || statement INTO explained;
  RETURN (explained #>> '{0, Plan, Shared Hit Blocks}')::int + (explained #>> '{0, Plan, Shared Read Blocks}')::int;
END $$ LANGUAGE plpgsql;

CREATE FUNCTION commit_save(actor text, version bigint, handled handled_message[] = NULL, reminders new_reminder[] = NULL,
  sends new_message[] = NULL, events new_event[] = NULL, replies new_reply[] = NULL) RETURNS void AS $$ BEGIN
  ASSERT (SELECT save(caller(), ARRAY[(actor, token(), 0, version, 'shop.Cart', md5(version::text)::bytea, '', 0,
    handled, NULL, reminders, sends, events, replies, NULL)::actor_save], '{}')) IS NULL;
END $$ LANGUAGE plpgsql;

-- The tutorial's Add: a state, an event, a reply, and a reminder that is postponed.
CREATE FUNCTION add_to_cart(version bigint) RETURNS void AS $$ BEGIN
  PERFORM commit_save('cart/1', version,
    reminders => ARRAY[('reminder', 'abandon', ('shop.Abandon' || md5(version::text))::bytea, '', 3600000, NULL, true, NULL, NULL, NULL)::new_reminder],
    events => ARRAY[('shop.Added', 'book', version)::new_event],
    replies => ARRAY[(md5(version::text), 'total', 3600000)::new_reply]);
END $$ LANGUAGE plpgsql;

-- The same, as an application would write it by hand.
CREATE TABLE carts (id text PRIMARY KEY, version bigint, state bytea, deadline timestamptz) WITH (fillfactor = 70);
CREATE TABLE cart_events (number bigserial PRIMARY KEY, id text, type text, body bytea, at timestamptz);
CREATE TABLE cart_keys (id text, key text, body bytea, expires timestamptz, PRIMARY KEY (id, key));
CREATE FUNCTION add_by_hand(next bigint) RETURNS void SET enable_seqscan = off SET enable_bitmapscan = off AS $$ BEGIN
  UPDATE carts SET version = next, state = md5(next::text)::bytea, deadline = now() + '1 hour' WHERE id = 'cart/1';
  INSERT INTO cart_events (id, type, body, at) VALUES ('cart/1', 'shop.Added', 'book', now());
  INSERT INTO cart_keys VALUES ('cart/1', md5(next::text), 'total', now() + '1 hour');
END $$ LANGUAGE plpgsql;

-- An actor handles its two messages, and gives itself a durable message and a due reminder again.
CREATE FUNCTION relay(version bigint) RETURNS void AS $$
DECLARE
  handled handled_message[] := ARRAY(
    SELECT (number, NULL, false)::handled_message
    FROM verify(caller(), ARRAY[('relay/1', token(), 0, version - 1, 16, 16)::actor_check], 1000, 1000)
    WHERE number IS NOT NULL);
BEGIN
  ASSERT cardinality(handled) = 2 OR version = 1;
  PERFORM commit_save('relay/1', version, handled, ARRAY[('reminder', 'tick', '', '', 0, NULL, true, NULL, NULL, NULL)::new_reminder],
    ARRAY[('relay/1', '', 0)::new_message], replies => ARRAY[(version, '', 0)::new_reply]);
END $$ LANGUAGE plpgsql;

CREATE FUNCTION next_poll(kept text) RETURNS text AS $$
  SELECT max(next_bookmark) FROM poll(caller(), kept, '{cart, relay}', 100, 3600000, (0, 0, 0, 10000))
$$ LANGUAGE sql;

-- Makes that many calls of each sort, and returns the pages of one more.
CREATE PROCEDURE measure_after(calls int, INOUT pages json = NULL) AS $$
DECLARE
  kept text := '';
BEGIN
  INSERT INTO actors (id, token) VALUES ('cart/1', token()), ('relay/1', token());
  INSERT INTO carts (id) VALUES ('cart/1');
  FOR version IN 1..calls LOOP
    PERFORM relay(version), add_to_cart(version), add_by_hand(version);
    INSERT INTO tombstones (id, created, expires) VALUES ('gone/1', version, now());
    SET LOCAL synchronous_commit = off;
    COMMIT;
    -- As on a node, each poll has its own transaction.
    FOR i IN 1..CASE WHEN version = calls THEN 3 WHEN version % 100 = 0 THEN 1 ELSE 0 END LOOP
      kept := next_poll(kept);
      COMMIT;
    END LOOP;
  END LOOP;
  PERFORM backlog(caller(), kept, 5000, 1000, 1000, 1000);
  pages := json_build_object(
    'poll', pages_of(format('SELECT next_poll(%L)', kept)),
    'poll without bookmark', pages_of('SELECT next_poll(NULL)'),
    'backlog', pages_of(format('SELECT backlog(caller(), %L, 5000, 1000, 1000, 1000)', kept)),
    'fetch and save', pages_of(format('SELECT relay(%s)', calls + 1)),
    -- Averages, because a call costs twice as much whenever a row has to leave its full page.
    'save', (SELECT avg(pages_of(format('SELECT add_to_cart(%s)', calls + i))) FROM generate_series(1, 100) i),
    'by hand', (SELECT avg(pages_of(format('SELECT add_by_hand(%s)', calls + i))) FROM generate_series(1, 100) i));
END $$ LANGUAGE plpgsql;

-- It has the settings of `save`.
CREATE FUNCTION cancel_timeout() RETURNS void
SET plan_cache_mode = force_generic_plan SET enable_seqscan = off SET enable_bitmapscan = off SET enable_sort = off SET jit = off
AS $$ BEGIN
  PERFORM remove_messages(find_reminders('visited/1', ('reminder', 'timeout'), or_beginning(NULL)));
END $$ LANGUAGE plpgsql;

-- Loads an actor and replaces its reminder that many times, and returns the pages of doing so again.
CREATE FUNCTION measure_visits(visits int) RETURNS json AS $$ BEGIN
  INSERT INTO actors (id, state) VALUES ('visited/1', repeat('x', 1000)::bytea);
  FOR visit IN 1..visits LOOP
    PERFORM cancel_timeout() FROM fence(caller(), '{visited/1}');
    INSERT INTO messages (id, kind, name, body, due)
    VALUES ('visited/1', 'reminder', 'timeout', repeat('x', 1000)::bytea, after(3600000 + visit));
  END LOOP;
  RETURN json_build_object(
    -- An update that leaves its page checks all versions for uniqueness, but the next one does not.
    'fence', (SELECT min(pages_of('SELECT fence(caller(), ''{visited/1}'')')) FROM generate_series(1, 2)),
    'cancel', pages_of('SELECT cancel_timeout()'));
END $$ LANGUAGE plpgsql;
