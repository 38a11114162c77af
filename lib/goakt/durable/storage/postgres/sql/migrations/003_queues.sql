DROP INDEX IF EXISTS messages_n_idx, messages_id_name_idx;
ALTER TABLE messages DROP wake, ALTER name TYPE text COLLATE "C", ADD schedule text,
  ADD dead bool NOT NULL DEFAULT false;
-- A quarantined message was due after 36,500 days, and becomes a dead letter.
UPDATE messages SET dead = true, due = due - interval '36500 days'
  WHERE attempts > 0 AND due > now() + interval '18250 days';
-- The partial indexes have the collation "POSIX", which sorts as "C" does. A query that names it cannot
-- use a complete index instead, which looks as good in the statistics but has the actor's whole backlog.
CREATE INDEX reminders ON messages (id COLLATE "POSIX", name) WHERE name IS NOT NULL;
CREATE INDEX reminder_queue ON messages (id COLLATE "POSIX", due, n) WHERE name IS NOT NULL AND attempts = 0;
CREATE INDEX sent_queue ON messages (id COLLATE "POSIX", n) WHERE name IS NULL AND attempts = 0;
CREATE INDEX retry_queue ON messages (id COLLATE "POSIX", due, n) WHERE attempts > 0 AND NOT dead;
CREATE INDEX dead_letters ON messages (id, n) WHERE dead;
-- `id` alone is not unique, so that no transaction waits for another; see the function `rewake`.
CREATE TABLE wake_ups (id text COLLATE "C", n bigint GENERATED ALWAYS AS IDENTITY,
  kind text COLLATE "C" NOT NULL, at timestamptz NOT NULL, is_reminder bool NOT NULL DEFAULT false,
  was_taken bool NOT NULL DEFAULT false, PRIMARY KEY (id, n))
  WITH (autovacuum_vacuum_scale_factor = 0.02);
INSERT INTO wake_ups (id, kind, at, is_reminder)
  SELECT DISTINCT ON (id) id, lower(split_part(id, '/', 1)), due, name IS NOT NULL AND attempts = 0
  FROM messages WHERE NOT dead ORDER BY id, due;
CREATE INDEX wake_ups_by_time ON wake_ups (kind, at);
CREATE INDEX wake_ups_of_reminders ON wake_ups (kind COLLATE "POSIX", at) WHERE is_reminder;
