-- name: fence(id, token, now)
INSERT INTO actors (id, token, created) VALUES (:id, :token, :now) ON CONFLICT DO UPDATE SET token = :token;

-- name: read(id)
SELECT version, type, state, created FROM actors WHERE id = :id;

-- name: token(id)
SELECT token FROM actors WHERE id = :id;

-- name: has_version(id, token, version)
SELECT 1 FROM actors WHERE id = :id AND token = :token AND version = :version;

-- name: write_version(id, token, version)
UPDATE actors SET version = :version WHERE id = :id AND token = :token AND version = :version - 1;

-- name: write_state(id, token, version, state, type, stamp, digest)
-- SQLite rewrites an index if a statement sets one of its columns, even to the same value. So a save
-- tries this statement and the next two in turn, and sets no more than has changed.
UPDATE actors SET version = :version, state_version = :version, state = :state
WHERE id = :id AND token = :token AND version = :version - 1 AND type = :type AND stamp = :stamp AND digest = :digest;

-- name: write_state_and_digest(id, token, version, state, type, stamp, digest)
UPDATE actors SET version = :version, state_version = :version, state = :state, digest = :digest
WHERE id = :id AND token = :token AND version = :version - 1 AND type = :type AND stamp = :stamp;

-- name: write_all(id, token, version, state, type, stamp, digest)
UPDATE actors SET version = :version, state_version = :version, state = :state, type = :type, stamp = :stamp, digest = :digest
WHERE id = :id AND token = :token AND version = :version - 1;

-- name: release(id)
DELETE FROM actors WHERE id = :id AND type = '';
