-- Ages the store of the tutorial's shop for aged_store.py. The rows are copies of those that a node has
-- written for cart/model and its first order. All of this also works on a store of release 2.0.
CREATE EXTENSION pg_stat_statements SCHEMA public;
SET search_path = public, goakt;

CREATE FUNCTION ids_of(prefix text, count bigint) RETURNS text[]
  RETURN ARRAY(SELECT prefix || i FROM generate_series(0, count - 1) i);

CREATE PROCEDURE copy_grain(model text, ids text[]) AS $$
  INSERT INTO actors (id, token, version, type, state, created, stamp, digest, state_version)
    SELECT copy, token, version, type, state, created, stamp, digest, state_version
    FROM actors, unnest(ids) copy WHERE id = model ON CONFLICT DO NOTHING;
  INSERT INTO index_entries (id, field, value, kind)
    SELECT copy, field, CASE WHEN field LIKE 'customer:%' THEN value || copy::bytea ELSE value END, kind
    FROM index_entries, unnest(ids) copy WHERE id = model;
$$ LANGUAGE sql;

-- Appends published events in 13 fortnights. The feed gets one run for every four of them.
CREATE PROCEDURE add_past_events(count bigint, carts bigint) AS $$
DECLARE
  sequence regclass := coalesce(to_regclass('events_serial_seq'), to_regclass('events_n_seq'));
  first_serial bigint := nextval(sequence);
  last_serial bigint := setval(sequence, first_serial + (count - 1) * 5 / 4);
  base bigint := (SELECT count(*) FROM events);  -- the last position of the young store
  model events := (SELECT events FROM events WHERE id = 'cart/model' LIMIT 1);
BEGIN
  UPDATE events SET at = now() - interval '182 days';
  CREATE TEMPORARY TABLE past ON COMMIT DROP AS
    SELECT first_serial + i * 5 / 4 AS serial, base + 1 + i AS place, 'cart/' || i % carts AS id,
      now() - (13 - 13 * i / count) * interval '14 days' AS at, 1 + i / carts AS number
    FROM generate_series(0, count - 1) i;
  IF to_regclass('feed') IS NULL THEN
    INSERT INTO events (n, position, id, type, body, at, number, tag)
      SELECT serial, place, id, model.type, model.body, at, number, place FROM past;
    UPDATE meta SET last_event = base + count;
  ELSE
    INSERT INTO events (serial, id, type, body, at, number, tag)
      SELECT serial, id, model.type, model.body, at, number, place FROM past;
    INSERT INTO feed (last_position, first_serial, last_serial)
      SELECT max(place), min(serial), max(serial) FROM past GROUP BY serial - place ORDER BY 1;
    UPDATE feed_progress SET last_position = base + count, next_serial = last_serial + 1;
  END IF;
END $$ LANGUAGE plpgsql;

-- A fifth of the grains are orders, and one in 50 has a reminder. Nothing becomes due during a run.
CREATE PROCEDURE fill(grains bigint, events bigint, keys bigint, busy_carts bigint) AS $$
  CALL copy_grain('cart/model', ids_of('cart/', grains * 4 / 5));
  CALL copy_grain('order/model-1', ids_of('order/', grains / 5));
  CALL add_past_events(events, grains * 4 / 5);
  INSERT INTO replies (id, key, body, expires)
    SELECT 'cart/' || i % busy_carts, md5(i::text), (SELECT body FROM replies WHERE id = 'cart/model' LIMIT 1),
      now() + interval '1 hour' + i * interval '1 millisecond'
    FROM generate_series(1, keys) i;
  -- The first carts are measured, so they get no reminder, as in the young store.
  WITH added AS (
    -- Whole rows, because their columns depend on the schema version.
    INSERT INTO messages
      SELECT added.* FROM messages model, unnest((ids_of('cart/', 1000 + grains / 50))[1001:]) copy,
        jsonb_populate_record(model, jsonb_build_object('id', copy)) added
      WHERE model.id = 'cart/model'
      RETURNING id, due)
  INSERT INTO wake_ups (id, kind, at, is_reminder) SELECT id, 'cart', due, true FROM added;
$$ LANGUAGE sql;

-- Adds events that a node has yet to publish.
CREATE PROCEDURE add_new_events(prefix text, count bigint) AS $$
  INSERT INTO events (id, type, body, at, number, tag)
    SELECT prefix || i % 1000, type, state, now(), 1 + i / 1000, i
    FROM actors, generate_series(0, count - 1) i WHERE id = 'cart/model';
$$ LANGUAGE sql;

-- The tutorial's Add, as an application would write it by hand. These tables are not filled.
CREATE TABLE carts (id text PRIMARY KEY, version bigint, state bytea, deadline timestamptz) WITH (fillfactor = 70);
CREATE TABLE cart_events (number bigserial PRIMARY KEY, id text, type text, body bytea, at timestamptz);
CREATE TABLE cart_keys (id text, key text, body bytea, expires timestamptz, PRIMARY KEY (id, key));
INSERT INTO carts (id, version) VALUES ('cart/1', 0);

CREATE FUNCTION add_by_hand(key text) RETURNS void SET enable_seqscan = off SET enable_bitmapscan = off AS $$
BEGIN
  UPDATE carts SET version = version + 1, state = key::bytea, deadline = now() + '1 hour' WHERE id = 'cart/1';
  INSERT INTO cart_events (id, type, body, at) VALUES ('cart/1', 'shop.CartState', key::bytea, now());
  INSERT INTO cart_keys (id, key, body, expires) VALUES ('cart/1', key, key::bytea, now() + '1 hour');
END $$ LANGUAGE plpgsql;
