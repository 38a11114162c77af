-- name: library_version()
SELECT sqlite_version();

-- name: last_assigned_position()
SELECT seq FROM sqlite_sequence WHERE name = 'events';

-- name: list_trees()
-- Each table is followed by its indexes.
SELECT name, type = 'table' FROM sqlite_master WHERE rootpage > 0 AND tbl_name NOT LIKE 'sqlite%'
ORDER BY tbl_name, type DESC;

-- name: walk_tree(name)
-- The pages are read as the rows are, depth first. The inner pages of an index hold entries, too.
SELECT pagetype, length(path) - length(replace(path, '/', '')) AS depth, ncell,
  iif(pagetype = 'leaf' OR payload > 0, ncell, 0) AS entries, pgsize
FROM dbstat WHERE name = :name;

-- name: count_kinds(reminder, activity, expiry, most)
SELECT count(*), sum(kind = :reminder), sum(kind = :activity), sum(kind = :expiry)
FROM (SELECT kind FROM messages INDEXED BY reminders WHERE kind <> 0 LIMIT :most);

-- name: list_actors(first, after, max_rows)
SELECT id, version, length(state), type FROM actors
WHERE id >= :first AND id <> :after AND type <> '' ORDER BY id LIMIT :max_rows;

-- name: get_actor(id)
SELECT version, type, state FROM actors WHERE id = :id AND type <> '';

-- name: list_empty_rows(after, max_rows)
SELECT id, token, version, created FROM actors INDEXED BY empty_rows
WHERE type = '' AND id > :after ORDER BY id LIMIT :max_rows;

-- name: list_last_replies(id, now, max_rows, max_bytes)
SELECT body FROM replies
WHERE rowid IN (SELECT rowid FROM replies INDEXED BY replies_by_actor
                WHERE id = :id AND expires > :now ORDER BY expires DESC LIMIT :max_rows)
  AND length(body) <= :max_bytes
ORDER BY expires DESC;

-- name: erase_replies(id, after, max_rows)
UPDATE replies SET body = x''
WHERE rowid IN (SELECT rowid FROM replies WHERE id = :id AND key > :after ORDER BY key LIMIT :max_rows)
  AND length(body) > 0;

-- name: last_key_of_page(id, after, max_rows)
SELECT key FROM replies WHERE id = :id AND key > :after ORDER BY key LIMIT 1 OFFSET :max_rows - 1;

-- name: back_up(path)
VACUUM INTO :path;
