-- name: store(id, key, expires, body)
-- A key may be used again when it has expired, even if no poll has removed its row yet.
INSERT OR REPLACE INTO replies (id, key, expires, body) VALUES (:id, :key, :expires, :body);

-- name: keys(id, now)
SELECT key FROM replies INDEXED BY replies_by_actor WHERE id = :id AND expires > :now;

-- name: look_up(id, key, now)
SELECT body FROM replies WHERE id = :id AND key = :key AND expires > :now;

-- name: has_expired(now)
SELECT 1 FROM replies WHERE expires <= :now;

-- name: expire(now, max_rows)
DELETE FROM replies
WHERE rowid IN (SELECT rowid FROM replies WHERE expires <= :now ORDER BY expires LIMIT :max_rows);
