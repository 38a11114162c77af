-- name: append_event(id, now, type, body, tag)
INSERT INTO events (id, at, type, body, tag, number)
VALUES (:id, :now, :type, :body, :tag, 1 + coalesce(
  (SELECT max(number) FROM events WHERE id = :id),
  (SELECT number FROM horizons WHERE id = :id),
  (SELECT forgotten_number FROM feed_progress)));

-- name: feed_cursor(after)
SELECT position, tag FROM events WHERE position <= :after ORDER BY position DESC LIMIT 1;

-- name: history_cursor(id, after)
SELECT number, tag FROM events WHERE id = :id AND number <= :after ORDER BY number DESC LIMIT 1;

-- name: horizon_of(id)
SELECT number, tag FROM horizons WHERE id = :id;

-- name: read_feed(omits_bodies, after, max_events)
SELECT position, id, type, iif(:omits_bodies, NULL, body), at, number, tag FROM events
WHERE position > :after ORDER BY position LIMIT :max_events;

-- name: read_history(omits_bodies, id, after, max_events)
SELECT position, id, type, iif(:omits_bodies, NULL, body), at, number, tag FROM events
WHERE id = :id AND number > :after ORDER BY number LIMIT :max_events;

-- name: oldest_events(max_events)
SELECT position, at FROM events ORDER BY position LIMIT :max_events;

-- name: move_horizons_past(now, position)
-- Beside max(), `tag` is that of the same row. The index of the histories would spare the grouping, at
-- the price of reading all events.
INSERT OR REPLACE INTO horizons (id, number, tag, moved_at)
SELECT '', position, tag, :now FROM events WHERE position = :position
UNION ALL
SELECT id, max(number), tag, :now FROM events NOT INDEXED WHERE position <= :position AND id <> '' GROUP BY id;

-- name: expire_events(position)
DELETE FROM events WHERE position <= :position;

-- name: next_horizons(moved_before, max_horizons)
-- The second column tells whether the history is abandoned.
SELECT id, moved_at < :moved_before
  AND NOT EXISTS (SELECT 1 FROM events WHERE id = horizons.id)
  AND NOT EXISTS (SELECT 1 FROM actors WHERE id = horizons.id)
FROM horizons WHERE id > (SELECT swept_id FROM feed_progress) ORDER BY id LIMIT :max_horizons;

-- name: continue_sweep_after(id)
UPDATE feed_progress SET swept_id = :id;

-- name: advance_horizon(now, id, max_events)
INSERT OR REPLACE INTO horizons (id, number, tag, moved_at)
SELECT id, max(number), tag, :now
FROM (SELECT id, number, tag FROM events WHERE id = :id ORDER BY number LIMIT :max_events) GROUP BY id;

-- name: empty_events_to_horizon(id)
UPDATE events SET id = '', type = '', body = x''
WHERE id = :id AND number <= (SELECT number FROM horizons WHERE id = :id);

-- name: remove_horizon(id)
DELETE FROM horizons WHERE id = :id RETURNING number;

-- name: raise_forgotten_number(number)
UPDATE feed_progress SET forgotten_number = :number WHERE forgotten_number < :number;
